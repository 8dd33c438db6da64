# requires: files directories programs fact-rows
# Arguments: paths below /proc/sys, which may contain *. Prints their running values, the lines of the files that
# systemd-sysctl reads at the next boot, and what a fix must know.
my $secret = qr/(?:tcp_fastopen_key|stable_secret)/;
my $guest = qr/(?:tap|veth|fwbr|fwpr|fwln)\d+[ipo]\d+/;
# For each interface, whether a file configures it to accept router advertisements.
my %configured;

sub expand {
    my ($glob, $root) = @_;
    $root //= "/proc/sys";
    my @found = ("");
    for my $part (split m{/}, $glob) {
        my $pattern = join ".*", map { quotemeta } split /\*/, $part, -1;
        my @next;
        for my $parent (@found) {
            push @next, map { "$parent/$_" } $part =~ /\*/ ? grep { /^$pattern\z/ } entries("$root$parent") : $part;
        }
        @found = @next;
    }
    return map { substr $_, 1 } grep { -f "$root$_" } @found;
}

sub value {
    my ($role, $key) = @_;
    return row("unreadable", $key, "it is a secret") if $key =~ $secret;
    my $value = slurp("/proc/sys/$key");
    return row("unreadable", $key, "$!") unless defined $value;
    return row($role, $key, $value, (stat "/proc/sys/$key")[2] & oct(200) ? "rw" : "ro");
}

# The keys that the kernel also changes when this one is written.
sub related {
    my ($key) = @_;
    my $shared = join "|", qw(forwarding ignore_routes_with_linkdown addr_gen_mode disable_policy);
    return ("net/ipv4/conf/*/forwarding", "net/ipv4/conf/all/accept_redirects")
        if $key eq "net/ipv4/ip_forward" || $key eq "net/ipv4/conf/all/forwarding";
    if ($key =~ m{^net/ipv6/conf/(?:all|default)/($shared)\z}) { return "net/ipv6/conf/*/$1" }
    if ($key =~ m{^(vm/\w+)_(?:k?bytes|ratio)\z}) { return ("$1_bytes", "$1_kbytes", "$1_ratio") }
    return;
}

