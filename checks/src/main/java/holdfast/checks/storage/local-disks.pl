# requires: files directories
# Lists the disks that may have SMART data.

# The paths of a multipath device lead to remote storage, and a container sees the disks of its host.
sub local_disks {
    return if -e "/run/systemd/container";
    return grep { /^(?:sd[a-z]+|nvme\d+n\d+)$/ && !is_multipath($_) } entries("/sys/block");
}
sub is_multipath { my ($disk) = @_; return scalar grep { (slurp("/sys/block/$_/dm/uuid") // "") =~ /^mpath-/ } entries("/sys/block/$disk/holders") }
sub is_virtual { my ($disk) = @_; return (slurp("/sys/block/$disk/device/vendor") // "") =~ /^(?:QEMU|VMware|Msft|Google)\b/ }
