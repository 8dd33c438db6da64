# requires: sections files directories programs ./daemon
# Queries the parser of pve-firewall for the lines that it ignores; the daemon discards most of its warnings.

# Returns the type and the rules of each guest of this node that has its firewall enabled.
sub guest_files {
    my %files;
    for my $id (map { /^(\d+)\.fw\z/ } entries("/etc/pve/firewall")) {
        my $type = -e "/etc/pve/local/lxc/$id.conf" ? "ct" : -e "/etc/pve/local/qemu-server/$id.conf" ? "vm" : next;
        my $text = needed("/etc/pve/firewall/$id.fw");
        $files{$id} = [$type, $text] if $text =~ /^[ \t]*enable:[ \t]*1/mi;
    }
    return %files;
}

# Whether a line of a guest's file is in an IP set that one of its DROP or REJECT rules names.
sub is_blocked_entry {
    my ($text, $number) = @_;
    my @lines = map { s/#.*//r } split /\n/, $text;
    my ($header) = grep { /^\s*\[/ } reverse @lines[0 .. $number - 2];
    my ($name) = ($header // "") =~ /\[ipset\s+(\S+)\]/i or return 0;
    my $blocking_rule = qr/^\s*\w+\s+\S*(?:DROP|REJECT)\b/i;
    return scalar grep { /$blocking_rule.*\s\+(?:guest\/)?\Q$name\E(?:\s|$)/i } @lines;
}

# Loading the parser costs half a second, so a scan passes the previous result in "before". Its first line is a checksum of
# what the result depends on.
sub ignored_lines {
    my @texts = map { needed("/etc/pve/$_") } "firewall/cluster.fw", "local/host.fw";
    return unless grep { /\S/ } @texts;
    my %guest = guest_files();
    push @texts, map { ($_, @{ $guest{$_} }) } sort keys %guest;
    # SDN defines IP sets for its networks and guests.
    push @texts, map { needed("/etc/pve/sdn/$_") } ".running-config", "pve-ipam-state.json" if grep { /\+/ } @texts;
    my $sum = 0;
    $sum = ($sum * 257 + $_) % 35_184_372_088_777 for unpack "C*", join "\0", @texts, (stat "/usr/share/perl5/PVE/Firewall.pm")[7, 9];
    my $result = $ENV{before} // "";
    if ($result !~ /\A$sum$/m) {
        # Of several reasons, the same one must come first on every node.
        local $ENV{PERL_HASH_SEED} = 0;
        my ($text, $status) = output("timeout", 20 * ($ENV{HOLDFAST_TIME_FACTOR} // 1), "perl", "-mPVE::Firewall", "-e",
            'package PVE::Firewall; PVE::Cluster::cfs_update(1); set_verbose(1); load_hostfw_conf($c = load_clusterfw_conf()); load_vmfw_conf($c, split) for @ARGV',
            map { "$guest{$_}[0] $_" } sort keys %guest);
        return section("ignored", $text, $status) if $status;
        $result = $sum;
        # If the reason is on a line of its own, the first line only repeats the rule.
        while ($text =~ m{/(cluster|host|\d+)\.fw \(line (\d+)\)(?: - .*\n  |: )(.*)}g) {
            my ($file, $number, $why) = ($1, $2, $3);
            $result .= "\n$file.fw $number " . substr $why =~ tr/\t/ /r, 0, 120;
            next if !$guest{$file};
            $result .= "\t" . substr((split /\n/, $guest{$file}[1])[$number - 1] =~ s/#.*//r =~ tr/\t/ /r, 0, 200);
            $result .= "\tblocked" if is_blocked_entry($guest{$file}[1], $number);
        }
    }
    # proxmox-firewall has its own parser, which accepts more. It rejects the files, or logs the rules that it skips.
    my $applies = $result !~ /\n./ || !uses_nftables() || (logged("proxmox-firewall", time - 15, qr/.*?(skipping rule)/))[0];
    section("ignored", $result);
    section("other-parser") unless $applies;
    return;
}
