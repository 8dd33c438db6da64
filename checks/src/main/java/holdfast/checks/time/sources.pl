# requires: sections files programs units
# Lists the names and addresses of the running time daemon's sources, and the addresses of the servers in the arguments.
$time_limit = 7;
sub queried {
    my @command = @_;
    my ($text, $failed) = output(@command);
    give_up("the time sources could not be listed: $command[0]: $text") if $failed;
    return $text;
}

# A daemon reports the sources that it has loaded, including those of a pool or from DHCP. chrony and ntpsec also show
# whether a source has ever supplied the time, which a later outage does not change.
my (%has_responded, %was_silent);
sub noted {
    my ($name, $is_silent) = @_;
    ($is_silent ? \%was_silent : \%has_responded)->{ lc($name =~ s/[.]$//r) } = 1;
    return $name;
}
# The age of the last sample has its maximum if there is none.
sub chrony_sources {
    my @rows = map { queried("chronyc", "-c", $_, "sources", "-a") =~ /^[\^=],.,([^,]+.*)/mg } "-n", "-N";
    return map { noted($_->[0], ($_->[4] // "") eq "4294967295") } map { [split /,/] } @rows;
}
sub ntpsec_sources {
    my @rows = map { queried("ntpq", "-w", $_, "-p") =~ /^[ *#o+x.-]([\w:][\w.:-]*\s+.*)/mg } "-n", "-S";
    return map { noted((split)[0], scalar(/\s[.](?:INIT|DNS)[.]\s+16\s+u\s+-\s/)) } @rows;
}
sub openntpd_sources { return map { split " " } queried("ntpctl", "-s", "peers") =~ /^(\S.*)/mg }
# A fallback server counts only while it is in use.
sub timesyncd_sources {
    return map { split " " } queried("timedatectl", "show-timesync") =~ /^(?!Fallback)(?:\w+NTPServers|Server\w+)=(.*)/mg;
}

my %reader = (chrony => \&chrony_sources, ntpsec => \&ntpsec_sources, openntpd => \&openntpd_sources, "systemd-timesyncd" => \&timesyncd_sources);
my ($units, $failed) = show_units("Id,ActiveState,ActiveEnterTimestampMonotonic", map { "$_.service" } sort keys %reader);
give_up("systemctl show failed: $units") if $failed;
my @active = grep { ($_->{ActiveState} // "") eq "active" } unit_properties($units);
my @running = map { ($_->{Id} // "") =~ s/[.]service$//r } @active;
my %sources = map { (lc s/[.]$//r, 1) } map { $reader{$_} ? $reader{$_}->() : () } @running;
section("sources", join "\n", sort grep { /^[\w.:-]+\z/ } keys %sources);

my %working = map { ($_ => 1) } grep { $has_responded{$_} || !$was_silent{$_} } keys %sources;

# A daemon gets 15 minutes after its start for the first response.
my ($uptime) = (slurp("/proc/uptime") // "") =~ /^(\d+)/;
my $is_settled = grep { ($uptime // 0) - ($_->{ActiveEnterTimestampMonotonic} // 9**99) / 1e6 > 900 } @active;
my @silent = sort grep { !$working{$_} && /^[\w.:-]+\z/ } keys %sources;
section("silent", join "\n", @silent) if $is_settled && @silent;

# DNS is only queried if no name matches.
my $is_named = grep { $working{ lc s/[.]$//r } } @ARGV;
my @rows;
for my $server ($is_named ? () : @ARGV) {
    my ($text, $status) = output("getent", "ahosts", "--", $server);
    push @rows, $status == 124 ? "$server\ttimeout" : map { "$server\t$_" } $text =~ /^([0-9a-f.:]+)\s+DGRAM/mg;
    last if $status == 124;
}
section("addresses", join "\n", @rows);

# If chrony has not got the time from any of the servers, they are queried as the fix does. -Q does not set the clock.
my @addresses = grep { $_ ne "timeout" } map { (split /\t/)[1] } @rows;
if (!$is_named && !(grep { $working{$_} } @addresses) && !(grep { /\ttimeout\z/ } @rows) && grep { $_ eq "chrony" } @running) {
    my @settings = (output("chronyd", "-p"))[0] =~ /^((?:maxdistance|bindacq[a-z]*) .*)/mgi;
    local $time_limit = 16;
    my ($text) = output("chronyd", "-Q", "-t", 14, "maxsamples 1", @settings, map { "server $_ iburst" } @addresses ? @addresses : grep { /^[\w.:-]+\z/ } @ARGV);
    if ($text =~ /clock wrong by (-?\d+(?:[.]\d+)?)/) { section("trial", abs($1) > 0.5 ? "disagreement" : "agreement") }
    elsif ($text =~ /Timeout reached|No suitable source/) { section("trial", @addresses ? "no-response" : "unresolved") }
}
section("finished");
