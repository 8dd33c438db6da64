# requires: programs
# Measures the clock's offset with SNTP (RFC 4330), and prints the result as "chronyd -Q" does.
# Standard input has chrony's "server" and "pool" lines.
$time_limit = 2;
my (%sockets, @targets);
while (my $line = readline STDIN) {
    my ($name) = $line =~ /^\w+\s+(\S+)/ or next;
    my $port = $line =~ /\sport\s+(\d+)/ ? $1 : 123;
    for my $address ((output("getent", "ahosts", $name))[0] =~ /^([0-9a-f.:]+)\s+DGRAM/mg) {
        my ($before, $after) = map { [map { hex } split /:/] } split(/::/, $address, 2), "";
        # AF_INET6 is 10, and both AF_INET and SOCK_DGRAM are 2.
        my $family = $address =~ /:/ ? 10 : 2;
        $sockets{$family} or socket($sockets{$family}, $family, 2, 0) or delete $sockets{$family};
        next unless $sockets{$family};
        push @targets, [$sockets{$family}, $family == 2
            ? pack("S n C4 x8", $family, $port, split /\./, $address)
            : pack("S n x4 n8 x4", $family, $port, @$before, (0) x (8 - @$before - @$after), @$after)];
    }
}
my $nonce = pack "N2", rand 2**32, rand 2**32;
for (@targets ? 1 .. 3 : ()) {
    send($_->[0], pack("C x39 a8", 0x23, $nonce), 0, $_->[1]) for @targets;
    my $until = time + 2;
    while (time < $until) {
        my $ready = "";
        vec($ready, fileno $_, 1) = 1 for values %sockets;
        select($ready, undef, undef, 2) > 0 or last;
        my ($socket) = grep { vec $ready, fileno $_, 1 } values %sockets;
        recv($socket, my $reply, 48, 0);
        next if length($reply // "") < 48;
        my ($flags, $stratum, $origin, $seconds, $fraction) = unpack "C C x22 a8 x8 N N", $reply;
        # chrony does not use a server that is not synchronized itself.
        next if $origin ne $nonce || $flags >> 6 == 3 || $stratum < 1 || $stratum > 15;
        # NTP counts from 1900, and wraps in 2036.
        printf "clock wrong by %.3f seconds\n", ($seconds - 2_208_988_800) % 2**32 + $fraction / 2**32 - (output("date", "+%s.%N"))[0];
        exit 0;
    }
}
print "Timeout reached\n";
