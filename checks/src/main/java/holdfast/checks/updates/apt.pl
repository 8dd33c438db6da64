# requires: sections files directories programs apt-query inputs ./apt-hooks
# Reads apt's repositories, their keys and priorities, when each last responded, and the pending updates. Changes none of
# apt's state.
my $lists = "/var/lib/apt/lists";

# Tests the lock without taking it: 5 is F_GETLK, 1 is F_WRLCK and 2 is F_UNLCK.
sub is_updating {
    open(my $lock, "<", "$lists/lock") or return 0;
    my $query = pack "s x30", 1;
    my $known = fcntl($lock, 5, $query);
    close($lock);
    return $known && unpack("s", $query) != 2;
}

# An error can quote a line with credentials. Of a URL, only the host and a known path are kept.
sub without_secrets {
    my ($error) = @_;
    $error =~ s{[\w+]+://[^\s']*\@[^\s']*}{(a URL with credentials)}g;
    $error =~ s{([\w+]+://[\w.-]+)([^\s']*)}{my ($host, $path) = ($1, $2); $host . ($path =~ m{^(?:/debian[\w-]*(?:/pve|/pbs|/ceph-[a-z]+)?)?/?\z} ? $path : "/...")}ge;
    $error =~ s{'(?![a-z-]{1,12}')[^']*'(?= is not known)}{'...'};
    return substr $error, 0, 300;
}

# The files that have an enabled entry for this repository.
sub files_of_repository {
    my ($uri, $suite) = @_;
    my $place = $uri =~ s{^[\w+]+://(?:.*\@)?}{}r =~ s{/+\z}{}r;
    my @files;
    for my $file ("/etc/apt/sources.list", grep { /\.(?:list|sources)\z/ } paths_in("/etc/apt/sources.list.d")) {
        my $text = (slurp($file) // "") =~ tr/\r//dr =~ s/^\s*?#.*\n?//mgr;
        my @entries = $file =~ /\.sources\z/ ? split(/\n\n+/, $text) : split(/\n/, $text);
        push @files, $file if grep { m{\Q$place\E/*\s} && /\s\Q$suite\E(?:\s|\z)/ && !/^Enabled:\s*(?:no|false)/mi } @entries;
    }
    return @files;
}

# Returns the output of an apt program. If apt rejects its configuration, this prints apt's first error and the files
# concerned, and ends the script.
sub apt {
    my ($program, @arguments) = @_;
    my ($text, $status) = apt_query($program, @arguments);
    return $text if !$status;
    my ($error) = $text =~ /^E: (.*)/m or give_up("$program failed with exit status $status; see the output of: apt-cache policy");
    my @source = $error =~ /regarding source (\S+) (\S+?):?(?:\s|\z)/;
    my @files = @source ? files_of_repository(@source) : $error =~ m{\s(/etc/apt/[\w./+-]*\w)};
    give_up("$program failed: " . without_secrets($error)) if !@files && $text !~ /^E: The list of sources could not be read/m;
    section("rejected", join "\n", $error =~ /^Conflicting values/ ? "conflict" : "invalid", without_secrets($error), @files);
    return give_up("apt rejects its configuration: see updates.possible");
}

sub word { my ($text) = @_; return ($text // "") =~ /^([\w.+-]{1,80})$/ ? $1 : "-" }

for (1 .. 20) { last if !is_updating(); sleep 1 }
give_up("apt is updating its package lists; scan again when it has finished") if is_updating();

my @tasks = (slurp("/var/log/pve/tasks/index") // "") =~ /^(UPID:\S+:aptupdate:.*)/mg;
my $task = $tasks[-1] // "";
my $stale = grep { /Release$/ && time - ((lstat)[10] // 0) > 3 * 86_400 } paths_in($lists);
my @settings = ("/etc/apt/apt.conf", paths_in("/etc/apt/apt.conf.d"));
inputs(hook_inputs(@settings), \$task, \$stale, $lists, "$lists/partial", "/var/lib/dpkg/status", "/etc/apt/sources.list", "/etc/apt/preferences", "/etc/apt/apt.conf",
    "/etc/apt/trusted.gpg", "/etc/apt/auth.conf", (map { paths_in("/etc/apt/$_.d") } qw(sources.list preferences apt.conf trusted.gpg auth.conf)),
    map { paths_in($_) } "/etc/apt/keyrings", "/usr/share/keyrings");

my $now = time;
my (%relevant, %files_of_list);
my $newest = 0;

# Returns the options of a source, which apt names as FILE:LINE or FILE:STANZA.
sub options {
    my ($entry) = @_;
    my ($file, $number) = $entry =~ /(.*):(\d+)$/ or return;
    my $text = needed($file) =~ tr/\r//dr;
    if ($file !~ /[.]sources$/) {
        my ($options) = ((split /\n/, $text)[$number - 1] // "") =~ /^\s*deb\s+\[([^\]]*)/;
        return ($options // "") =~ /([\w-]+)=(\S+)/g;
    }
    my %field = ((grep { /\S/ } split /\n\n+/, $text =~ s/^#.*\n?//mgr)[$number - 1] // "") =~ /^([\w-]+):\s*(.*(?:\n[ \t].*)*)/mg;
    return map { (lc, $field{$_} =~ s/\s+$//r) } keys %field;
}

# Whether apt would accept a stored Release file today. apt's own method verifies it, with the keys of the source.
my (%verified, $configuration);
sub is_trusted {
    my ($entry, $release) = @_;
    my %option = options($entry);
    my $signature = $release =~ /InRelease$/ ? $release : "$release.gpg";
    return 1 if !-e $signature || ($option{trusted} // "") =~ /^(?:yes|true|on|1)$/i;
    my $keys = $option{"signed-by"} // "";
    $keys = $keys =~ /BEGIN PGP/ ? $keys =~ s/^[ \t]+[.]?//mgr . "\n" : join ",", split /[\s,]+/, $keys;
    my $method = -x "/usr/lib/apt/methods/sqv" && installed("sqv") ? "sqv" : "gpgv";
    $configuration //= apt("apt-config", "dump", "--no-empty", "--format", "Config-Item: %F=%V%n", qw(Dir APT::Key APT::Sandbox));
    my ($uri, $signers) = map { s/([%\n])/sprintf "%%%02x", ord $1/ger } $signature, $keys;
    my $request = "601 Configuration\n$configuration\n600 URI Acquire\nURI: $method:$uri\nFilename: $release\n"
        . ($keys eq "" ? "" : "Signed-By: $signers\n");
    $verified{$request} //= (output("sh", "-c", 'printf "%s\n" "$1" | "$0"', "/usr/lib/apt/methods/$method", $request))[0];
    my ($status) = $verified{$request} =~ /^(201|400) URI /m or give_up("apt's method $method did not verify a signature");
    return $status == 201;
}

# Returns the row of one index target, its stored list, its description and whether it is trusted. Repository.java describes the row.
sub source {
    my ($target) = @_;
    my ($entry, $site, $suite, $component, $key, $index, $description) = split /\t/, $target;
    return if !defined $description;
    my $depth = $key =~ tr{/}{};
    my $prefix = $index =~ s/(?:_[^_]*){$depth}$//r =~ s/[^_]*$//r;
    my ($stored) = grep { -e } map { "$index$_" } "", qw(.lz4 .gz .xz .zst);
    my ($release) = grep { -e } "${prefix}InRelease", "${prefix}Release";
    # The modification time is the server's. apt sets the mode of InRelease whenever it verifies the file, also after
    # the response "not modified", and that updates its change time.
    my $fetched = (lstat($release // $stored // $index))[10];
    $newest = $fetched if ($fetched // 0) > $newest;
    my $age = defined $fetched ? ($now - $fetched) . (-e "${prefix}InRelease" ? "" : "-unchanged") : "never";
    my %field = ($release ? needed($release) : "") =~ /^(Origin|Label|Codename): *(\S+)/mg;
    # Only the host and these known paths are printed: other parts of a URL can contain a token.
    my ($host) = $site =~ m{^[\w+]+://([\w.-]+)(?::\d+)?(?:/|$)};
    my ($path) = $site =~ m{/debian/(pve|ceph-[a-z]+)/?$};
    my $security = ($field{Label} // "") eq "Debian-Security" || $suite =~ /^[a-z]+-security$/;
    $relevant{$description} = 1 if $security || ($field{Origin} // "") eq "Proxmox" || $path;
    $files_of_list{$description} = [$stored, $release] if $stored;
    my @words = map { word($_) } $host, $path, $suite, $component, @field{qw(Origin Codename)};
    return (join(" ", $entry =~ s/:\d+$//r =~ tr/ /?/r, @words, $security ? "security" : "other", $age), $stored, $description,
        !$release || is_trusted($entry, $release));
}

# Returns when the last update started, and whether it was a task in which apt failed.
sub last_update {
    # An update starts by setting the mode of auxfiles, and ends by changing partial. An installation also does the
    # first, together with the directory for archives. The start is then estimated from the newest list.
    my ($started, $ended) = ((stat "$lists/auxfiles")[10] // 0, (stat "$lists/partial")[9] // 0);
    my $installation = (stat "/var/cache/apt/archives/partial")[10] // 0;
    $started = $newest - 900 if !$started || $started > $ended || ($started == $ended && $installation >= $started);
    my ($start, $end, $result) = $task =~ /:([0-9A-F]{8}):aptupdate:\S* ([0-9A-F]{8}) (.*)/ or return $started;
    return (hex $start > $started ? hex $start : $started, hex $end >= $ended && $result =~ /apt-get update/ ? 1 : 0);
}

# A version table is sorted from newest to oldest. Below each version are its sources, with their priorities.
my @packages = split /^(?=\S+:$)/m, apt("apt-cache", "policy", "?installed");
my %priority = reverse apt("apt-cache", "policy") =~ /^ {0,3}(-?\d+) (.+)/mg;

# The repositories that are the preferred source of an installed version.
sub used {
    my %used;
    for (@packages) {
        my ($rows) = /^ \*\*\* .*\n((?: {6,}.*\n)+)/m or next;
        my %source = reverse $rows =~ /(-?\d+) ([^\/].*)/g;
        my ($best) = sort { $b <=> $a } values %source;
        $used{$_} = 1 for grep { $source{$_} == $best } keys %source;
    }
    return %used;
}

sub sources {
    my %used = used();
    my %sources;
    my $format = join "\t", map { "\$($_)" } qw(SOURCESENTRY SITE RELEASE COMPONENT METAKEY FILENAME DESCRIPTION);
    for (split /\n/, apt("apt-get", "indextargets", "--no-release-info", "--format", $format, "Created-By: Packages")) {
        my ($row, $stored, $description, $trusted) = source($_) or next;
        my $state = $sources{$row} //= ["empty", "", "", ""];
        $state->[0] = "indexed" if $stored;
        $state->[1] ||= " $priority{$description}" if defined $priority{$description};
        $state->[2] = " used" if $used{$description};
        $state->[3] = " untrusted" if !$trusted;
    }
    return join "", map { ("$_ ", @{$sources{$_}}, "\n") } sort keys %sources;
}
section("sources", sources());
my ($since, $task_failed) = last_update();
section("started", $now - $since);
section("task", $task_failed ? "failed" : "ok");
my @hooks = broken_hooks(apt("apt-config", "dump"), @settings);
section("hooks", join "\n", @hooks) if @hooks;
section("unconfigured", scalar(() = needed("/var/lib/dpkg/status") =~ /^Status: \S+ \S+ (?:half-|unpacked|triggers-)/mg));

# Converts a time to seconds, of which only differences are meaningful.
sub seconds {
    my ($year, $month, $day, @time) = @_;
    ($year, $month) = ($year - 1, $month + 12) if $month < 3;
    my $days = 365 * $year + int($year / 4) - int($year / 100) + int($year / 400) + int((153 * $month + 3) / 5) + $day;
    return (($days * 24 + $time[0]) * 60 + $time[1]) * 60 + $time[2];
}

# The seconds since apt last completed an upgrade of all packages, if its log of this month or the last one shows that.
sub since_upgrade {
    my $log = "/var/log/apt/history.log";
    my $history = (-f "$log.1.gz" ? (output("gzip", "-dc", "$log.1.gz"))[0] : "") . "\n\n" . (slurp($log) // "");
    my ($latest) = reverse grep { /^Commandline: .* (?:dist-|full-)?upgrade(?: |$)/m && /^End-Date:/m && !/^Error:/m } split /\n\n/, $history;
    my @start = ($latest // "") =~ /^Start-Date: (\d{4})-(\d\d)-(\d\d) +(\d\d):(\d\d):(\d\d)/m or return;
    my @local = localtime $now;
    return seconds($local[5] + 1900, $local[4] + 1, @local[3, 2, 1, 0]) - seconds(@start);
}

# A time at which a list already had its present content: the server's time of the list, or the date of its Release file.
my %month = do { my $number = 0; map { ($_ => ++$number) } qw(Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec) };
my %list_dates;
sub list_dates {
    my ($description) = @_;
    my ($stored, $release) = @{ $files_of_list{$description} // return };
    my ($date) = ($release ? needed($release) : "") =~ /^Date: \w+, +(.*) (?:UTC|GMT|[+]0000)/m;
    my ($day, $name, $year, @time) = ($date // "") =~ /^(\d+) (\w+) (\d{4}) +(\d+):(\d+):(\d+)$/;
    return (stat $stored)[9], $month{ $name // "" } ? seconds($year, $month{$name}, $day, @time) - seconds(1970, 1, 1, 0, 0, 0) : ();
}

# The earliest time at which the node's files show a pending version as published. Debian's point releases repeat the
# security updates in a list that rarely changes, and a downloaded package has the server's time.
my %downloaded = map { m{([^/_]+_[^/_]+)_\w+[.]deb\z} ? ($1 =~ s/%3a/:/r => $_) : () } paths_in("/var/cache/apt/archives");
sub published {
    my ($name, $table) = @_;
    my (@times, $has_update);
    for my $entry (reverse split /^ {5}(?=\S)/m, $table) {
        my @offered = $entry =~ /^ {6,}-?\d+ (.+)/mg;
        # A higher version includes the update.
        $has_update ||= grep { $relevant{$_} } @offered;
        next if !$has_update;
        my $package = $downloaded{ ($name =~ s/:.*//r) . "_" . (split " ", $entry)[0] };
        push @times, (map { @{ $list_dates{$_} //= [list_dates($_)] } } @offered), $package ? (stat $package)[9] : ();
    }
    # Some servers give all files the time zero.
    my ($earliest) = sort { $a <=> $b } grep { ($_ // 0) > 1e9 } @times;
    return $earliest // ();
}

# The versions from the candidate down to the installed one are pending. A pin of the package withholds those above.
my (@pending, @published, @withheld);
for (@packages) {
    my ($name, $installed, $candidate) = /^(\S+):\n +Installed: (\S+)\n +Candidate: (\S+)/ or next;
    my ($newer) = /(.*?)^ \*\*\* /ms or next;
    my ($above, $below) = split /^ {5}\Q$candidate\E /m, $newer;
    if (grep { $relevant{$_} } ($below // "") =~ /^ {6,}-?\d+ (.+)/mg) {
        push @pending, "$name $installed\t$candidate\n";
        push @published, map { "$name\t$_\n" } published($name, "$candidate $below");
    }
    push @withheld, $name if grep { $relevant{$_} && ($priority{$_} // 0) >= 500 } $above =~ /^ {6,}-?\d+ (.+)/mg;
}
section("no-keyring") if !-s "/usr/share/keyrings/proxmox-archive-keyring.gpg";
section("no-credentials") if !grep { (slurp($_) // "") =~ /enterprise\.proxmox\.com/ } "/etc/apt/auth.conf", grep { /\.conf\z/ } paths_in("/etc/apt/auth.conf.d");
# Every node has Ceph's client, so only the services count.
my ($ceph) = map { /^ceph(?:-base|-mon|-osd)?:\n +Installed: (?:\d+:)?(\d+)/ } @packages;
section("ceph", $ceph) if $ceph;
section("withheld", join "\n", sort @withheld);
@pending = sort @pending;
section("pending", scalar @pending);
my $upgraded = @pending ? since_upgrade() : undef;
section("upgraded", $upgraded) if ($upgraded // -1) >= 0;
section("published", join "", sort @published) if @published;
section("dated", join "", splice @pending, 0, 500);
section("finished");
