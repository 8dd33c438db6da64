# requires: sections files directories programs etc-pve storages
# Reads the state of arrays, pools, file systems and storages.
$time_limit = 3;
sub value { return (slurp($_[0]) // give_up("$_[0]: $!")) =~ s/\s+$//r }
contents("container", "/run/systemd/container");
# A container sees the arrays of its host.
if (!-e "/run/systemd/container") {
    contents("md", "/proc/mdstat");
    my $zfs = "/proc/spl/kstat/zfs";
    section("zfs", join "\n", map { "$_ " . value("$zfs/$_/state") } grep { -e "$zfs/$_/state" } entries($zfs));
    my $btrfs = "/sys/fs/btrfs";
    my $missing = "";
    for my $system (entries($btrfs)) {
        $missing .= "$system $_\n" for grep { -e "$btrfs/$system/devinfo/$_/missing" && value("$btrfs/$system/devinfo/$_/missing") } entries("$btrfs/$system/devinfo");
    }
    section("btrfs", $missing);
    # Without --noflush, the query commits a thin pool's metadata, and can block on a stalled disk.
    if (grep { /^dm-/ } entries("/sys/block")) { command_section("volumes", "dmsetup", "status", "--noflush") } else { absent("volumes") }
}

# Rows: NAME directory PATH for df; NAME usage TOTAL USED as pvestatd last reported it, so that no server is contacted; NAME inactive.
# A thick LVM storage is left out: its guests can still write when all of it is allocated.
sub storage_rows {
    mounted();
    my ($node) = (readlink("/etc/pve/local") // "") =~ m{([^/]+)$} or give_up("/etc/pve/local does not name the node");
    my %all = storages(needed("/etc/pve/storage.cfg"));
    my $metrics = slurp("/etc/pve/.rrd");
    my %usage = ($metrics // "") =~ m{^pve2?-storage[^/\n]*/\Q$node\E/([^:\n]+):\d+:(\d+:\d+)}mg;
    my @remote = (slurp("/proc/self/mounts") // "") =~ /^\S+ (\S+) (?:nfs|cifs|smb|ceph|fuse\.|autofs|9p|lustre)/mg;
    for my $name (sort keys %all) {
        my ($type, $path, $nodes) = @{ $all{$name} }{qw(type path nodes)};
        next if $type =~ /^(?:rbd|cephfs)$/ || $nodes && !grep { $_ eq $node } split /[,; ]+/, $nodes;
        # pvestatd reports nothing for a storage whose mount point is empty.
        my $unmounted = ($all{$name}{is_mountpoint} // "no") !~ /^(?:0|no|off|false)$/ && defined $metrics && !$usage{$name};
        if ($type =~ /^(?:dir|btrfs)$/ && !$unmounted && $path && !grep({ index("$path/", "$_/") == 0 } @remote) && -d $path) { print "$name directory $path\n" }
        elsif ($usage{$name}) { print "$name usage ", $usage{$name} =~ tr/:/ /r, "\n" if $type ne "lvm" }
        elsif (defined $metrics && $type =~ /^(?:dir|btrfs|zfspool|lvm|lvmthin)$/) { print "$name inactive\n" }
    }
}
# In a child process, because pmxcfs can hang.
my ($storages, $status) = -e "/usr/bin/pmxcfs" ? output(\&storage_rows) : ("", 0);
section("storages", $storages, $status);
command_section("space", "df", "-Pk", grep({ -d } "/", "/boot", "/var", "/var/log", "/var/log/pveproxy", "/var/tmp"), $storages =~ m{^\S+ directory (/.*)$}mg);
section("finished");
