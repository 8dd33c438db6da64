# requires: sections files directories programs datacenter etc-pve interfaces
# Reads the node's addresses with their MTU, its bonds, and the networks of migration and Ceph.
local $time_limit = 3;
my $net = "/sys/class/net";
sub value { my ($file) = @_; return (slurp("$net/$file") // "") =~ s/\s+\z//r }

# A device and those below it, without the ports of guests.
sub stack {
    my ($device) = @_;
    return $device, map { stack($_) } grep { !/^(?:tap|veth|fwpr|fwln)\d+[ip]\d+$/ } map { /^lower_(.+)/ } names_in("$net/$device");
}

# Rows: ADDRESS MTU, and the devices that carry it.
my ($shown, $failed) = output("ip", "-o", "addr", "show");
give_up("ip addr failed: $shown") if $failed;
my $addresses = "";
for my $line (grep { !/ scope (?:host|link)\b/ } split /\n/, $shown) {
    my ($device, $address) = $line =~ m{^\d+: ([^\s@]+)\S*\s+inet6? ([0-9a-f.:]+)} or give_up("unrecognized output of ip addr: $line");
    $addresses .= join(" ", $address, value("$device/mtu"), stack($device)) . "\n";
}
section("addresses", $addresses);

my (%members, %is_ovs, %auto, $stanza);
for my $line (split /\n/, interface_lines("/etc/network/interfaces", 0)) {
    my ($key, @values) = split " ", $line;
    $stanza = $values[0] if $key eq "iface";
    if ($key eq "auto") { $auto{$_} = 1 for @values }
    next if !defined $stanza || !@values;
    $members{ $values[0] }{$stanza} = 1 if $key eq "bond-master";
    $is_ovs{$stanza} = 1 if $key eq "ovs-bonds";
    # The members of a pattern cannot be counted.
    next if $key !~ /^(?:(?:bond-)?slaves|ovs-bonds)$/ || grep { /^(?:none|all|glob|regex)$/ } @values;
    $members{$stanza}{$_} = 1 for @values;
}

# A member that has not joined the active LACP aggregator carries no traffic, although its link is up.
sub member_state {
    my ($bond, $member) = @_;
    return "down" if value("$member/bonding_slave/mii_status") ne "up" || value("$member/carrier") ne "1";
    return value("$member/bonding_slave/ad_aggregator_id") eq value("$bond/bonding/ad_aggregator") || value("$bond/bonding/mode") !~ /^802/ ? "up" : "unaggregated";
}

# Returns the mode, and each member as NAME=STATE.
sub bond {
    my ($name) = @_;
    if (-d "$net/$name/bonding") {
        my $mode = value("$name/bonding/mode") =~ s/ .*//r;
        $mode .= "/slow" if $mode eq "802.3ad" && value("$name/bonding/lacp_rate") !~ /^fast/;
        return $mode, map { "$_=" . member_state($name, $_) } split " ", value("$name/bonding/slaves");
    }
    return "missing" if !$is_ovs{$name};
    my ($text, $status) = output("ovs-appctl", "bond/show", $name);
    # With one remaining member, Open vSwitch has an ordinary port instead of a bond.
    if ($text =~ /^no such bond/) {
        my @attached = grep { -e "$net/$_/upper_ovs-system" } sort keys %{ $members{$name} // {} };
        return @attached == 1 ? ("ovs", "$attached[0]=" . (value("$attached[0]/carrier") eq "1" ? "up" : "down")) : "missing";
    }
    give_up("ovs-appctl bond/show $name failed: $text") if $status;
    my %state = $text =~ /^(?:member|slave) (\S+): (\w+)$/mg;
    return "ovs", map { "$_=" . ($state{$_} eq "enabled" ? "up" : "down") } sort keys %state;
}

# Rows: NAME, the number of configured members, and the result of bond().
my %bonds = map { $_ => 1 } split(" ", value("bonding_masters")), grep { $auto{$_} || $is_ovs{$_} } keys %members;
section("bonds", join "", map { join(" ", $_, scalar keys %{ $members{$_} // {} }, bond($_)) . "\n" } sort keys %bonds);

# Rows: PURPOSE NETWORK. In a child process, because pmxcfs can hang.
sub networks {
    mounted();
    my $datacenter = needed("/etc/pve/datacenter.cfg");
    for my $purpose (qw(migration replication)) {
        print "$purpose $_\n" for datacenter_value($datacenter, $purpose) =~ m{network=([0-9a-fA-F.:/]+)};
    }
    my %ceph = needed("/etc/pve/ceph.conf") =~ /^\s*(public|cluster)[ _-]network\s*=([^#;\n]*)/mg;
    for my $purpose (sort keys %ceph) {
        print "ceph-$purpose $_\n" for $ceph{$purpose} =~ m{([0-9a-fA-F.:]+/\d+)}g;
    }
    return;
}
section("networks", output(\&networks));
section("finished");
