# requires: sections files programs account-files processes
# Finds the accounts, jobs and processes of a departing user on this node.
# Arguments: the Proxmox VE user, and the Linux accounts (space-separated).
my ($pve_user, $accounts) = @ARGV;
$time_limit = 10;
my %expiry = map { @$_[1, 8] } grep { @$_ > 9 } reverse -e "/etc/shadow" ? account_entries("/etc/shadow") : ();
my ($found, $uses, $running, $consoles) = ("") x 4;
my %name_of;

sub account {
    my ($name) = @_;
    my ($row, $status) = output("getent", "passwd", "--", $name);
    return if $status == 2;
    give_up("the lookup of account $name failed") if $status;
    my $uid = (split /:/, $row)[2];
    $name_of{$uid} //= $name;
    $found .= "$name\t$uid\t" . (($expiry{$name} // "directory") =~ s/^$/-1/r) . "\n";
    $uses .= "crontab\t$name\n" if -s "/var/spool/cron/crontabs/$name";
    return;
}
account($_) for split ' ', $accounts;

# Returns the account to which a process belongs, and how: see Traces.Origin.
sub origin {
    my ($pid, $status, $is_nested) = @_;
    my ($real, $effective) = $status =~ /^Uid:\t(\d+)\t(\d+)/m or return;
    return ($name_of{$effective}, "own") if $name_of{$effective} && !$is_nested;
    my $group = slurp("/proc/$pid/cgroup") // "";
    my ($slice) = map { $name_of{$_} // () } $group =~ m{:/user\.slice/user-(\d+)\.slice/};
    # A guest keeps the login of the account that started it, and a container's UIDs can be the same as the node's.
    return if $group =~ m{:/(?:qemu\.slice|lxc)};
    return if $is_nested && !$slice && $group =~ m{/(?:docker|libpod|machine\.slice|kubepods)};
    my ($name) = ($slice // (), map { $name_of{$_} // () } slurp("/proc/$pid/loginuid") // (), $is_nested ? () : $real) or return;
    return ($name, "nested") if $name_of{$effective};
    # Without pam_systemd, a session stays in the service that accepted the login.
    return ($name, $slice || $group =~ m{/(?:ssh|cron|atd|[\w-]*getty)(?:@[^/]*)?\.service$}m ? "session" : "started");
}

sub process {
    my ($pid) = @_;
    my $status = slurp("/proc/$pid/status") // return;
    return if $status =~ /^State:\tZ/m && $status =~ /^Threads:\t1$/m;
    my $is_nested = $status =~ /^NSpid:\t\d+\t/m;
    if (!$is_nested && $status =~ /^Uid:\t0\t/m && (slurp("/proc/$pid/cmdline") // "") =~ /^task (UPID:[!-~\x80-\xff]+)/) {
        my $task = $1;
        my ($type, $user) = (split /:/, $task)[5, 7];
        utf8::decode($_) for $task, $user, my $wanted = $pve_user;
        utf8::encode($task);
        $consoles .= "$task\n" if $type =~ /^(?:vnc|spice|term)(?:proxy|shell)$/ && index("$user!", "$wanted!") == 0;
    }
    my ($name, $kind) = origin($pid, $status, $is_nested) or return;
    my ($program) = $status =~ /^Name:\t(.*)/m;
    $running .= join("\t", $name, $kind, $pid, $program =~ tr/ -~/?/cr) . "\n";
    return;
}
process($_) for sort { $a <=> $b } processes("(?s:.*)");

# Notification targets name the user, and backup jobs name the user or the email address.
my ($email) = needed("/etc/pve/user.cfg") =~ /^user:\Q$pve_user\E:(?:[^:\n]*:){4}([^:\n]+)/m;
my $recipient = join "|", map { quotemeta } $pve_user, $email // ();
for my $kind (["target", "notifications.cfg"], ["job", "jobs.cfg"]) {
    for (split /\n\s*\n/, needed("/etc/pve/$kind->[1]")) {
        my ($name) = /^\s*[\w-]+: (\S+)/ or next;
        $uses .= "$kind->[0]\t$name\n" if /^\s+mailto\S*(?:\s.*)?[\s,;](?:$recipient)(?:[\s,;]|$)/m;
    }
}

section("accounts", $found);
section("uses", $uses);
section("processes", $running);
section("consoles", $consoles);
section("finished");
