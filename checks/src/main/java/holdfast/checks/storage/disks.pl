# requires: sections files programs inputs ./local-disks
# Reads the SMART status of disks.
$time_limit = 8;
my @disks = local_disks();
my @states = ("/proc/sys/kernel/random/boot_id", map({ ("/sys/block/$_/diskseq", "/sys/block/$_/device/state") } @disks));
inputs(\"@disks", installed("smartctl"), map { -e $_ ? \($_ . (slurp($_) // "")) : () } @states);
my $disks = "";
for my $disk (@disks) {
    # A virtual disk has no SMART data; 4 is smartctl's status for that.
    if (is_virtual($disk)) { $disks .= "$disk 4\n"; next }
    # A sleeping disk is not woken. The exit status has the result (smartctl(8), EXIT STATUS).
    my ($text, $status) = output("smartctl", "-n", "standby", "-H", "/dev/$disk");
    # smartctl also reports a hot NVMe disk as failing (smartmontools, nvmeprint.cpp).
    my @reasons = $text =~ /^- (.+)$/mg;
    $status &= ~8 if $status < 124 && @reasons && !grep { !/^temperature/ } @reasons;
    # The exit status does not distinguish a usage attribute that fails now from one that once did.
    my ($attribute) = grep { !/temp/i } $text =~ /^ *\d+ (\S+) .* FAILING_NOW /mg;
    $disks .= join(" ", $disk, $status, $attribute // ()) . "\n";
}
section("disks", $disks);
section("finished");
