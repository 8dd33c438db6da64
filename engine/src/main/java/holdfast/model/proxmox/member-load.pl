# requires: sections files directories programs etc-pve
# Prints what a member runs and what it could take over.
my @sockets = split /\n/, slurp("/proc/net/unix") // give_up("/proc/net/unix: $!");
# A running Ceph daemon listens on a socket; a configured one has a directory. The socket file remains after a crash.
my %listening = map { m{/(ceph-[^/]+\.asok)$} ? ($1 => 1) : () } @sockets;
section("ceph-running", join "", map { $listening{$_} && /^ceph-((?:mon|osd|mds)\..+)\.asok$/ ? "$1\n" : () } entries("/run/ceph"));
section("ceph", join "", map { my $type = $_; map { /^ceph-(.+)$/ ? "$type.$1\n" : () } entries("/var/lib/ceph/$type") } "mon", "osd", "mds");
# ZFS can shrink its cache to a minimum, but the kernel does not count that memory as available.
section("memory", join "", map { /^(?:MemAvailable:|size |c_min )/ ? "$_\n" : () } map { split /\n/, slurp($_) // "" } "/proc/meminfo", "/proc/spl/kstat/zfs/arcstats");
section("interfaces", join "", map { /^(?:tap|veth|fwbr|fwpr|fwln|lo$)/ ? () : "$_\n" } @{ read_directory("/sys/class/net") // [] });
# watchdog-mux listens while it holds the device open, and has a marker while HA's agent or manager keeps it from firing
# (pve-ha-manager, watchdog-mux.c).
section("watchdog", join "", (grep { m{/watchdog-mux\.sock$} } @sockets) ? "open\n" : (), -e "/run/watchdog-mux.active" ? "armed\n" : ());
# Detect running guests as Proxmox VE does.
my @running;
for my $file (entries("/run/qemu-server")) {
    my ($id) = $file =~ /^(\d+)\.pid$/ or next;
    my ($process) = (slurp("/run/qemu-server/$file") // "") =~ /(\d+)/ or next;
    push @running, ["vm:$id", "qemu-server/$id.conf"] if -e "/proc/$process";
}
my %seen;
push @running, map { m{ \@\S*/lxc/(\d+)/command$} && !$seen{$1}++ ? ["ct:$1", "lxc/$1.conf"] : () } @sockets;
# Rows GUEST TARGET for replication jobs whose last run succeeded within two days (pve-guest-common, ReplicationState.pm).
contents("synced", "/var/lib/pve-manager/pve-replication-state.json", sub {
    return "" if $_[0] =~ /^(?:\{\})?$/;
    my $json = eval { require JSON::XS; JSON::XS->new } // eval { require JSON::PP; JSON::PP->new };
    my $state = eval { $json->decode($_[0]) } // die "pve-replication-state.json is not valid JSON\n";
    join "", map {
        my ($guest, $jobs) = ($_, $state->{$_});
        map { !$jobs->{$_}{fail_count} && ($jobs->{$_}{last_sync} // 0) > time - 2 * 86400 && m{^local/([A-Za-z0-9-]+)$} ? "$guest $1\n" : () } sort keys %$jobs;
    } grep { /^\d+$/ } sort keys %$state;
});
# /etc/pve may hang: the sections above are still reported.
sub configured {
mounted();
section("ceph-configured") if -e "/etc/pve/ceph.conf";
# Prints the section headers and the named options of a file.
sub config_section { my ($name, $file, $options) = @_; contents($name, $file, sub { join "", map { /^\s+(?:$options)\b/ || /^(?:\S+:\s*\S+\s*)?$/ ? "$_\n" : () } split /\n/, $_[0] }) }
config_section("storages", "/etc/pve/storage.cfg", "nodes|shared|disable");
config_section("resources", "/etc/pve/ha/resources.cfg", "failback|group|state");
config_section("groups", "/etc/pve/ha/groups.cfg", "nodes|nofailback|restricted");
config_section("rules", "/etc/pve/ha/rules.cfg", "affinity|disable|nodes|resources|strict");
config_section("replication", "/etc/pve/replication.cfg", "disable|target");
# Which nodes have a device or directory that guests name by a mapping.
my $mapped = "";
for my $type ("pci", "usb", "directory") {
    my $mapping;
    for (split /\n/, needed("/etc/pve/mapping/$type.cfg")) {
        if (/^(\S+)\s*$/) { $mapping = $1 }
        elsif (defined $mapping && /^\s+map\s(?:.*,)?\s*node=([^,\s]+)/) { $mapped .= "$mapping $1\n" }
    }
}
section("mappings", $mapped);
# A guest that is migrating to this node has no configuration here yet. Snapshots start at the first [.
for (@running) {
    my ($guest, $file) = @$_;
    # Only ENOENT from the read itself is reliable: a migration can move the file after any earlier test.
    my $config = slurp("/etc/pve/local/$file") // ($! == 2 ? next : give_up("/etc/pve/local/$file: $!"));
    my ($current) = split /^\[/m, $config, 2;
    section("guest $guest", join "", map { /^(?:memory|balloon|rootfs|(?:ide|sata|scsi|virtio|efidisk|tpmstate|mp|net|hostpci|usb|serial|parallel|virtiofs|dev)\d+):/ ? "$_\n" : () } split /\n/, $current // "");
}
section("finished");
}
$time_limit = 2;
# Without buffering, an error follows the last complete section.
my ($text, $status) = output(sub { local $| = 1; configured() });
give_up($status == 124 ? "timed out" : $text =~ s/.*^#= \d+\n//msr) if $status;
print $text;
