# Reads the wear of SSDs, and when each ZFS pool was last scrubbed. Requires sections.pl and local-disks.pl.
local $time_limit = 8;
local $ENV{TZ} = "UTC";

# The normalized value of these ATA attributes counts down from 100 (smartmontools, drivedb.h). The order is that of Proxmox VE.
my @attributes = qw(Media_Wearout_Indicator SSD_Life_Left Wear_Leveling_Count Perc_Write/Erase_Ct_BC Perc_Rated_Life_Remain Remaining_Lifetime_Perc
    Percent_Lifetime_Remain Lifetime_Left PCT_Life_Remaining Lifetime_Remaining Percent_Life_Remaining Percent_Lifetime_Used Perc_Rated_Life_Used);

# Returns the used percentage, "none" if the disk reports none, or smartctl's exit status.
sub wear {
    my ($disk) = @_;
    my ($text, $status) = output("smartctl", "-A", "-l", "ssd", "/dev/$disk");
    return "status $status" if $status >= 124;
    # NVMe and SCSI, and then the device statistics of ATA.
    my @used = ($text =~ /^Percentage used(?: endurance indicator)?:\s+(\d+)%/mi, $text =~ /^0x07 +0x008 +1 +(\d+) .*Percentage Used/m);
    my ($remaining) = grep { $_ <= 100 } map { $text =~ /^ *\d+ \Q$_\E +0x\w+ +(\d+) /m } @attributes;
    return $used[0] // (defined $remaining ? 100 - $remaining : "none");
}
my @disks = grep { !is_virtual($_) && (slurp("/sys/block/$_/queue/rotational") // "") !~ /^1/ } local_disks();
section("disks", join "", map { "$_ " . wear($_) . "\n" } @disks);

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