# For a key of conf/all that does not override the interfaces: the value of each, and whether it has an effect while
# "all" is 0. A forwarding interface accepts IPv4 redirects only if both values allow it.
sub interfaces {
    my ($all) = @_;
    my ($conf, $name) = $all =~ m{^(net/ipv[46]/conf)/all/(accept_ra|\w+_redirects)\z} or return;
    for my $interface (grep { !/^(?:all|default|lo|$guest)\z/ } entries("/proc/sys/$conf")) {
        my $path = "$conf/$interface";
        my $value = slurp("/proc/sys/$path/$name") // ($! == 2 ? next : die "$path/$name: $!\n");
        my $is_overridden = $all eq "net/ipv4/conf/all/accept_redirects" && (slurp("/proc/sys/$path/forwarding") // "") =~ /^[1-9]/;
        row("interface", "$path/$name", $value, $is_overridden ? "overridden" : "used");
    }
    return;
}

sub lines {
    my ($role, $file) = @_;
    return unless -f $file;
    my $number = 0;
    for (split /\n/, slurp($file) // die "$file: $!\n") {
        $number++;
        row($role, $file, $number, $_) if /^\s*[^#;\s]/ && !/$secret/;
        if ($role eq "line" && m{^\s*-?net([./])ipv6.conf.([^*\s]+).accept_ra\s*=\s*(\d)}) {
            my ($separator, $interface, $value) = ($1, $2, $3);
            $configured{ $separator eq "." ? $interface =~ tr{/}{.}r : $interface } = $value;
        }
    }
    return;
}

# /run is left out, because it is empty after a boot.
sub files {
    my %file;
    for my $directory ("/etc", "/usr/local/lib", "/usr/lib", "/lib") {
        $file{$_} //= "$directory/sysctl.d/$_" for grep { /\.conf\z/ } entries("$directory/sysctl.d");
    }
    lines("line", $file{$_}) for sort keys %file;
    lines("legacy", "/etc/sysctl.conf");
    return;
}

# The kernel's NAT rules. Listing a table that is not loaded would load its module, unless that is built in.
sub translation {
    my ($version, $prefix, $other_family) = @_;
    my @commands;
    push @commands, ["${prefix}tables-legacy-save", "-t", "nat"] if (slurp("/proc/net/${prefix}_tables_names") // "") =~ /^nat$/m;
    my ($release) = (slurp("/proc/sys/kernel/osrelease") // "") =~ /^(\S*)/;
    my $built_in = !-e "/proc/modules" || (slurp("/lib/modules/$release/modules.builtin") // "") =~ m{/nf_tables\.ko$}m;
    if ((-d "/sys/module/nf_tables" || ($built_in && -d "/proc/net/netfilter")) && installed("nft")) {
        push @commands, map { ["nft", "-t", "list", "ruleset", $_] } $prefix, "inet";
    }
    # A rule for marked packets belongs to a VPN such as Tailscale, which adds it whether or not the node routes.
    my @rules = grep { !/ mark / && !/$other_family/ } map { split /\n/, (output(@$_))[0] } @commands;
    row($version, "the kernel has a NAT rule") if grep { /(?:-j |target "?)(?:MASQUERADE|SNAT)/ || /\s(?:masquerade|snat)(?:\s|$)/ } @rules;
    return;
}

# The text without comments of a file in the format of interfaces(5), and of the files that it includes.
sub network_files {
    my ($file, $texts) = @_;
    return if exists $texts->{$file} || !-e $file || keys %$texts > 1000;
    $texts->{$file} = (slurp($file) // die "$file: $!\n") =~ s/^\s*#.*//mgr;
    for my $line (grep { /^\s*source(?:-directory)?\s/ } split /\n/, $texts->{$file}) {
        my ($keyword, $glob) = split " ", $line;
        $glob = ($file =~ s{[^/]*\z}{}r) . $glob if $glob !~ m{^/};
        network_files("/$_", $texts) for expand(substr($glob, 1) . ($keyword eq "source" ? "" : "/*"), "");
    }
    return;
}

sub advertisements {
    my @texts = @_;
    for my $stanza (map { split /^(?=\s*iface\s)/m } @texts) {
        my ($interface, $method) = $stanza =~ /^\s*iface\s+(\S+)(.*)/ or next;
        $configured{$interface} = 1 if $method =~ /\binet6\s+(?:auto|dhcp)\b/;
        if ($stanza =~ /^\s*accept[-_]ra\s+(\S+)/m) { $configured{$interface} = $1 !~ /^(?:0|no|off)\z/ }
        for my $command (grep { /accept_ra\s*=\s*[12]|echo\W+[12]\W.*accept_ra/ } split /\n/, $stanza) {
            if ($command =~ m{conf[./](\S+)[./]accept_ra}) { $configured{ index($1, '$') < 0 ? $1 =~ tr{/}{.}r : $interface } = 1 }
        }
    }
    row("configured", $_) for grep { $configured{$_} && !/^(?:all|default|lo)\z/ } sort keys %configured;
    # 0x40000 is RTF_ADDRCONF. A global address (scope 00) without IFA_F_PERMANENT (0x80) has a lifetime.
    my %advertised = map { / ([0-9a-f]{8}) +(\S+)\z/ && hex($1) & 0x40000 ? ($2, 1) : () } split /\n/, slurp("/proc/net/ipv6_route") // "";
    for (split /\n/, slurp("/proc/net/if_inet6") // "") {
        if (/ 00 ([0-9a-f]+) +(\S+)\z/) { $advertised{$2} ||= !(hex($1) & 0x80) }
    }
    row("advertised", $_) for grep { $advertised{$_} } sort keys %advertised;
    return;
}

sub routing {
    translation("ipv4", "ip", qr/\bip6 [sd]addr|nfproto ipv6/);
    translation("ipv6", "ip6", qr/\bip [sd]addr|nfproto ipv4/);
    my ($ipv4) = (slurp("/proc/net/snmp") // "") =~ /^Ip:(?: \d+){5} (\d+)/m;
    my ($ipv6) = (slurp("/proc/net/snmp6") // "") =~ /^Ip6OutForwDatagrams\s+(\d+)/m;
    row("ipv4", "it has forwarded packets since it started") if $ipv4;
    row("ipv6", "it has forwarded packets since it started") if $ipv6;
    my %texts;
    network_files("/etc/network/interfaces", \%texts);
    advertisements(@texts{ sort keys %texts });
    network_files($_, \%texts) for grep { -f } map { "/etc/network/interfaces.d/$_" } entries("/etc/network/interfaces.d");
    for my $file (sort keys %texts) {
        my $text = $texts{$file};
        row("ipv4", "$file configures routing or NAT") if $text =~ /ip_forward|ip-forward\s+(?:on|yes|1)|ipv4\S+forwarding/ || $text =~ /MASQUERADE|SNAT/;
        row("ipv6", "$file configures routing") if $text =~ /ip6-forward\s+(?:on|yes|1)|ipv6\S+forwarding/;
    }
    # A member of a routed mesh forwards only while a link is down.
    if ((slurp("/etc/frr/frr.conf") // "") =~ /^\s*router\s/m) { row($_, "FRR runs a routing protocol") for qw(ipv4 ipv6) }
    return;
}

my $network;
each_subject(sub {
    my @keys = expand($_[0]);
    value("key", $_) for @keys;
    interfaces($_[0]);
    value("related", $_) for map { expand($_) } map { related($_) } @keys;
    $network ||= grep { /forward|rp_filter|accept_ra|autoconf/ } @keys;
});
subject(":files", \&files);
subject(":node", sub {
    row("firewall", "") if -e "/usr/sbin/pve-firewall";
    routing() if $network;
});
