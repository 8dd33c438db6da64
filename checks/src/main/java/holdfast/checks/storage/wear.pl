# requires: sections files programs inputs ./local-disks
# Reads the wear of SSDs.
local $time_limit = 8;

# The normalized value of these ATA attributes counts down from 100 (smartmontools, drivedb.h). The order is that of Proxmox VE.
my @attributes = qw(Media_Wearout_Indicator SSD_Life_Left Wear_Leveling_Count Perc_Write/Erase_Ct_BC Perc_Rated_Life_Remain Remaining_Lifetime_Perc
    Percent_Lifetime_Remain Lifetime_Left PCT_Life_Remaining Lifetime_Remaining Percent_Life_Remaining Percent_Lifetime_Used Perc_Rated_Life_Used);

# Returns the remaining percentage by one attribute, or nothing if the attribute has another meaning on this disk.
sub remaining {
    my ($attribute) = @_;
    my ($id, $name, $flags, $value, $raw) = @$attribute;
    # Western Digital's 230 counts up.
    return if $id == 230;
    # smartctl also gives these two names to the counters of disks that it does not know.
    if ($name =~ /Wear/) {
        return $raw if $id == 233 && $value + $raw == 101 && $value < 100;
        return $value > 100 || (!$flags && ($id != 233 || $value != $raw)) ? () : $value;
    }
    # Without flags, and on some disks whose normalized value stays at 100, the raw value counts down.
    return $raw if $raw <= 100 && (!$flags || ($value == 100 && $raw && "$id $flags" =~ /^169 |^231 19$/));
    return $value <= 100 ? $value : ();
}

# Returns the used percentage by the vendor's attribute, and that attribute's number.
sub vendor_wear {
    my ($text) = @_;
    my @all = map { /^ *(\d+) (\S+) +0x(\w+) +(\d+) +(?:\S+ +){5}(\d+)/ ? [$1, $2, hex $3, $4 + 0, $5] : () } split /\n/, $text;
    my %value = map { $_->[0] => $_->[3] } @all;
    # Micron's 202 has the used percentage as its raw value, and its normalized value wraps after 100%.
    my ($micron) = grep { "@$_[0, 2]" =~ /^202 (?:24|48|49)$/ && $_->[4] < 1000 && (100 - $_->[4]) % 256 == $_->[3] } @all;
    return ($micron->[4], 202) if $micron;
    # SandForce's 233 and 234 are counters with the value 0, and its 231 is the remaining life under any name.
    if (!($value{233} // 1) && !($value{234} // 1)) { return ($value{231} // 255) <= 100 ? (100 - $value{231}, 231) : () }
    # Kingston's A400 counts up in either column, depending on its firmware. It is rated for 1,000 erase cycles (244).
    my ($life, $cycles) = grep { "@$_[0, 2]" =~ /^(?:231|244) 0$/ } @all;
    if ($cycles && $life->[3] + $life->[4] == 100) {
        return ((sort { abs($a * 10 - $cycles->[4]) <=> abs($b * 10 - $cycles->[4]) } @$life[3, 4])[0], 231);
    }
    for my $name (@attributes) {
        for my $attribute (grep { $_->[1] eq $name } @all) {
            return (100 - $_, $attribute->[0]) for remaining($attribute);
        }
    }
    return;
}

# Returns the standard's used percentage and the vendor's as ATTRIBUTE=PERCENT, "none", or smartctl's exit status.
sub wear {
    my ($disk) = @_;
    my ($text, $status) = output("smartctl", "-A", "-l", "ssd", "/dev/$disk");
    return "status $status" if $status >= 124;
    # NVMe and SCSI, and then the device statistics of ATA, where some firmware reports 255 on a new disk.
    my ($used) = ($text =~ /^Percentage used(?: endurance indicator)?:\s+(\d+)%/mi, $text =~ /^0x07 +0x008 +1 +(?!255)(\d+) .*Percentage Used/m);
    my ($vendor, $id) = vendor_wear($text);
    my @found = ($used // (), defined $vendor ? "$id=$vendor" : ());
    return @found ? "@found" : "none";
}

my @disks = grep { !is_virtual($_) && (slurp("/sys/block/$_/queue/rotational") // "") !~ /^1/ } local_disks();
inputs(\"@disks", installed("smartctl"), map { \(slurp($_) // "") } "/proc/sys/kernel/random/boot_id", map { "/sys/block/$_/diskseq" } @disks);
section("disks", join "", map { "$_ " . wear($_) . "\n" } @disks);
section("finished");
