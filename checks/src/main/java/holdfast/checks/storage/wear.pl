# Reads the wear of SSDs. Requires sections.pl and local-disks.pl.
local $time_limit = 8;

# The normalized value of these ATA attributes counts down from 100 (smartmontools, drivedb.h). The order is that of Proxmox VE.
my @attributes = qw(Media_Wearout_Indicator SSD_Life_Left Wear_Leveling_Count Perc_Write/Erase_Ct_BC Perc_Rated_Life_Remain Remaining_Lifetime_Perc
    Percent_Lifetime_Remain Lifetime_Left PCT_Life_Remaining Lifetime_Remaining Percent_Life_Remaining Percent_Lifetime_Used Perc_Rated_Life_Used);

# Returns the used percentage, "none" if the disk reports none, or smartctl's exit status.
sub wear {
    my ($disk) = @_;
    my ($text, $status) = output("smartctl", "-A", "-l", "ssd", "/dev/$disk");
    return "status $status" if $status >= 124;
    # NVMe and SCSI, and then the device statistics of ATA, where some firmware reports 255 on a new disk.
    my @used = ($text =~ /^Percentage used(?: endurance indicator)?:\s+(\d+)%/mi, $text =~ /^0x07 +0x008 +1 +(?!255)(\d+) .*Percentage Used/m);
    # Western Digital's attribute 230 counts up, and an attribute without flags is only a raw counter.
    my ($remaining) = grep { $_ <= 100 } map { $text =~ /^ *(?!230)\d+ \Q$_\E +0x(?!0000)\w+ +(\d+) /m } @attributes;
    return $used[0] // (defined $remaining ? 100 - $remaining : "none");
}
my @disks = grep { !is_virtual($_) && (slurp("/sys/block/$_/queue/rotational") // "") !~ /^1/ } local_disks();
inputs(\"@disks", installed("smartctl"), map { \(slurp($_) // "") } "/proc/sys/kernel/random/boot_id", map { "/sys/block/$_/diskseq" } @disks);
section("disks", join "", map { "$_ " . wear($_) . "\n" } @disks);
section("finished");
