# Reads the SMART status of disks and the status of ZFS pools. Requires sections.pl.
$time_limit = 8;
sub entries { opendir(my $all, $_[0]) or return; return grep { !/^\./ } sort readdir $all }
my @disks = -e "/run/systemd/container" ? () : grep { /^(?:sd[a-z]+|nvme\d+n\d+)$/ } entries("/sys/block");
my $zfs = "/proc/spl/kstat/zfs";
my @states = ("/proc/sys/kernel/random/boot_id", map({ ("/sys/block/$_/diskseq", "/sys/block/$_/device/state") } @disks), map { "$zfs/$_/state" } entries($zfs));
inputs(\"@disks", installed("smartctl"), "/etc/zfs/zpool.cache", map { -e $_ ? \($_ . (slurp($_) // "")) : () } @states);
my $disks = "";
for my $disk (@disks) {
    # The paths of a multipath device lead to remote storage.
    next if grep { (slurp("/sys/block/$_/dm/uuid") // "") =~ /^mpath-/ } entries("/sys/block/$disk/holders");
    # A virtual disk has no SMART data; 4 is smartctl's status for that.
    if ((slurp("/sys/block/$disk/device/vendor") // "") =~ /^(?:QEMU|VMware|Msft|Google)\b/) { $disks .= "$disk 4\n"; next }
    # A sleeping disk is not woken. The exit status has the result (smartctl(8), EXIT STATUS).
    my ($text, $status) = output("smartctl", "-n", "standby", "-H", "/dev/$disk");
    # smartctl also reports a hot NVMe disk as failing (smartmontools, nvmeprint.cpp).
    my @reasons = $text =~ /^- (.+)$/mg;
    $status &= ~8 if $status < 124 && @reasons && !grep { !/^temperature/ } @reasons;
    $disks .= "$disk $status\n";
}
section("disks", $disks);
if (entries($zfs)) {
    command_section("pools", "zpool", "status", "-x");
    command_section("full", "zpool", "list", "-H", "-p", "-o", "name,capacity");
} else { absent("pools"); absent("full") }
section("finished");
