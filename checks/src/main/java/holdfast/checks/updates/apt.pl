# Reads apt's repositories, when each last responded, and the pending updates. Changes none of apt's state. Requires
# sections.pl.
my $lists = "/var/lib/apt/lists";

sub entries { my ($directory) = @_; opendir(my $all, $directory) or return; return map { "$directory/$_" } sort grep { !/^\./ } readdir $all }

# Tests the lock without taking it: 5 is F_GETLK, 1 is F_WRLCK and 2 is F_UNLCK.
sub is_updating {
    open(my $lock, "<", "$lists/lock") or return 0;
    my $query = pack "s x30", 1;
    my $known = fcntl($lock, 5, $query);
    close($lock);
    return $known && unpack("s", $query) != 2;
}

# Without these options, apt would rewrite its outdated caches. An error can quote a line with credentials.
sub apt {
    my ($program, @arguments) = @_;
    my ($text, $status) = output($program, "-o", "Dir::Cache::pkgcache=", "-o", "Dir::Cache::srcpkgcache=", @arguments);
    return $text if !$status;
    my ($file) = $text =~ m{^E: .*?\s(/etc/apt/[\w./-]+)}m;
    return give_up("$program failed with exit status $status" . ($file ? " because of $file" : "") . "; see the output of: apt-cache policy");
}

sub word { my ($text) = @_; return ($text // "") =~ /^([\w.+-]{1,80})$/ ? $1 : "-" }

for (1 .. 20) { last if !is_updating(); sleep 1 }
give_up("apt is updating its package lists; scan again when it has finished") if is_updating();

my @tasks = (slurp("/var/log/pve/tasks/index") // "") =~ /^(UPID:\S+:aptupdate:.*)/mg;
my $task = $tasks[-1] // "";
my $stale = grep { /Release$/ && time - ((lstat)[10] // 0) > 3 * 86_400 } entries($lists);
inputs(\$task, \$stale, $lists, "$lists/partial", "/var/lib/dpkg/status", "/etc/apt/sources.list", "/etc/apt/preferences", "/etc/apt/apt.conf",
    map { entries("/etc/apt/$_.d") } qw(sources.list preferences apt.conf));

my $now = time;
my %relevant;
my $newest = 0;

# Returns the row of one index target, and its stored list. Repository.java describes the row.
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
    my @words = map { word($_) } $host, $path, $suite, $component, @field{qw(Origin Codename)};
    return (join(" ", $entry =~ s/:\d+$//r =~ tr/ /?/r, @words, $security ? "security" : "other", $age), $stored);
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

my %sources;
my $format = join "\t", map { "\$($_)" } qw(SOURCESENTRY SITE RELEASE COMPONENT METAKEY FILENAME DESCRIPTION);
for (split /\n/, apt("apt-get", "indextargets", "--no-release-info", "--format", $format, "Created-By: Packages")) {
    my ($row, $stored) = source($_) or next;
    $sources{$row} ||= $stored;
}
section("sources", join "", map { "$_ " . ($sources{$_} ? "indexed" : "empty") . "\n" } sort keys %sources);
my ($since, $task_failed) = last_update();
section("started", $now - $since);
section("task", $task_failed ? "failed" : "ok");
section("unconfigured", scalar(() = needed("/var/lib/dpkg/status") =~ /^Status: \S+ \S+ (?:half-|unpacked|triggers-)/mg));

# A version table is sorted from newest to oldest. The versions from the candidate down to the installed one count.
my @pending;
for (split /^(?=\S+:$)/m, apt("apt-cache", "policy", "?upgradable")) {
    my ($name, $installed, $candidate) = /^(\S+):\n +Installed: (\S+)\n +Candidate: (\S+)/ or next;
    my ($newer) = /^ {5}\Q$candidate\E (.*?)^ \*\*\* /ms or next;
    push @pending, "$name $installed\t$candidate\n" if grep { $relevant{$_} } $newer =~ /^ {6,}-?\d+ (.+)/mg;
}
@pending = sort @pending;
section("pending", scalar @pending);
section("dated", join "", splice @pending, 0, 500);
section("finished");
