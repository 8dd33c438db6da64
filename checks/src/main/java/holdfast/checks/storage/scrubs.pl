# Reads when each ZFS pool was last scrubbed. Requires sections.pl and local-disks.pl.
local $time_limit = 8;
local $ENV{TZ} = "UTC";

sub zfs {
    my @command = @_;
    my ($text, $status) = output(@command);
    give_up("@command failed: $text") if $status;
    return $text;
}

# Rows: the pool, its creation in seconds since the epoch, and the first line of "scan", separated by tabs.
my $kstat = "/proc/spl/kstat/zfs";
my $pools = "";
for my $pool (-e "/run/systemd/container" ? () : grep { -e "$kstat/$_/state" } entries($kstat)) {
    my ($scan) = zfs("zpool", "status", $pool) =~ /^ +scan: (.*)/m;
    $pools .= join("\t", $pool, zfs("zfs", "get", "-Hpo", "value", "creation", $pool) =~ s/\s+\z//r, $scan // "none requested") . "\n";
}
section("pools", $pools);
section("finished");
