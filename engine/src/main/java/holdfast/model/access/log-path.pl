# requires: sections files directories programs systemd-settings
# Reads whether logins and API requests are recorded, and where. No log line leaves the node.

# Returns journald's settings, and the file of each.
sub settings {
    my %setting = map { $_->[0] => [$_->[5] =~ s/\s//gr, $_->[2] =~ s/\s/?/gr] }
        grep { defined $_->[0] } systemd_settings("/etc/systemd/journald.conf", "Journal");
    # Up to release 12, Debian builds journald with another default.
    $setting{ForwardToSyslog} = [needed("/etc/debian_version") =~ /^1[012]\b/ ? "yes" : "no", "default"]
        if ($setting{ForwardToSyslog}[0] // "") eq "";
    return %setting;
}

# Returns the mount point and kind of the file system with this path, if it is in memory.
my @mounts = map { [/^\S+ \S+ (\d+:\d+) \S+ (\S+) .*? - (\S+) (\S*) (.*)/] } split /\n/, needed("/proc/self/mountinfo");
sub memory {
    my ($path) = @_;
    my $device = (stat $path)[0] // return;
    my $number = (($device >> 8) & 0xfff) . ":" . (($device & 0xff) | (($device >> 12) & 0xfff00));
    my ($mount) = grep { ($_->[0] // "") eq $number } @mounts or return;
    my (undef, $point, $type, $source, $options) = @{$mount};
    return "$point log2ram" if $source eq "log2ram";
    return "$point $1" if "$type $source" =~ m{(^tmpfs|^ramfs|(?<=/)z?ram(?=\d+$))};
    my ($upper) = $options =~ /\bupperdir=([^,]+)/;
    return $upper && ((stat $upper)[0] // $device) != $device ? memory($upper) : ();
}

# The SSH login of this scan is a test line that costs nothing: it passes sshd's log level, the unit's filters and the
# running journald. The entry of an old connection may have been deleted.
sub own_login {
    my ($pid, $started, @sshd) = ($$);
    while (my ($name, $rest) = (slurp("/proc/$pid/stat") // "") =~ /^\d+ [(](.*)[)] (.*)/s) {
        my @field = split " ", $rest;
        if ($name =~ /^sshd(?:-session)?$/ && (slurp("/proc/$pid/cmdline") // "") !~ /\[listener\]/) {
            push @sshd, "_PID=$pid";
            $started //= $field[19] / 100;
        }
        $pid = $field[1];
    }
    return "untested" if !@sshd || (split " ", needed("/proc/uptime"))[0] - $started > 600;
    for my $pause (0, 1, 2) {
        sleep $pause * ($ENV{HOLDFAST_TIME_FACTOR} // 1);
        my ($text, $status) = output("journalctl", "-q", "--no-pager", "-o", "cat", "-r", "-n", "1000", "PRIORITY=6", @sshd);
        return "recorded" if $text =~ /^Accepted /m;
        give_up("journalctl ended with status $status") if $status;
    }
    return "missing";
}

my %setting = settings();
my @lines = map { "$_ @{$setting{$_}}" } grep { $setting{$_} && $setting{$_}[0] ne "" }
    qw(Storage MaxLevelStore MaxLevelSyslog ForwardToSyslog MaxRetentionSec SystemMaxUse SystemKeepFree SystemMaxFiles);
my $access = "/var/log/pveproxy/access.log";
push @lines, (map { "journal-memory $_" } memory("/var/log/journal")),
    map { "access-memory $_" } memory(-f $access ? $access : "/var/log/pveproxy");
section("state", join "\n", @lines);

my ($proxy) = -e $access ? () : needed("/run/pveproxy/pveproxy.pid") =~ /^(\d+)/;
my $deleted = $proxy && grep { (readlink("/proc/$proxy/fd/$_") // "") eq "$access (deleted)" } names_in("/proc/$proxy/fd");
# pveproxy opens the log as www-data. The flags are O_WRONLY and O_APPEND, so the file is neither created nor changed.
sub is_writable {
    my ($uid, $gid) = needed("/etc/passwd") =~ /^www-data:[^:]*:(\d+):(\d+):/m or return 1;
    local $) = "$gid $gid";
    local $> = $uid;
    return sysopen my $log, $access, 1 | 1024;
}
section("access-log", $deleted || (-e $access && !-f $access) ? "discarded" : -f $access && !is_writable() ? "unwritable" : "kept");
section("login", own_login());
section("finished");
