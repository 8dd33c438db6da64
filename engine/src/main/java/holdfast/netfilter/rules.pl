# The rules of the kernel that a packet for the node itself can meet: guests have thousands of others. Only what is loaded is
# asked for; to list a table that is not there would load its module. Given: sections.pl.
#
# First what is small, since an answer has an end: what waits for others, on which of this machine's addresses, and who is behind
# its interfaces.
contents("proxies", "/etc/default/pveproxy", sub { join "", map { /^\s*(?:export\s+)?(?:ALLOW_FROM|DENY_FROM|POLICY)=/ ? "$_\n" : () } split /\n/, $_[0] });
# sshd is asked only where its files name somebody's addresses; a Match block may name others for some callers.
my @sshd = map { slurp($_) // "" } "/etc/ssh/sshd_config", glob "/etc/ssh/sshd_config.d/*.conf";
if ((grep { /^\s*AllowUsers\s.*\@/mi } @sshd) && !grep { /^\s*Match\s.*^\s*AllowUsers\s/msi } @sshd) {
    my ($text, $status) = output("/usr/sbin/sshd", "-T");
    section("logins", join("", $text =~ /^allowusers .*\n/mgi), $status);
}
my ($sockets, $unlisted) = output("ss", "-H", "-ltunp");
section("sockets", $sockets, $unlisted);
told("addresses", "ip", "-o", "addr", "show");
contents("routes", "/proc/net/route");
contents("routes6", "/proc/net/ipv6_route");
told("ways", "ip", "-o", "-4", "route", "show", "table", "all", "type", "unicast");
told("ways6", "ip", "-o", "-6", "route", "show", "table", "all", "type", "unicast");

my $left = 800_000;
sub bounded {
    my ($name, $text, $status) = @_;
    return section($name, "there are more rules than can be looked at", 1) if length $text > $left;
    $left -= length $text;
    section($name, $text, $status);
}

# Where guests are plugged in. With Proxmox VE's firewall a guest has a bridge of its own, from which a cable leads on (pve-common,
# PVE/Network.pm, compute_fwbr_names). Cables that people make are found by their ends.
sub links {
    opendir(my $all, "/sys/class/net") or return ("/sys/class/net: $!", 1);
    my @links = sort grep { !/^\./ } readdir $all;
    return "" unless grep { /^(?:tap|veth)\d+i\d+\z/ } @links;
    my (%bridges, %ends, $said);
    # In a VRF the node's services answer only where the kernel is told so.
    my $vrfs = (slurp("/proc/sys/net/ipv4/tcp_l3mdev_accept") // "") !~ /^1/;
    my $above = sub { (readlink("/sys/class/net/$_[0]/master") // "") =~ m{([^/]+)\z} ? $1 : "-" };
    my $number = sub { (slurp("/sys/class/net/$_[0]") // "") =~ /^(\d+)/ ? $1 : 0 };
    for my $link (@links) {
        next if $link =~ /^fw(?:br|ln|pr)\d/;
        my $master = $above->($link);
        if ($link =~ /^(?:tap|veth)(\d+)i(\d+)\z/) {
            my ($guest, $nic, $port) = ($1, $2, $link);
            if ($master eq "fwbr${guest}i$nic") { $port = "fwpr${guest}p$nic"; $master = $above->($port) }
            $said .= "nic $link $port $master\n";
        } else {
            $said .= "port $link $master\n" if $vrfs ? $master ne "-" : -d "/sys/class/net/$master/bridge";
            my ($own, $other) = map { $number->("$link/$_") } "ifindex", "iflink";
            $ends{$own} = [$link, $other] if $own != $other;
        }
        $bridges{$master} = 1;
    }
    for (sort keys %bridges) { $said .= "bridge $_ " . $number->("$_/bridge/vlan_filtering") . "\n" if -d "/sys/class/net/$_/bridge" }
    for (sort keys %ends) {
        my ($link, $other) = @{$ends{$_}};
        $said .= "peer $link $ends{$other}[0]\n" if $ends{$other} && $ends{$other}[1] == $_;
    }
    # An SDN network on Open vSwitch is a bridge of the kernel, with a port that is one of the switch, too.
    if (-d "/sys/class/net/ovs-system") { $said .= "ovs $_\n" for (output("ip", "-o", "link", "show", "type", "openvswitch"))[0] =~ /^\d+: ([^:\@\s]+)/mg }
    for (split /\n/, slurp("/proc/net/vlan/config") // "") { $said .= "vlan $1 $2 $3\n" if /^(\S+)\s*\|\s*(\d+)\s*\|\s*(\S+)/ }
    return $said;
}
my ($links, $status) = links();
bounded("links", $links, $status);
bounded("vlans", output("bridge", "-j", "-compressvlans", "vlan", "show")) if $links =~ /^bridge \S+ 1$/m;

my (%named, %found);
sub notice {
    my ($rules) = @_;
    # A rule for marked packets belongs to a VPN such as Tailscale.
    $found{nat} = 1 if $rules =~ /^-A (?!.* -m mark ).*-j (?:MASQUERADE|SNAT)\b|"(?:masquerade|snat)": /m;
    $found{zone} = 1 if $rules =~ /^-A \S+ .*-i fwbr\+ .*-j CT .*--zone|"fwbr\*"(?:(?!"rule").)*"key": "zone"/m;
}
sub rules {
    my ($name, $tool) = @_;
    return section($name, "$tool is not installed", 127) unless installed($tool);
    my ($text, $status) = output($tool);
    return section($name, $text, $status) if $status;
    notice($text);
    $found{filtering} = 1 if $name eq "iptables" && $text =~ /^-A INPUT -j PVEFW-INPUT$/m && $text =~ /^-A PVEFW-INPUT -j PVEFW-HOST-IN$/m
        && $text =~ /^-A PVEFW-HOST-IN (?:-j DROP|-g PVEFW-reject)$/m;
    my $reached = reached($text);
    $named{$_} = 1 for $reached =~ /--match-set (\S+)/g;
    bounded($name, $reached);
}
sub reached {
    my ($table, %rules, %leads, %policies, @tables) = ("filter");
    for (split /\n/, $_[0]) {
        if (/^-A (\S+)/) {
            my $chain = $1;
            push @{$rules{$table}{$chain}}, $_;
            $leads{$table}{$chain}{$1} = 1 while / -[jg] (\S+)/g;
        } elsif (/^:(\S+) (\S+)/) { $policies{$table}{$1} = $2 }
        elsif (/^\*(\S+)/) { push @tables, $table = $1 }
    }
    my $said = "";
    for my $name (@tables) {
        my (%met, @chains);
        my @next = grep { $policies{$name}{$_} } qw(PREROUTING INPUT);
        while (defined(my $chain = shift @next)) {
            next if $met{$chain}++;
            push @chains, $chain;
            push @next, grep { $policies{$name}{$_} } sort keys %{$leads{$name}{$chain}};
        }
        $said .= join "\n", "*$name", (map { ":$_ $policies{$name}{$_}" } @chains), (map { @{$rules{$name}{$_} // []} } @chains), "";
    }
    return $said;
}
for (["ip", "iptables"], ["ip6", "ip6tables"]) {
    my ($family, $tool) = @$_;
    rules($tool, installed("$tool-legacy-save") ? "$tool-legacy-save" : "$tool-save") if slurp("/proc/net/${family}_tables_names");
}
if (-d "/sys/module/nf_tables" && installed("nft")) {
    my ($text, $status) = output("nft", "-j", "list", "ruleset");
    notice($text);
    if (!$status && $text =~ s/^\{"nftables": \[//) {
        # Bridges are for guests. Of a very large set it is not told who is in it.
        $text =~ s/\]\}\s*$//;
        my @objects = map { s/,\s*$//r } split /(?=\{"[a-z ]+": \{"family": ")/, $text;
        $text = '{"nftables": [' . join(",", grep { !/^\{"[a-z ]+": \{"family": "(?:bridge|arp)"/ && !(/^\{"set"/ && length > 300_000) } @objects) . "]}";
    }
    bounded("nft", $text, $status);
    # What iptables made there, it alone can tell.
    if ($text =~ /"xt"/) { rules("$_-nft", "$_-nft-save") for "iptables", "ip6tables" }
}
# The sets that these rules name, and the sets that those are made of. Of a very large one only its name is told.
if (%named && installed("ipset")) {
    my (%kind, %members);
    open(my $all, "-|", "ipset", "save") or give_up("no process: $!");
    while (<$all>) {
        my ($verb, $name) = split ' ';
        if ($verb eq "create") { $kind{$name} = $_ }
        elsif (@{$members{$name} //= []} <= 20_000) { push @{$members{$name}}, $_ }
    }
    my ($said, %told) = "";
    my @next = sort keys %named;
    while (defined(my $name = shift @next)) {
        next if $told{$name}++ || !$kind{$name};
        my @has = @{$members{$name} // []};
        $said .= $kind{$name};
        if (@has > 20_000 || length(join "", @has) > $left - length $said) { $said .= "large $name\n"; next }
        $said .= join "", @has;
        push @next, map { (split ' ')[2] } @has if $kind{$name} =~ / list:set /;
    }
    section("sets", $said, close($all) ? 0 : 1);
}
# What enabling the firewall would affect. Where it filters already, whatever is in use is allowed.
if (!$found{filtering}) {
    my %listening = map { ($_ => 0) } $sockets =~ /^tcp\s+\S+\s+\d+\s+\d+\s+\S+:(\d+)\s/mg;
    my %own = map { ($_ => 1) } own_addresses();
    my ($text, $status) = output("ss", "-H", "-tn", "state", "established");
    my %clients;
    while ($text =~ /^\d+\s+\d+\s+\S+:(\d+)\s+\[?(?:::ffff:)?([0-9a-f.:]+)\]?(?:%\S+)?:\d+\s*$/mg) {
        $clients{"$1 $2\n"} = 1 if exists $listening{$1} && !$own{$2} && !$clients{"$1 $2\n"} && $listening{$1}++ < 50;
    }
    bounded("clients", $status ? $text : join("", sort keys %clients), $status);
    if (opendir(my $all, "/sys/class/net")) { $found{fwbr} = 1 if grep { /^fwbr/ } readdir $all }
    # Raw sockets have their IP protocol in the place of a port.
    my $raw = join "", map { slurp("/proc/net/$_") // "" } "raw", "raw6";
    $found{ospf} = 1 if $raw =~ /^\s*\d+: \w+:0059 /m;
    $found{vrrp} = 1 if $raw =~ /^\s*\d+: \w+:0070 /m;
    section("forwarding", join " ", sort keys %found);
    # The kernel settings that pve-firewall writes (Firewall.pm: enable_bridge_firewall, update_nf_conntrack_*).
    section("settings", join "", map { (slurp("/proc/sys/net/$_") // "") =~ /^(\d+)$/ ? "$_ $1\n" : () }
        qw(bridge/bridge-nf-call-iptables bridge/bridge-nf-call-ip6tables ipv4/tcp_syncookies ipv4/ip_forward nf_conntrack_max
            netfilter/nf_conntrack_tcp_timeout_established netfilter/nf_conntrack_tcp_timeout_syn_recv));
}
section("finished");
