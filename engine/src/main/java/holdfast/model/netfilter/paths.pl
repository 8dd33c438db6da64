# requires: sections files directories programs
# The paths that rules.pl does not list: bridges, and tunnels and IP protocols other than TCP and UDP.
sub is_set { my ($setting) = @_; return (slurp("/proc/sys/net/$setting") // "") =~ /^[1-9]/ }
section("bridge-netfilter", join " ", grep { is_set("bridge/bridge-nf-call-$_") } "iptables", "ip6tables");

# A bridge is for guests if Proxmox VE offers it to them, even if none uses it yet.
my %for_guests = map { ($_ => 1) } map { (slurp("/etc/network/$_") // "") =~ /^\s*iface\s+(\S+)/mg }
    "interfaces", map { "interfaces.d/$_" } entries("/etc/network/interfaces.d");
my (%parents, %used);
# A stopped guest, or one on another member, gets its firewall bridge when it starts here.
for my $directory (map { ("/etc/pve/nodes/$_/qemu-server", "/etc/pve/nodes/$_/lxc") } entries("/etc/pve/nodes")) {
    for my $id (map { /^(\d+)\.conf$/ } entries($directory)) {
        my %nics = (needed("$directory/$id.conf") =~ s/^\[.*//msr) =~ /^net(\d+):(.*)/mg;
        for my $nic (keys %nics) {
            my ($bridge) = $nics{$nic} =~ /\bbridge=([\w.-]+)/ or next;
            $used{$bridge} = 1;
            next if $nics{$nic} !~ /\bfirewall=1/;
            my ($tag) = $nics{$nic} =~ /\btag=(\d+)/;
            $parents{"fwbr${id}i$nic"} = $tag && -e "/sys/class/net/$bridge.$tag" ? "$bridge.$tag" : $bridge if -e "/sys/class/net/$bridge";
        }
    }
}
my @bridges = grep { -d "/sys/class/net/$_/bridge" } entries("/sys/class/net");
for my $bridge (@bridges) {
    for my $port (entries("/sys/class/net/$bridge/brif")) {
        $used{$bridge} = 1 if $port =~ /^(?:tap|veth|fwpr)\d+[ip]\d+$/;
        if ($port =~ /^fwpr(\d+)p(\d+)$/) { $parents{"fwbr$1i$2"} //= $bridge }
    }
}
$parents{$_} //= $_ for @bridges;
section("bridges", join "", map { "$_ $parents{$_} " . ($used{$_} || /^fwbr/ ? "used" : $for_guests{$_} || /^vmbr/ ? "unused" : "other") . "\n" } sort keys %parents);
section("forwards", %used || is_set("ipv4/ip_forward") || is_set("ipv6/conf/all/forwarding") ? "yes" : "no");
section("vnet-firewalls", join " ", grep { needed("/etc/pve/sdn/firewall/$_.fw") =~ /^\s*enable:\s*1/mi } map { /^(\w+)\.fw$/ } entries("/etc/pve/sdn/firewall"));

# Each line has the IP version, the protocol, the port, the peer or its interface, and the user of the protocol.
my %protocols;
# The peers of a raw socket that is bound to an interface are on that interface.
sub raw_users {
    my ($version, $protocol) = @_;
    my @sockets = grep { /^\S+\s+\d+\s+\d+\s+\S+:$protocol\s/ } split /\n/, (output("ss", "-$version", qw(-H -wanp)))[0];
    return @sockets ? map { (/%([^\s:\]]+)/ ? $1 : "any") . " " . (/users:\(\("([\w.-]+)/ ? $1 : "raw socket") } @sockets : "any raw socket";
}
for my $version (4, 6) {
    my $suffix = $version == 6 ? 6 : "";
    my $ports = sub { map { hex } needed("/proc/net/$_[0]$suffix") =~ /^\s*\d+: \w+:(\w{4}) /mg };
    # A raw socket has its protocol in the place of a port. 255 only sends, and the others have their own paths.
    for my $protocol (grep { !/^(?:0|1|6|17|58|255)$/ } $ports->("raw")) { $protocols{"$version $protocol 0 $_"} = 1 for raw_users($version, $protocol) }
    $protocols{"$version 136 $_ any UDP-Lite"} = 1 for $ports->("udplite");
    $protocols{"$version 132 $_ any SCTP"} = 1 for needed("/proc/net/sctp/eps") =~ /^\s*\w+\s+\w+\s+\d+\s+10\s+\d+\s+(\d+)/mg;
}
my ($links, $failed) = output(qw(ip -d -o link show up));
my %tunnels = (ipip => [4], sit => [41], ip6tnl => [4, 41], map { ($_ => [47], "ip6$_" => [47]) } qw(gre gretap erspan));
for my $line (split /\n/, $links) {
    if (my ($name, $options, $port) = $line =~ /^\d+: ([^:\@\s]+).*\\\s+(?:vxlan|geneve) (.*)dstport (\d+)/) {
        my @peers = ($options =~ /\bremote (\S+)/, (output(qw(bridge fdb show dev), $name))[0] =~ /^00:00:00:00:00:00 .*\bdst (?!2[23]\d\.|ff)(\S+)/mg);
        $protocols{("$options $_" =~ /:/ ? 6 : 4) . " 17 $port $_ tunnel $name"} = 1 for @peers ? @peers : $options =~ /\bdev (\S+)/ ? $1 : "any";
        next;
    }
    my ($name, $kind, $peer) = $line =~ /^\d+: ([^:\@\s]+).*\\\s+(\w+) (?:\S+ )?remote (\S+)/ or next;
    $protocols{($kind =~ /^ip6/ ? 6 : 4) . " $_ 0 $peer tunnel $name"} = 1 for @{$tunnels{$kind} // []};
}
# A WireGuard client has a random port, and gets only replies.
if ($links =~ /\\\s+wireguard / && installed("wg")) {
    my %ports = (output(qw(wg show all listen-port)))[0] =~ /^(\S+)\s+(\d+)$/mg;
    $protocols{"4 17 $ports{$_} any tunnel $_, WireGuard"} = 1 for grep { $ports{$_} < 32_768 || $ports{$_} =~ /^518[2-9]/ } keys %ports;
}
# Policies contain no keys. Without the module there are none, and a query would load it.
if (-d "/sys/module/xfrm_user") {
    for my $policy (grep { /\bdir in\b/ } split /\n/, (output(qw(ip -o xfrm policy list)))[0]) {
        my ($source, $peer, $kind) = $policy =~ m{^src ([^/\s]+).*tmpl src (\S+) .*proto (esp|ah)} or next;
        $peer = $source if $peer =~ /^[0.:]+$/;
        $protocols{join " ", $peer =~ /:/ ? 6 : 4, $kind eq "esp" ? 50 : 51, 0, $peer =~ s/^[0.:]+$/any/r, "tunnel IPsec"} = 1;
    }
}
# The ports at which systemd listens for a service, with their units.
section("units", join "", map { /^\S+:(\d+)\s+(\S+\.socket)\b/ ? "$1 $2\n" : () } split /\n/, (output(qw(systemctl list-sockets --no-legend --full)))[0]);
section("protocols", $failed ? $links : join("\n", sort keys %protocols), $failed);
