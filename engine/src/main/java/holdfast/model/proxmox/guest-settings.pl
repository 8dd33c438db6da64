# requires: sections files directories etc-pve storages
# Prints one line for each guest of this node: its size, its network devices and the names of the options that give it access
# to the host. The values of those options stay on the node, apart from a 16-bit checksum.
mounted();
my %mib = (K => 1 / 1024, M => 1, G => 1024, T => 1024**2, "" => 1 / 1024**2);
# Raw LXC options that do not weaken a container (lxc.container.conf(5)).
my $limits = join "|", qw(cpu cpuset memory io blkio pids hugetlb);
my $groups = join "|", qw(prlimit proc sysctl init signal log uts start tty pty console), "cgroup2?\\.(?:$limits)";
my $singles = join "|", qw(arch autodev cap\.keep);
my $harmless = qr/^lxc\.(?:(?:$groups)\.|environment|(?:$singles)$)/;

my %storages = storages(needed("/etc/pve/storage.cfg"));

# A hook script runs as root on the node, so only root on the node may be able to change it.
sub is_exposed {
    my ($volume) = @_;
    my ($storage, $file) = split /:/, $volume, 2;
    my $options = $storages{$storage} // return 1;
    return 1 if $options->{shared} || $options->{type} !~ /^(?:dir|btrfs)$/;
    my ($directory) = ($options->{"content-dirs"} // "") =~ m{\bsnippets=([^,]+)};
    my $path = "$options->{path}/" . ($file // "") =~ s{^snippets}{$directory // "snippets"}er;
    while (length $path) {
        my ($mode, $owner) = (stat $path)[2, 4];
        return 1 if $owner || ($mode // 0) & oct 22;
        $path =~ s{/?[^/]*$}{};
    }
    return 0;
}

sub raw_access {
    my ($key, $value) = @_;
    return "confinement" if $key eq "lxc.idmap" && $value =~ /^[ugb]\s+\d+\s+0\s/;
    return if $key =~ $harmless || $key eq "lxc.idmap" || ($key eq "lxc.cap.drop" && $value ne "");
    return if $key =~ /\.devices\.deny$/ && $value ne "";
    return if $key eq "lxc.mount.entry" && $value =~ /^\S+\s+\S+\s+tmpfs\s/ && $value !~ /\br?bind\b/;
    return if $key eq "lxc.apparmor.profile" && $value =~ /^(?:generated|lxc-container-default(?:-cgns)?)$/;
    return $key =~ /\.devices\./ ? "device" : $key eq "lxc.mount.entry" ? "directory" : "confinement";
}

sub host_access {
    my ($key, $value) = @_;
    return raw_access($key, $value) if $key =~ /^lxc\./;
    return "hook" if $key eq "hookscript" && is_exposed($value);
    return "confinement" if $key eq "features" && $value =~ /\bmount=[^,]/;
    return "arguments" if $key eq "args";
    return "directory" if $key =~ /^(?:virtiofs\d+|ivshmem)$/;
    return "device" if $key =~ /^(?:hostpci|dev|parallel)\d+$/ || ($key =~ /^(?:usb|serial)\d+$/ && $value !~ /^(?:(?:host=)?spice|socket)\b/);
    return if $key !~ /^(?:(?:ide|sata|scsi|virtio|efidisk|tpmstate|mp)\d+|rootfs)$/;
    return $value =~ m{(?:^|,)(?:file=|volume=)?(?:/dev/|cdrom(?:,|$))} ? "device" : $value =~ m{(?:^|,)(?:file=|volume=)?/} ? "directory" : undef;
}

sub checksum {
    my ($value) = @_;
    my $sum = 0;
    $sum = ($sum * 257 + $_) % 65_521 for unpack "C*", join ",", sort grep { !/^(?:size|backup|replicate)=/ } split /,/, $value;
    return sprintf "%04x", $sum;
}

sub summary {
    my ($type, $text) = @_;
    # Snapshots and pending changes follow the first section header.
    my %options = map { /^([a-z][\w.-]*)\s*[:=]\s*(.*?)\s*$/a } my @lines = split /\n/, $text =~ s/^\[.*//msr;
    my $on = sub { ($options{ $_[0] } // "") =~ /^(?:1|on|yes|true)$/i };
    my $number = sub { ($options{ $_[0] } // "") =~ /(?:^|current=)(\d{1,9})\b/ ? $1 : $_[1] };
    my ($disk, %fields) = (0);
    $fields{"host=privileged unprivileged"} = 1 if $type eq "ct" && !$on->("unprivileged");
    $fields{template} = 1 if $on->("template");
    for (@lines) {
        my ($key, $value) = /^([a-z][\w.-]*)\s*[:=]\s*(.*?)\s*$/a or next;
        my $kind = host_access($key, $value);
        $fields{ "host=$kind $key " . checksum($value) } = 1 if $kind;
        $fields{ "$key=" . $value =~ tr{A-Za-z0-9=,;:./_-}{?}cr } = 1 if $key =~ /^net\d{1,3}$/;
        next if $key !~ /^(?:(?:ide|sata|scsi|virtio|efidisk|tpmstate|mp)\d+|rootfs)$/ || $value =~ /\bmedia=cdrom\b/;
        my ($size, $unit) = $value =~ /(?:^|,)size=(\d+(?:\.\d+)?)([KMGT]?)/ or next;
        $disk += $size * $mib{$unit};
    }
    # The next start applies these.
    my ($pending) = $text =~ /^\[(?:pve:pending|PENDING)\]([^\[]*)/m;
    my %next = ($pending // "") =~ /^([a-z][\w.-]*)[ \t]*[:=][ \t]*(.*?)\s*$/amg;
    for my $key (sort keys %next) {
        my $kind = host_access($key, $next{$key});
        my $sum = checksum($next{$key});
        $fields{"host=$kind pending:$key $sum"} = 1 if $kind && !$fields{"host=$kind $key $sum"};
    }
    # A container without "cores" can use all of the node's; that is printed as 0.
    my $cores = $type eq "ct" ? $number->("cores", 0) : $number->("vcpus", $number->("sockets", 1) * $number->("cores", 1));
    return ($number->("memory", 512), $cores, int $disk, sort keys %fields);
}

my $guests = "";
for (["vm", "qemu-server"], ["ct", "lxc"]) {
    my ($type, $name) = @$_;
    next unless -e "/etc/pve/local/$name";
    for my $id (sort { $a <=> $b } map { /^(\d{1,9})\.conf$/ } needed_entries("/etc/pve/local/$name")) {
        # A guest that has just been migrated is left to its new node.
        my $text = needed("/etc/pve/local/$name/$id.conf") or next;
        $guests .= join("\t", "$type:$id", summary($type, $text)) . "\n";
    }
}
section("guests", $guests);
my %bridges = map { $_ => 1 } $guests =~ /\bbridge=(\w[\w.-]*)/g;
# An untagged port of these bridges receives every VLAN.
section("trunks", join "\n", grep { (slurp("/sys/class/net/$_/bridge/vlan_filtering") // "") =~ /^1/ || (-d "/sys/class/net/ovs-system" && !-d "/sys/class/net/$_/bridge") } sort keys %bridges);
section("finished");
