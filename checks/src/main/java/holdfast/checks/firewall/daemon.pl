# requires: sections files directories programs
# Observes the firewall's daemons, which report errors only in the journal. proxmox-firewall loads its files every five
# seconds, and is never run: before version 1.1.0 it ignores its arguments and starts a second daemon.
sub uses_nftables {
    my @values = needed("/etc/pve/local/host.fw") =~ /^[ \t]*nftables:[ \t]*(\d+)/mgi;
    return @values && $values[-1] == 1 && -x "/usr/libexec/proxmox/proxmox-firewall";
}
# The time and text of the unit's last matching message after a time.
sub logged {
    my ($unit, $since, $pattern) = @_;
    my ($text, $status) = output(qw(journalctl -q -a -b -o short-unix -u), $unit, "--since", "@" . int $since);
    give_up("the journal of $unit could not be read: $text") if $status;
    my @found;
    while ($text =~ /^([\d.]+) \S+ \S+ $pattern/mg) { @found = ($1, $2) if $1 > $since }
    return @found;
}
sub update_error { my ($since) = @_; return logged("proxmox-firewall", $since, qr/.*?error updating firewall rules: (.+)/) }
# Each successful update replaces these rules, which gives them new handles. Nothing if the chain does not exist.
sub handles {
    my ($text, $status) = output(qw(nft -a list chain inet proxmox-firewall cluster-in));
    return $status ? undef : join " ", $text =~ /[^{] # handle (\d+)$/mg;
}
# Waits for the next update. Returns its error, "" if it loaded the rules, or nothing if there was no update.
sub next_update {
    my ($since) = @_;
    my ($before, $until) = (handles() // "", time + 8);
    while (time < $until) {
        sleep 1;
        my (undef, $error) = update_error($since);
        return $error if defined $error;
        my $after = handles();
        return "" if $after && $after ne $before;
    }
    return;
}
sub last_edit {
    my @files = ("/etc/pve/local/host.fw", grep { /\.fw$/ } map { paths_in($_) } "/etc/pve/firewall", "/etc/pve/sdn/firewall");
    return (sort { $b <=> $a } map { (stat)[9] // 0 } @files)[0];
}
# The daemon's error for the present files, or "". Waits only after a recent error or edit.
sub rejection {
    my ($unit) = output(qw(systemctl show --timestamp=unix -p ActiveState -p ActiveExitTimestamp proxmox-firewall));
    my ($stopped) = $unit =~ /^ActiveState=active$/m ? () : $unit =~ /=\@(\d+)/;
    my ($at, $error) = update_error($stopped ? $stopped - 7 : time - 60);
    return $at && $at > last_edit() + 1 ? $error : "" if $stopped;
    return "" if !$at && abs(time - last_edit()) > 6;
    return next_update($at // time - 60) // (defined handles() ? $error : "") // "";
}
# Why the kernel rejects the present rules of pve-firewall, or "". That daemon tries every ten seconds. Before version 6.0.6
# it logs only the last line of the error. A test that loads nothing shows the rest, but it does not find every error.
sub load_error {
    my $restore = qr/(?:ip6?tables|ipset)_restore_cmdlist/;
    # The name of the function is on the last line, and the journal indents all lines but the first.
    my $pattern = qr/status update error: ((?:.*\n\h+)*?$restore.*)/;
    my ($at, $error) = logged("pve-firewall", time - 25, $pattern) or return "";
    if (my ($program) = $error =~ /(ip6?tables)_restore_cmdlist/) {
        my $rules = 'package PVE::Firewall; PVE::Cluster::cfs_update(1); @r = compile(); '
            . ($program eq "iptables" ? 'print scalar get_ruleset_cmdlist($r[0]{filter})' : 'print scalar get_ruleset_cmdlist($r[2]{filter}, "ip6tables")');
        my ($text, $status) = output("sh", "-c", 'perl -mPVE::Firewall -e "$1" | "$0" --test --noflush', "$program-restore", $rules);
        return $1 if $status && $text =~ /^(ip6?tables-restore\b.*)/m;
    }
    # The error may have been temporary, or the files may have been corrected. It counts only if the next attempt fails too.
    while (time < $at + 13) {
        sleep 1;
        my (undef, $repeated) = logged("pve-firewall", $at, $pattern);
        return $repeated =~ s/\n.*//sr if defined $repeated;
    }
    return "";
}
