# requires: sections files directories programs processes units ./former-servers ./diagnosis
# Reads the state of the time daemons. Only running daemons are queried, because the tools of the others would fail to
# connect.
installed("systemctl") or give_up("systemctl is not installed: the time daemons cannot be listed", 127);
# Data for the fix. "chronyd -p" prints the merged configuration and exits (chronyd(8)).
$time_limit = 4;
my @configuration = installed("chronyd") ? output("chronyd", "-p") : ();
if (@configuration) {
    section("chronyd");
    section("chrony-config", @configuration);
} else {
    section("chronyd", "", 127);
    command_section("packages", "dpkg-query", "-W", "-f", '${Package} ${db:Status-Status}\n', qw(chrony systemd-timesyncd ntpsec ntp openntpd));
}
my $wanted = "";
for my $target (qw(multi-user sysinit)) {
    $wanted .= join "", map { "$_\n" } grep { /\.service$/ } entries("/etc/systemd/system/$target.target.wants");
}
section("wanted", $wanted);
my ($units, $failed) = show_units("Id,LoadState,ActiveState,UnitFileState", map { "$_.service" } qw(chrony systemd-timesyncd ntpsec ntp openntpd));
give_up($failed == 124 ? "systemctl show timed out" : $units) if $failed;
section("units", $units);
my %runs = map { ($_->{Id} // "") =~ s/\.service$//r => 1 } grep { ($_->{ActiveState} // "") eq "active" } unit_properties($units);
my %installed = map { ($_->{Id} // "") =~ s/\.service$//r => 1 } grep { ($_->{LoadState} // "") ne "not-found" } unit_properties($units);
my $former = eval { join "", map { former_servers($_) } sort keys %installed };
section("former-servers", $former // $@, defined $former ? 0 : 1) if $former // 1;
# Many guides name /etc/ntp.conf, which only the former package ntp reads.
my @unread = $installed{ntp} || !-f "/etc/ntp.conf" ? () : map { s/\t.*//r } eval { own_servers(ntpd_servers("/etc/ntp.conf", 0)) };
section("unread-servers", join "\n", @unread) if @unread;
section("now", time);
if ($runs{chrony}) {
    my @tracking = output("chronyc", "-c", "-n", "tracking");
    my @sources = output("chronyc", "-c", "-n", "sources");
    section("chrony-tracking", @tracking);
    section("chrony-sources", @sources);
    # Only a chrony without a current source is queried for the reason.
    my ($updated) = $tracking[0] =~ /^(?:[^,]*,){3}(\d+)/;
    if (defined $updated && ($sources[0] !~ /^.,\*,/m || time - $updated > 3600)) {
        command_section("chrony-activity", "chronyc", "-c", "activity");
        command_section("chrony-selection", "chronyc", "-c", "-n", "selectdata", "-a");
        my @lines = chrony_source_lines($configuration[0] // "");
        section("chrony-source-lines", join "\n", map { join "\t", @$_ } @lines);
        name_lookup($lines[0][2]) if @lines && $sources[0] !~ /\S/;
    }
    # The reference ID of the only source that responds shows whether that server has a source itself.
    my @responding = $sources[0] =~ /^(.,.,[^,]+),[^,]*,[^,]*,[1-7]/mg;
    if (@responding == 1 && $responding[0] =~ /^\^,\*,(.+)/) {
        my ($data) = output("chronyc", "-c", "-n", "ntpdata", "$1");
        section("chrony-server-reference", $1) if $data =~ /^(?:[^,]*,){15}([0-9A-F]{8}),/;
    }
}
outgoing_rules();
if ($runs{"systemd-timesyncd"}) {
    command_section("timedatectl", "timedatectl", "show", "-p", "NTPSynchronized");
    command_section("timesyncd", "timedatectl", "show-timesync");
    # Touched at each synchronization (systemd-timesyncd.service(8)); absent before the first.
    my @last = stat "/run/systemd/timesync/synchronized";
    section("timesyncd-last", $last[9]) if @last;
}
if ($runs{ntpsec} || $runs{ntp}) {
    command_section("ntp-rv", "ntpq", "-c", "rv");
    command_section("ntp-peers", "ntpq", "-pn");
}
command_section("openntpd", "ntpctl", "-s", "status") if $runs{openntpd};

# Daemons in containers are also visible, with a second PID in their own namespace. With -x or -Q, a daemon does not
# adjust the clock. Other probes run "chronyd -Q" and "chronyd -p" at the same time as this script. A process that is
# ending has no command line.
my $strays = "";
for my $pid (processes("chronyd|ntpd|systemd-timesyn")) {
    next unless (slurp("/proc/$pid/status") // "") =~ /^NSpid:\s+\d+$/m;
    next if (slurp("/proc/$pid/cgroup") // "") =~ m{/(?:chrony|systemd-timesyncd|ntpsec|ntp|openntpd)\.service};
    my $command = slurp("/proc/$pid/cmdline") // "";
    next if $command eq "" || $command =~ /\0-[a-zA-Z]*[xQ]|\A[^\0]*chronyd\0-p\0/;
    my $name = slurp("/proc/$pid/comm") // next;
    chomp $name;
    $strays .= "$name (process $pid)\n";
}
section("strays", $strays);
