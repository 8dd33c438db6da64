# requires: sections files directories programs
# Reads the record of the last configuration backup, checks that its file still exists, lists the backups that other users
# can read, and looks for other backup jobs. The argument is exposed-backups.sh.
my ($list_exposed) = @ARGV;
my $state = "/var/lib/holdfast-backup";
my $last = needed("$state/last");
section("last", $last);
# The backup script writes this file when it starts, in case it is killed. While its service runs, the file does not
# indicate a failure.
my $running = -d "/run/holdfast-backup";
section("trouble", $running ? "" : needed("$state/trouble"));
my ($to, $file) = $last =~ m{^to (/.*)\nfile (.*)$}m;
if (defined $to) {
    # Access to a hung storage blocks indefinitely.
    $time_limit = 5;
    section("file", output(sub { print -e "$to/$file" ? -s _ : -d $to ? "gone" : "away" }));
}

# Another machine is queried only while it has an unencrypted backup of this node.
my @destinations = (needed("$state/destinations") =~ m{^(/.*)$}mg, $last =~ m{^to (/.*)$}m);
push @destinations, $last =~ m{^to ([^/].*)$}m if needed("$state/copies") =~ /\.gz$/m;
my @ssh = ("ssh", map { ("-o", $_) } qw(BatchMode=yes ConnectTimeout=5 ControlPath=none UpdateHostKeys=no LogLevel=ERROR));
my (%seen, %exposed, @unexamined);
for my $destination (grep { !$seen{$_}++ } @destinations) {
    my ($host, $place) = $destination =~ m{^(?:([^:/]+):)?(/[\w./@+-]+)$} or give_up("$state names an invalid destination");
    $time_limit = 8;
    # The login shell of a NAS can be zsh or csh, so sh reads the script from its input.
    my @command = ("sh", "-c", 'printf "%s\n" "$0" | "$@"', "set -- '$place'\n$list_exposed", $host ? (@ssh, "--", $host) : (), "sh");
    my ($text, $status) = output(@command);
    # sshd drops connections when many nodes log in at once (MaxStartups).
    if ($status == 255 && $text =~ /Connection (?:closed|reset)/) { sleep 1 + rand 3; ($text, $status) = output(@command) }
    $exposed{"$destination\t$_"} = 1 for $text =~ /^exposed ([\w.-]+)$/mg;
    next if !$status && $text =~ /^examined$/m;
    push @unexamined, "$destination\t" . ($status == 124 ? "timed out" : ($text =~ /(\S.*)\s*\z/)[0] // "exit status $status");
}
section("exposed", join "\n", grep { defined } (sort keys %exposed)[0 .. 999]) if %exposed;
section("unexamined", join "\n", @unexamined) if @unexamined;

my $recorded = needed("$state/copies") =~ tr/\n//;
section("recorded", $recorded) if $recorded;

section("timer", -e "/etc/systemd/system/timers.target.wants/holdfast-backup.timer" ? "on" : "off");
my $script = "/etc/holdfast/backup.sh";
section("untested", $last && -e $script && (stat _)[9] > (stat "$state/last")[9] ? "yes" : "no");

# Without a holdfast backup, look for other jobs: cron entries, services that timers start, and the scripts that they
# call.
my $copying = "proxmox-backup-client|borg(?:matic)?|restic|kopia|duplicity|rsnapshot|rsync|rclone|scp|tar|cp|sqlite3";
sub commands { my $text = slurp($_[0]) // ""; $text =~ s/^\s*[#;].*//mg; return $text }
my @jobs = ("/etc/crontab", map { paths_in($_) } "/var/spool/cron/crontabs", map { "/etc/cron.$_" } qw(d hourly daily weekly monthly));
push @jobs, map { m{([^/]+)\.timer$} && $1 ne "holdfast-backup" ? "/etc/systemd/system/$1.service" : () } paths_in("/etc/systemd/system/timers.target.wants");
# Returns a job's text without the paths that cannot be the source of a configuration backup: destinations, certificates
# and service names.
sub sources {
    my $text = $_[0] =~ s/\\\n/ /gr;
    $text =~ s/\d?>[>&]?[ \t]*[^\s;&|]+//g;
    $text =~ s/\b(?:systemctl|service)\s[^\n;&|]*//g;
    $text =~ s{/etc/pve/\S*\.(?:pem|key|crt)\b}{certificate}g;
    return join "\n", map { /(?<![\w.-])(?:cp|scp|rsync|install|mv)\s/ && !/\s(?:-[a-zA-Z]*t|--target-directory)\b/ ? s/\s(?:"[^"]*"|[^\s"]+)\s*$//r : $_ }
        map { /\brsync\s/ ? s/\s-[a-zA-Z]+(?=\s)//gr : $_ } split /[\n;&|]+/, $text;
}
my $others = "";
for my $job ($last ? () : grep { -f && -s _ <= 65536 } @jobs) {
    my $text = commands($job);
    $text .= commands($_) for grep { -f && -s _ <= 65536 && !-B _ } $text =~ m{(?<![\w.])(?!/etc/pve)/(?:etc|home|opt|root|srv|usr/local)/[\w./+-]+}g;
    my ($program) = $text =~ m{(?<![\w.-])($copying)(?![\w.-])} or next;
    my ($client) = $text =~ m{(?<![\w.-])(proxmox-backup-client|borg(?:matic)?|restic|kopia|duplicity|rsnapshot)(?![\w.-])};
    # /etc/pve is a separate file system, which most backup programs skip unless it is named explicitly.
    my $named = sources($text) =~ m{/etc/pve|pve-cluster|config\.db};
    my @archives = $text =~ m{\.pxar:(\S+)}g;
    my $without = !$named && @archives && !grep { !m{^["']?/etc/?["']?$} } @archives;
    $others .= join("\t", $job, $client // $program, $without ? "without" : "perhaps") . "\n" if $named || $client;
}
section("others", $others);
section("finished");
