# requires: sections files directories programs own-addresses ssh-config sshd-state tcp-wrappers
# The kernel's rules for packets that are addressed to the node or routed by it; guests have thousands of others. Only what is
# loaded is queried, because listing a missing table would load its module.
# The optional argument is an address to look up in the sets that are too large to transfer.
my ($caller) = @ARGV;
# The small sections come first, since the output is limited. bash evaluates pveproxy's file: of any line that is not a plain
# assignment, only the number is printed.
sub proxy_settings {
    my ($text) = @_;
    my ($printed, $number) = ("", 0);
    for (split /\n/, $text) {
        $number++;
        if (/^\s*(?:export\s+)?(?:ALLOW_FROM|DENY_FROM|POLICY)=/) { $printed .= "$_\n" }
        elsif (!/^\s*(?:(?:export\s+)?\w+=(?:"[^"]*"|'[^']*'|[^\s"';&|]*)\s*)?(?:#.*)?$/) { $printed .= "line $number\n" }
    }
    return $printed;
}
contents("proxies", "/etc/default/pveproxy", \&proxy_settings);
# sshd is queried only if AllowUsers names addresses, and no Match block can replace it.
my @sshd = grep { $_->{keyword} =~ /^(?:allowusers|include)\z/ } sshd_config_lines("/etc/ssh/sshd_config");
if ((grep { $_->{keyword} eq "allowusers" && $_->{value} =~ /\@/ } @sshd) && !grep { defined $_->{match} } @sshd) {
    my ($text, $status) = sshd_settings();
    section("logins", join("", $text =~ /^(?:allowusers|usedns|listenaddress) .*\n/mgi), $status);
}
my ($sockets, $unlisted) = output("ss", "-H", "-ltunp");
section("sockets", $sockets, $unlisted);
if (my $wrappers = tcp_wrappers()) {
    section("wrappers", $wrappers);
    my %programs = reverse $sockets =~ /\(\("([^"]+)",pid=(\d+)/g;
    section("wrapped", join "\n", sort map { (slurp("/proc/$_/maps") // "") =~ m{/libwrap\.so} ? $programs{$_} : () } keys %programs);
}
# Each proxy reads its access list as its own user when it starts or reloads, and has none if that fails.
sub proxy_state {
    my ($program, $file) = @_;
    my ($process) = grep { defined } map { slurp("/proc/$_/status") } $sockets =~ /"$program[^"]*",pid=(\d+)/g or return;
    my %id = $process =~ /^(Uid|Gid):\s+(\d+)/mg;
    my (undef, $denied) = output(sub { $) = "$id{Gid} $id{Gid}"; $> = $id{Uid}; exit(defined(scalar slurp($file)) ? 0 : 1) });
    return "unreadable $program\n" if $denied;
    my $loaded = (output(qw(systemctl show --timestamp=unix -p StateChangeTimestamp), "$program.service"))[0] =~ /=\@(\d+)/ ? $1 : 0;
    return (stat $file)[10] > $loaded || (lstat $file)[10] > $loaded ? "stale $program\n" : ();
}
if (proxy_settings(slurp("/etc/default/pveproxy") // "")) { section("proxy-states", join "", map { proxy_state($_, "/etc/default/pveproxy") } qw(pveproxy spiceproxy)) }
command_section("addresses", "ip", "-o", "addr", "show");
contents("routes", "/proc/net/route");
contents("routes6", "/proc/net/ipv6_route");
# One process lists both families; only IPv6 routes have a preference.
my ($routes, $unrouted) = output("ip", "-o", "route", "show", "table", "all", "type", "unicast");
section("ways", join("", grep { !/ pref / } split /^/, $routes), $unrouted);
section("ways6", join("", grep { / pref / } split /^/, $routes), $unrouted);

my $left = 800_000;
sub bounded {
    my ($name, $text, $status) = @_;
    return section($name, "too many firewall rules to analyze", 1) if length $text > $left;
    $left -= length $text;
    section($name, $text, $status);
}

# How guests are connected. With the Proxmox VE firewall each guest has its own bridge, linked to the main one by a veth
# pair (pve-common, PVE/Network.pm, compute_fwbr_names). Manually created pairs are found by their ends.
sub links {
    my @links = grep { !/^\./ } @{ read_directory("/sys/class/net") // return ("/sys/class/net: $!", 1) };
    return "" unless grep { /^(?:tap|veth)\d+i\d+\z/ } @links;
    my (%bridges, %ends, $printed);
    # In a VRF, the node's services respond only if tcp_l3mdev_accept is set.
    my $vrfs = (slurp("/proc/sys/net/ipv4/tcp_l3mdev_accept") // "") !~ /^1/;
    my $above = sub { (readlink("/sys/class/net/$_[0]/master") // "") =~ m{([^/]+)\z} ? $1 : "-" };
    my $number = sub { (slurp("/sys/class/net/$_[0]") // "") =~ /^(\d+)/ ? $1 : 0 };
    for my $link (@links) {
        next if $link =~ /^fw(?:br|ln|pr)\d/;
        my $master = $above->($link);
        if ($link =~ /^(?:tap|veth)(\d+)i(\d+)\z/) {
            my ($guest, $nic, $port) = ($1, $2, $link);
            if ($master eq "fwbr${guest}i$nic") { $port = "fwpr${guest}p$nic"; $master = $above->($port) }
            $printed .= "nic $link $port $master\n";
        } else {
            $printed .= "port $link $master\n" if $vrfs ? $master ne "-" : -d "/sys/class/net/$master/bridge";
            my ($own, $other) = map { $number->("$link/$_") } "ifindex", "iflink";
            $ends{$own} = [$link, $other] if $own != $other;
        }
        $bridges{$master} = 1;
    }
    for (sort keys %bridges) { $printed .= "bridge $_ " . $number->("$_/bridge/vlan_filtering") . "\n" if -d "/sys/class/net/$_/bridge" }
    for (sort keys %ends) {
        my ($link, $other) = @{$ends{$_}};
        $printed .= "peer $link $ends{$other}[0]\n" if $ends{$other} && $ends{$other}[1] == $_;
    }
    # An SDN network on Open vSwitch is a Linux bridge with a port that also belongs to the switch.
    if (-d "/sys/class/net/ovs-system") { $printed .= "ovs $_\n" for (output("ip", "-o", "link", "show", "type", "openvswitch"))[0] =~ /^\d+: ([^:\@\s]+)/mg }
    for (split /\n/, slurp("/proc/net/vlan/config") // "") { $printed .= "vlan $1 $2 $3\n" if /^(\S+)\s*\|\s*(\d+)\s*\|\s*(\S+)/ }
    return $printed;
}
my ($links, $status) = links();
bounded("links", $links, $status);
bounded("vlans", output("bridge", "-j", "-compressvlans", "vlan", "show")) if $links =~ /^bridge \S+ 1$/m;

my (%named, %found, %uses);
sub notice {
    my ($rules) = @_;
    # A rule for marked packets belongs to a VPN such as Tailscale, and one for loopback addresses to a container's resolver.
    $found{nat} = 1 if $rules =~ /^-A (?!.* -m mark |\S+ -s 127\.).*-j (?:MASQUERADE|SNAT)\b|"(?:masquerade|snat)": /m;
    $uses{nat} = 1 if $rules =~ /-j (?:MASQUERADE|[SD]NAT|NETMAP)\b|"(?:masquerade|[sd]nat)": /;
    $uses{tproxy} = 1 if $rules =~ /-j TPROXY |"tproxy": /;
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
    my ($table, $printed, %rules, %leads, %policies, %partial, @tables) = ("filter", "");
    for (split /\n/, $_[0]) {
        if (/^-A (\S+)/) {
            my $chain = $1;
            push @{$rules{$table}{$chain}}, $_;
            # The guests' chains are behind rules for bridged packets.
            next if /(?<!!) --physdev-is-bridged /;
            $leads{$table}{$chain}{$1} = 1 while / -[jg] (\S+)/g;
        } elsif (/^:(\S+) (\S+)/) { $policies{$table}{$1} = $2 }
        elsif (/^\*(\S+)/) { push @tables, $table = $1 }
        elsif (/^# Table `(\S+)' /) { $partial{$1} = 1 }
        elsif (!/^(?:#|COMMIT$|$)/) { $printed .= "$_\n" }
    }
    # A table that iptables cannot list completely is read from nft.
    for my $name (grep { !$partial{$_} } @tables) {
        my (%met, @chains);
        my @next = grep { $policies{$name}{$_} } qw(PREROUTING INPUT FORWARD POSTROUTING);
        while (defined(my $chain = shift @next)) {
            next if $met{$chain}++;
            push @chains, $chain;
            push @next, grep { $policies{$name}{$_} } sort keys %{$leads{$name}{$chain}};
        }
        $printed .= join "\n", "*$name", (map { ":$_ $policies{$name}{$_}" } @chains), (map { @{$rules{$name}{$_} // []} } @chains), "";
    }
    return $printed;
}
for (["ip", "iptables"], ["ip6", "ip6tables"]) {
    my ($family, $tool) = @$_;
    rules($tool, installed("$tool-legacy-save") ? "$tool-legacy-save" : "$tool-save") if slurp("/proc/net/${family}_tables_names");
}
# The share of the address space that an address, a network or a range covers, at most.
sub share {
    my ($member) = @_;
    return 2**-$1 if $member =~ m{/(\d+)};
    my ($from, $to) = map { unpack "N", pack "C4", split /\./ } $member =~ /^([\d.]+)-([\d.]+)$/;
    return defined $to ? ($to - $from + 1) / 2**32 : $member =~ /-/ ? 1 : $member =~ /:/ ? 2**-128 : 2**-32;
}
# Which of the caller's and the node's addresses a command finds in a set; nothing if it fails for another reason.
sub members {
    my ($ipv6, $missing, $command) = @_;
    my @members;
    for my $address (grep { /:/ xor !$ipv6 } $caller, own_addresses()) {
        my ($text, $status) = output($command->($address));
        return if $status && $text !~ $missing;
        push @members, $address unless $status;
    }
    return \@members;
}
# A large nftables set of addresses without its elements.
sub summary {
    my ($set) = @_;
    my ($head, $family, $name, $table, $version, $elements) =
        $set =~ /^(\{"set": \{"family": "(\w+)", "name": "([^"]+)", "table": "([^"]+)", "type": "ipv([46])_addr".*?)"elem": \[(.*)/s or return;
    my $lookup = sub { ("nft", "get", "element", $family, $table, $name, "{ $_[0] }") };
    my $members = defined $caller && "$table$name" =~ m{^[\w./-]+\z} && members($version == 6, qr/No such file/, $lookup);
    return $head . '"elem": [' . join(",", map { qq("$_") } @$members) . "]}}" if $members;
    $elements =~ s/", "len": (\d+)/\/$1"/g;
    $elements =~ s/"range": \["([^"]+)", "/"$1-/g;
    my $share = 0;
    $share += share($1) while $elements =~ m{"([0-9a-f]*[.:][0-9a-f.:/-]*)"}g;
    return qq($head"share": $share}});
}
# The JSON lacks two things that the debug listing has: the family test before a TCP reset, and in nft 1.0.6 a table's flags.
sub completed {
    my @objects = @_;
    return @objects unless grep { /^\{"table".*"flags"|^\{"rule": \{"family": "inet", "table": "(?!proxmox-firewall").*"tcp reset"/ } @objects;
    my ($listing, $status) = output("nft", "--debug=netlink", "-t", "list", "ruleset");
    return @objects if $status;
    my (%flags, %family);
    $flags{$1} = $2 while $listing =~ /^table (\S+ \S+) \{.*\n(?:\tcomment .*\n)?\tflags (\S+)/mg;
    for (split /\n\n/, $listing) {
        $family{"$1 $2"} = $3 eq "2" ? "ipv4" : "ipv6"
            if /^inet (\S+) \S+ (\d+).*nfproto => reg 1 \]\s+\[ cmp eq reg 1 0x0*([2a])0* \]\s+\[ reject type 1 /ms;
    }
    for (@objects) {
        my $flags = /^\{"table": \{"family": "(\w+)", "name": "([^"]+)"/ && $flags{"$1 $2"};
        s/"flags": (?:\[.*?\]|"(?:[^"\\]|\\.)*"|\w+)/'"flags": ["' . $flags =~ s{,}{", "}gr . '"]'/e if $flags;
        my $only = /^\{"rule": \{"family": "inet", "table": "([^"]+)".*?"handle": (\d+)/ && $family{"$1 $2"};
        s/"expr": \[\K/{"match": {"op": "==", "left": {"meta": {"key": "nfproto"}}, "right": "$only"}}, / if $only;
    }
    return @objects;
}
# A kernel with nf_tables built in has no entry in /sys/module, and no module that a query could load.
my $loaded = -d "/sys/module/nf_tables";
my ($release) = (slurp("/proc/sys/kernel/osrelease") // "") =~ /^(\S*)/;
my $nftables = $loaded || (-d "/proc/net/netfilter" && (!-e "/proc/modules" || (slurp("/lib/modules/$release/modules.builtin") // "") =~ m{/nf_tables\.ko$}m));
if ($nftables && installed("nft")) {
    my ($text, $status) = output("nft", "-j", "list", "ruleset");
    my @objects;
    notice($text);
    if (!$status && $text =~ s/^\{"nftables": \[//) {
        # Bridge tables filter for guests. Only their marks can open a port of the node.
        $text =~ s/\]\}\s*$//;
        @objects = grep { !/^\{"[a-z ]+": \{"family": "(?:bridge|arp)"/ || /"mangle": \{"key": \{"meta": \{"key": "mark"/ }
            map { s/,\s*$//r } split /(?=\{"(?![sd]nat"|tproxy"|ct")[a-z ]+": \{"family": ")/, $text;
        $text = '{"nftables": [' . join(",", completed(map { /^\{"set"/ && length > 300_000 ? summary($_) : $_ } @objects)) . "]}";
    }
    bounded("nft", $text, $status) if $loaded || !$status || $text !~ /not supported|Invalid argument/;
    # Only iptables can list its own extensions. The chains of a container's resolver see loopback traffic only.
    my %extended = map { /^\{"rule": \{"family": "ip(6?)"(?!.*"chain": "DOCKER_(?:OUTPUT|POSTROUTING)").*"xt"/ ? ("ip$1tables" => 1) : () } @objects;
    rules("$_-nft", "$_-nft-save") for sort keys %extended;
} elsif ($nftables) {
    rules("$_-nft", "$_-nft-save") for grep { installed("$_-nft-save") } "iptables", "ip6tables";
}
if (my $links = $uses{nat} && read_directory("/proc/sys/net/ipv4/conf")) {
    my $printed = (slurp("/proc/sys/net/ipv6/conf/all/forwarding") // "") =~ /^[1-9]/ ? "forwarding6 all\n" : "";
    for my $link (grep { !/^(?:\.|fw(?:br|ln|pr)\d)/ } @$links) {
        $printed .= "$_ $link\n" for grep { (slurp("/proc/sys/net/ipv4/conf/$link/$_") // "") =~ /^[1-9]/ } qw(forwarding route_localnet);
    }
    bounded("switches", $printed);
}
if ($uses{tproxy}) {
    my ($text, $status) = output("ss", "-H", "-O", "-ltun", "--inet-sockopt");
    bounded("transparent", join("", grep { /\btransparent\b/ } split /^/, $text), $status);
}
# The sets that these rules name, and the sets that those consist of. Of a very large set, only its size is printed.
if (%named && installed("ipset")) {
    my (%kind, %members, %share);
    open(my $all, "-|", "ipset", "save") or give_up("cannot fork: $!");
    while (<$all>) {
        my ($verb, $name, $member) = split ' ';
        if ($verb eq "create") { $kind{$name} = $_; next }
        push @{$members{$name}}, $_ if @{$members{$name} //= []} <= 20_000;
        $share{$name} += share($member) if $named{$name};
    }
    my ($printed, %reported_sets) = "";
    my @next = sort keys %named;
    while (defined(my $name = shift @next)) {
        next if $reported_sets{$name}++ || !$kind{$name};
        my @has = @{$members{$name} // []};
        $printed .= $kind{$name};
        if (@has > 20_000 || length(join "", @has) > $left - length $printed) {
            my $members = defined $caller && members(scalar($kind{$name} =~ / inet6 /), qr/ is NOT in set /, sub { ("ipset", "test", $name, $_[0]) });
            $printed .= $members ? join("", map { "add $name $_\n" } @$members) : "large $name " . ($share{$name} // 1) . "\n";
            next;
        }
        $printed .= join "", @has;
        push @next, map { (split ' ')[2] } @has if $kind{$name} =~ / list:set /;
    }
    section("sets", $printed, close($all) ? 0 : 1);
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
    $found{fwbr} = 1 if grep { /^fwbr/ } entries("/sys/class/net");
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
