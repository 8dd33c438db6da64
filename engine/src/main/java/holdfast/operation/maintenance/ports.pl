# requires: sections programs
# Prints "PORT BRIDGE" for each port of a bridge or bond, if both are up.
my ($text, $status) = output("ip", "-o", "link");
give_up("ip link failed: $text", 1) if $status;
my (%up, %master);
for my $line (split /\n/, $text) {
    my ($name, $flags) = $line =~ /^\d+: ([^\s@]+?)(?:@\S+)?: <([^>]*)>/ or give_up("unrecognized output of ip link: $line", 1);
    $up{$name} = $flags =~ /\bUP\b/;
    if ($line =~ / master (\S+)/) { $master{$name} = $1 }
}
# All ports of Open vSwitch have the same master, which is never up.
$up{"ovs-system"} = 1;
section("ports", join "", map { "$_ $master{$_}\n" } grep { $up{$_} && $up{ $master{$_} } } sort keys %master);
section("finished");
