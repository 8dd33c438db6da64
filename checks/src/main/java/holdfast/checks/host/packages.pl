# requires: sections files directories programs inputs
# Lists the programs that differ from dpkg's checksums.
my @schedules = ("/etc/apt/apt.conf.d", "/var/spool/cron/crontabs", map { "/etc/cron.$_" } qw(d hourly daily weekly monthly));
my @interface = qw(/usr/share/javascript/proxmox-widget-toolkit/proxmoxlib.js /usr/share/pve-manager/js/pvemanagerlib.js);
inputs("/var/lib/dpkg/status", "/var/lib/dpkg/diversions", "/usr/bin", "/usr/sbin", @interface, "/etc/crontab", @schedules);
my $status = needed("/var/lib/dpkg/status");
give_up("a package installation is running or was interrupted; to complete it: dpkg --configure -a")
    if $status =~ /^Status: \S+ \S+ (?:half-|unpacked)/m || -e "/var/lib/dpkg/updates/0000";

# Kernels and firmware are most of a node's data.
my $large = qr/^[a-z]+-(?:(?:kernel|headers|image)-\d|firmware)/;
my @packages = map { package_name($_) } split /\n\n/, $status;
give_up("dpkg lists no installed package") if !@packages;
setpriority(0, 0, 10);
my ($report, $failed) = output("dpkg", "--verify", "--verify-format=rpm", @packages);
give_up("dpkg --verify: " . ($report =~ /^dpkg: (.*)/m ? $1 : "exit status $failed")) if $failed;

my (@changed, @other);
for (split /\n/, $report) {
    my ($result, $kind, $file) = m{^(\S+) +(c )?(/.*)} or do { push @other, $_ if !/^dpkg: warning/; next };
    next if $kind || $file =~ m{^/usr/(?:share)/(?:doc|man|info|locale)/};
    next if $file !~ m{/(?:s?bin|libexec)/} && $file !~ /\.(?:so[.\d]*|pm|pl|py|sh|js)(?: \(.*\))?$/ && !(-f $file && -x _);
    push @changed, ($result eq "missing" ? "missing" : $result =~ /^.M|^..5/ ? "changed" : "unreadable") . " $file\n";
}
# The web interface is often patched again after each update.
my @files = grep { !/[.]js$/ && -f } map { /^changed (.*)/ } @changed;
section("digests", (output("sha256sum", splice @files, 0, 200))[0]) if @files;
my @scripts = map { m{^changed .*/([^/\n]+\.js)$} } @changed;
section("patchers", join "\n", patchers(splice @scripts, 0, 20)) if @scripts;
section("packages", scalar @packages);
section("count", scalar @changed);
section("programs", join "", splice(@changed, 0, 200), map { "$_\n" } splice @other, 0, 5);
section("finished");

# Returns the name of an installed package whose files are verified.
sub package_name {
    my ($paragraph) = @_;
    my %field = $paragraph =~ /^(Package|Status|Architecture): (.*)/mg;
    return if ($field{Status} // "") !~ / (?:installed|triggers-\w+)$/ || $field{Package} =~ $large;
    return join ":", $field{Package}, $field{Architecture} // ();
}

# Returns the apt hooks, cron jobs and services that name one of these files, each with the script that does so for it.
sub patchers {
    my @names = @_;
    my $wanted = join "|", map { quotemeta } @names;
    my @jobs = ("/etc/apt/apt.conf", "/etc/crontab", "/etc/rc.local", grep { /\.service\z/ && !-l } files_in("/etc/systemd/system"));
    # apt and cron ignore backup copies.
    push @jobs, grep { m{/(?:[\w-]+|[\w.-]+\.conf)\z}a } map { files_in($_) } @schedules;
    my @rows;
    for my $job (@jobs) {
        my $text = commands_in($job);
        my ($script) = grep { !/\.js\z/ && commands_in($_) =~ /$wanted/ } $text =~ m{(/[\w./-]+)}ag;
        next if !defined $script && $text !~ /$wanted/;
        push @rows, map { join "\t", $_, $script // () } triggers_of($job), $job;
    }
    return @rows;
}

# Returns the path units and timers that start a service, even if it is disabled.
sub triggers_of {
    my ($job) = @_;
    my ($name) = $job =~ m{([^/]+)\.service\z} or return;
    my @triggers = grep { /\.(?:path|timer)\z/ && !-l } files_in("/etc/systemd/system");
    return grep { commands_in($_) =~ /^\s*Unit\s*=\s*(\S+)/m ? $1 eq "$name.service" : m{/\Q$name\E\.\w+\z} } @triggers;
}

sub files_in {
    my ($path) = @_;
    return map { "$path/$_" } grep { !/\s/ } entries($path);
}

# Returns the text of a small file without its comments. A network file system or /etc/pve could hang.
sub commands_in {
    my ($file) = @_;
    return "" if $file =~ m{^/(?:mnt|proc|sys|dev|etc/pve)/} || !-f $file || -s _ > 100_000 || !-T _;
    return (slurp($file) // "") =~ s{^\s*(?:#|//).*}{}mgr;
}
