# requires: sections files programs
# Prints the rules that pve-firewall would load for edited files, as iptables-save would list them. It loads nothing.
# The arguments describe cluster.fw and, after "host", host.fw: "=3-7" copies these lines of the present file, and
# "+TEXT" is a new line. The caller loads PVE::Firewall.
# The validation of the fix reports invalid lines.
local $SIG{__WARN__} = sub { };
my @open;
sub edited {
    my ($path) = @_;
    my @lines = split /\n/, needed($path), -1;
    my $text = "";
    while (defined(my $part = shift @ARGV)) {
        last if $part eq "host";
        $text .= "$_\n" for $part =~ /^=(\d+)-(\d+)$/ ? @lines[$1 .. $2] : substr $part, 1;
    }
    # A file without a name leaves nothing behind.
    open($open[@open], "+>", undef) or give_up("cannot create a temporary file: $!");
    (syswrite($open[-1], $text) // -1) == length $text or give_up("cannot write a temporary file: $!");
    return "/proc/self/fd/" . fileno $open[-1];
}
PVE::Cluster::cfs_update();
my $cluster = PVE::Firewall::load_clusterfw_conf(edited("/etc/pve/firewall/cluster.fw"));
my $host = PVE::Firewall::load_hostfw_conf($cluster, edited("/etc/pve/local/host.fw"));
my ($ipv4, $sets, $ipv6) = PVE::Firewall::compile($cluster, $host);

sub port { my ($name, $protocol) = @_; return getservbyname($name, $protocol) // $name }
# iptables resolves names, loads the protocol's module, and makes one rule for each address of a list.
sub listed {
    my ($rule) = @_;
    if (my ($head, $list, $tail) = $rule =~ /^(.* -[sd] )(\S+,\S+)(.*)/) { return map { listed("$head$_$tail") } split /,/, $list }
    my ($protocol) = $rule =~ / -p (\S+)/;
    if (defined $protocol) {
        my $number = $protocol =~ /^\d+$/ ? $protocol : getprotobyname($protocol) // $protocol;
        my $module = {6 => "tcp", 17 => "udp", 132 => "sctp"}->{$number};
        $rule =~ s/ -p \K\S+/$module ? "$module -m $module" : $number/e;
        $rule =~ s{ --[sd]ports? \K(\S+)}{$1 =~ s/([a-z][\w-]*)/port("$1", $module || "tcp")/ger}ge;
    }
    return $rule =~ s/ --match / -m /gr =~ s/(?: -m \S+)? --icmpv6-type / -m icmp6 --icmpv6-type /r =~ s/ --set-mark / --set-xmark /r =~ tr/ //sr;
}
my %named;
for my $family (["iptables", $ipv4->{filter}], ["ip6tables", $ipv6->{filter}]) {
    my ($tool, $chains) = @$family;
    my (%met, @rules);
    my @next = ("PVEFW-INPUT", "PVEFW-FORWARD");
    while (defined(my $chain = shift @next)) {
        next if !$chains->{$chain} || $met{$chain}++;
        # The guests' own firewalls are behind the FWBR chains.
        my @own = grep { !/ -j (?:NFLOG|PVEFW-FWBR-)/ } @{$chains->{$chain}};
        push @next, map { / -[jg] (\S+)/ } @own;
        push @rules, map { listed($_) } @own;
    }
    $named{$_} = 1 for map { /--match-set (\S+)/g } @rules;
    section("planned-$tool", join "\n", (map { ":$_ -" } sort keys %met), @rules);
}
section("planned-sets", join "\n", map { @{$sets->{$_} // []} } sort keys %named);
# The unit selects the legacy back end when it starts, but that can be changed afterward.
my ($version) = -e "/run/pve-firewall.pid" ? output("iptables", "--version") : "";
section("planned-back-end", $version =~ /nf_tables/ ? "nft" : "legacy");
