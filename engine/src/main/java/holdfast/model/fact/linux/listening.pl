# requires: programs fact-rows
# Arguments: "sockets", and "programs" if a check needs them, because ss then reads the descriptors of every process.
my $programs = grep { $_ eq "programs" } @ARGV;
subject("sockets", sub {
    my ($text, $status) = output("ss", "-H", $programs ? "-ltunp" : "-ltun");
    die "ss: " . ($text =~ s/\n.*//sr) . "\n" if $status;
    my %seen;
    for (split /\n/, $text) {
        my ($protocol, undef, undef, undef, $local, undef, $users) = split " ", $_, 7;
        my ($address, $port) = ($local // "") =~ /^(.+):(\d+)\z/;
        die "unexpected output from ss: $_\n" unless defined $port && $protocol =~ /^(?:tcp|udp)\z/;
        # systemd also holds the sockets of the services that it has activated.
        my @all = ($users // "") =~ /\("(.*?)",pid=\d+/g;
        my @names = grep { $_ ne "systemd" } @all;
        @names = @all ? "systemd" : $programs ? "kernel" : "" unless @names;
        row($protocol, $port, $address =~ tr/[]//dr, $_) for grep { !$seen{"$protocol $local $_"}++ } sort @names;
    }
});
