# requires: sections files etc-pve
# Prints the replication jobs of this node's guests and their state (pve-guest-common, PVE/ReplicationState.pm). Error
# messages stay on the node.
mounted();
my $jobs = "";
for my $job (split /\n\n+/, needed("/etc/pve/replication.cfg") =~ s/^\s*#.*\n//mgr =~ s/^\s+//r) {
    my ($type, $id, $guest) = $job =~ /^(\w+):\s*((\d+)-\d+)\s*$/m or give_up("/etc/pve/replication.cfg has an unrecognized section");
    next unless -e "/etc/pve/local/qemu-server/$guest.conf" || -e "/etc/pve/local/lxc/$guest.conf";
    $jobs .= "$type: $id\n" . join("", map { "$_\n" } $job =~ /^([ \t]+(?:target|schedule|disable|remove_job)\b.*)/mg) . "\n";
}
section("jobs", $jobs);
if ($jobs) {
    my $state = needed("/var/lib/pve-manager/pve-replication-state.json") || "{}";
    $state =~ s/"error":"(?:[^"\\]|\\.)*+"/"error":""/g;
    # A job whose process has died is not running.
    $state =~ s{"pid":"?(\d+)"?}{'"pid":' . (-d "/proc/$1" ? $1 : 0)}ge;
    section("state", $state);
    # The minutes by which local time is ahead of UTC; schedules are in local time.
    my $now = time;
    my @local = localtime $now;
    my @utc = gmtime $now;
    my $offset = ($local[2] - $utc[2]) * 60 + $local[1] - $utc[1] + 1440 * ($local[5] <=> $utc[5] || $local[7] <=> $utc[7]);
    section("times", join " ", $now, (stat "/etc/pve/replication.cfg")[9], $offset);
}
section("finished");
