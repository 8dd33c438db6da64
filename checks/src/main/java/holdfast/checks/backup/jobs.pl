# requires: sections files etc-pve storages
# Prints the backup jobs, their retention settings and their last results on this node.
mounted();
my $wanted = join "|", qw(enabled all exclude vmid pool node storage dumpdir prune-backups maxfiles remove);
my $jobs = join "", grep { /^(?:[\w-]+:\s*\S+\s*|\s+(?:$wanted)(?:\s.*)?|\s*)$/ } split /^/, needed("/etc/pve/jobs.cfg");
my $results = "";
for my $id ($jobs =~ /^vzdump:\s*([\w.-]+)/mg) {
    my $state = needed("/var/lib/pve-manager/jobs/vzdump-$id.json") or next;
    # A job is not started again while its task runs. The task's ID contains its start time.
    my ($started) = $state =~ /"state":"started"/ ? $state =~ /"UPID:(?:[^:]*:){3}([0-9A-F]{8,9}):/ : ();
    my $result = defined $started && time - hex $started > 2 * 86_400 ? "stuck" : $state =~ /"state":"(?:created|starting|started)"/ ? "pending"
        : $state !~ /"state":"stopped"/ ? "unrecognized" : $state =~ /"msg":"(?:OK|WARNINGS: \d+)"/ ? "ok" : "failed";
    $results .= "$id $result\n";
}
# Jobs from before Proxmox VE 7.1 are cron lines, which are disabled by "#vzdump" (pve-guest-common, PVE/VZDump/Common.pm).
my $number = 0;
for (split /\n/, needed("/etc/pve/vzdump.cron")) {
    my ($disabled, $arguments) = /^\S.*?\sroot\s+(#?)vzdump\s(.*)/ or next;
    $arguments =~ tr/'"//d;
    my @ids = split ' ', $arguments =~ s/(?:^|\s)-.*//r;
    $jobs .= "\nvzdump: vzdump.cron/" . ++$number . "\n\tenabled " . ($disabled ? 0 : 1) . "\n" . (@ids ? "\tvmid " . join(",", @ids) . "\n" : "");
    my %options = $arguments =~ /(?:^|\s)--?($wanted)(?:[ =]([^-\s]\S*))?(?=\s|$)/g;
    $jobs .= "\t$_ " . ($options{$_} // 1) . "\n" for sort keys %options;
}
section("jobs", $jobs);
section("results", $results);
my %storages = storages(needed("/etc/pve/storage.cfg"));
my %defaults = needed("/etc/vzdump.conf") =~ /^(storage|dumpdir|prune-backups|maxfiles|remove):\s*(\S+)/mg;
my $settings = sub { my ($of) = @_; join "", map { "\t$_ $of->{$_}\n" } grep { /^(?:storage|dumpdir|prune-backups|maxfiles|remove)$/ } sort keys %$of };
section("storages", join "\n", map { "$storages{$_}{type}: $_\n" . $settings->($storages{$_}) } sort keys %storages);
section("defaults", "node: defaults\n" . $settings->(\%defaults));
section("pools", join "", map { /^pool:([^:]+):[^:]*:([\d,]*)/ ? "pool: $1\n\tvmid $2\n\n" : () } split /\n/, needed("/etc/pve/user.cfg"));
section("finished");
