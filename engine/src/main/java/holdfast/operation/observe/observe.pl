# requires: sections files directories own-addresses
# Counts the TCP connection attempts, pings and UDP packets that are addressed to this node. Packet sockets get a copy of
# the headers, so no packet is dropped or delayed, and netfilter is not involved. The arguments are the seconds to count,
# and the limits for the entries of one port and of all ports.
my ($seconds, $port_limit, $limit) = @ARGV;
# Unlike the time of day, the uptime is not moved by a clock step.
sub uptime { return (slurp("/proc/uptime") // "") =~ /^([\d.]+)/ ? $1 : give_up("cannot read /proc/uptime") }
my $started = uptime();
sub elapsed { return int(uptime() - $started) }
my (%counts, %entries, %full, %listening, %own, %links);
my ($missed, $stopped) = (0, 0);
local $SIG{TERM} = sub { $stopped = 1 };

# Classic BPF (linux/filter.h). A filter returns how many bytes the socket gets.
my %code = (word => 0x20, half => 0x28, byte => 0x30, mask => 0x54, equal => 0x15, result => 0x06);
sub op { my ($name, $value, $if, $else) = @_; return pack "SCCL", $code{$name}, $if // 0, $else // 0, $value }
sub only { my ($value) = @_; return op("equal", $value, 1, 0) . op("result", 0) }
sub if_equal { my ($value, $bytes) = @_; return op("equal", $value, 0, 1) . op("result", $bytes) }
sub filter {
    my ($kind, $ipv6) = @_;
    my $header = $ipv6 ? 40 : 20;
    # Skips the loopback interface, and packets that have IP options or are later fragments.
    my $program = op("word", 0xfffff008) . if_equal(1, 0);
    $program .= op("byte", 0) . only(0x45) . op("half", 6) . op("mask", 0x1fff) . only(0) if !$ipv6;
    $program .= op("byte", $ipv6 ? 6 : 9) . only({tcp => 6, udp => 17, ping => $ipv6 ? 58 : 1}->{$kind});
    my ($field, @values) = $kind eq "udp" ? (op("half", $header + 2), sort { $a <=> $b } map { /^udp (\d+)/ } keys %listening)
        : $kind eq "tcp" ? (op("byte", $header + 13) . op("mask", 0x12), 0x02)
        : (op("byte", $header), $ipv6 ? 128 : 8);
    # The kernel limits the size of a filter.
    $full{udp} = 1 if splice @values, 500;
    return join "", $program, $field, (map { if_equal($_, $header + 4) } @values), op("result", 0);
}

# One socket for each kind, so that a flood of one does not displace the others. AF_PACKET with SOCK_DGRAM receives
# nothing until it is bound.
my @sockets = map { ({kind => $_, ipv6 => 0}, {kind => $_, ipv6 => 1}) } qw(tcp udp ping);
socket($_->{handle}, 17, 2, 0) or give_up("cannot open a packet socket: $!") for @sockets;

sub ports {
    my ($file, $state) = @_;
    open(my $in, "<", "/proc/net/$file") or return;
    my @ports;
    # Listening TCP sockets come first.
    while (my $line = <$in>) {
        if ($line =~ /^\s*\d+: \w+:(\w{4}) \w+:0000 $state /) { push @ports, hex $1 } elsif ($. > 1 && $file =~ /tcp/) { last }
    }
    close($in);
    return @ports;
}
sub refresh {
    %listening = map { ($_ => 1) } "ping 0", (map { "tcp $_" } map { ports($_, "0A") } "tcp", "tcp6"),
        map { "udp $_" } map { ports($_, "07") } "udp", "udp6";
    %own = map { ($_ => 1) } (map { pack "C4", split /\./ } grep { !/:/ } own_addresses()),
        map { pack "H32", $_ } (slurp("/proc/net/if_inet6") // "") =~ /^(\w{32}) /mg;
    %links = ();
    for my $socket (@sockets) {
        my $program = filter($socket->{kind}, $socket->{ipv6});
        next if $program eq ($socket->{program} // "");
        setsockopt($socket->{handle}, 1, 26, pack "S x![P] P", length($program) / 8, $program) or give_up("cannot attach a filter: $!");
        $socket->{program} = $program;
    }
    return;
}
sub link_name {
    my ($index) = @_;
    if (!exists $links{$index}) {
        %links = ($index => undef, map { (0 + (slurp("/sys/class/net/$_/ifindex") // 0) => $_) } @{ read_directory("/sys/class/net") // [] });
    }
    return $links{$index};
}
sub address { my ($bytes) = @_; return length $bytes == 4 ? join ".", unpack "C4", $bytes : sprintf join(":", ("%x") x 8), unpack "n8", $bytes }
sub count {
    my ($socket, $packet, $sender) = @_;
    my ($index, $type) = unpack "x4 i x2 C", $sender;
    my ($from, $to, $port) = unpack $socket->{ipv6} ? "x8 a16 a16 x2 n" : "x12 a4 a4 x2 n", $packet;
    # The traffic that the node routes for others is not recorded.
    return if $type == 0 ? !$own{$to} : $type > 2 || $socket->{kind} ne "udp";
    my $link = link_name($index) // return;
    my $service = "$socket->{kind} " . ($socket->{kind} eq "ping" ? 0 : $port);
    my $key = join " ", $service, $link, address($from), address($to), (qw(unicast broadcast multicast))[$type];
    # The closed ports share one limit, so that a port scan does not displace the clients of a service.
    my $group = $listening{$service} ? $service : "closed";
    if ($counts{$key} || (($entries{$group} // 0) < $port_limit && keys(%counts) < $limit && ++$entries{$group})) { $counts{$key}++ }
    else { $full{keys(%counts) < $limit ? $group : "all"} = 1 }
    return;
}
sub save {
    my ($directory) = @_;
    # PACKET_STATISTICS: the copies that did not fit into a socket's buffer since the last call.
    $missed += unpack "x4 L", getsockopt($_->{handle}, 263, 6) for @sockets;
    my $now = time;
    my $start = $now - elapsed();
    my $end = $start + $seconds;
    my $text = join "", "period $start $now $end missed $missed\n", (map { "full $_\n" } sort keys %full),
        map { "$_ $counts{$_}\n" } sort keys %counts;
    open(my $out, ">", "$directory/counts.new") or return;
    print {$out} $text;
    return close($out) && rename "$directory/counts.new", "$directory/counts";
}

refresh();
my $all = "";
for my $socket (@sockets) {
    bind($socket->{handle}, pack "S n x16", 17, $socket->{ipv6} ? 0x86dd : 0x0800) or give_up("cannot bind a packet socket: $!");
    vec($all, fileno $socket->{handle}, 1) = 1;
}
# The current counts are in memory. They are written to disk each hour and at the end.
my ($show_at, $store_at) = (0, 0);
while (!$stopped && (my $elapsed = elapsed()) < $seconds) {
    if ($elapsed >= $store_at) { save($ENV{STATE_DIRECTORY}); $store_at = $elapsed + 3600 }
    if ($elapsed >= $show_at) { refresh(); save($ENV{RUNTIME_DIRECTORY}); $show_at = $elapsed + 5 }
    next if select(my $ready = $all, undef, undef, 1) <= 0;
    for my $socket (@sockets) {
        for (1 .. 100) {
            my $sender = recv($socket->{handle}, my $packet, 44, 0x40) or last;
            count($socket, $packet, $sender) if length $packet == ($socket->{ipv6} ? 44 : 24);
        }
    }
}
save($ENV{STATE_DIRECTORY}) or give_up("cannot save the counts: $!");
