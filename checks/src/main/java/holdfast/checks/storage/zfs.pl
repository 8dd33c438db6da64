# requires: sections directories programs ./local-disks
# Reads the status and the space of each ZFS pool.
local $time_limit = 8;
local $ENV{TZ} = "UTC";
my $kstat = "/proc/spl/kstat/zfs";
# A container sees the pools of its host.
my @pools = -e "/run/systemd/container" ? () : grep { -e "$kstat/$_/state" } entries($kstat);
section("pools", join "\n", @pools);
if (@pools) {
    my ($text, $status) = output("zpool", "status");
    # A process that hangs on a pool cannot be killed, so no further one is started.
    give_up("zpool status timed out", $status) if $status == 124;
    section("status", $text, $status);
    command_section("problems", "zpool", "status", "-x");
    # The capacity in "zpool list" ignores reservations, so writes can fail at any value of it.
    command_section("space", "zfs", "list", "-Hp", "-d", "0", "-o", "name,used,avail,creation");
}
section("finished");
