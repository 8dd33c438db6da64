# requires: sections files programs etc-pve own-addresses storages units
# Prints the mount behind each directory storage and behind each path in @ARGV, and the key behind each encrypted ZFS
# storage. Mount.java describes the rows.
$time_limit = 5;

sub unescaped { my ($text) = @_; return $text =~ s/\\([0-7]{3})/chr oct $1/ger }
sub is_within { my ($path, $directory) = @_; return $directory eq "/" || index("$path/", "$directory/") == 0 }

# Resolves symbolic links. On a file system that hangs, the path stays as it is.
sub canonical {
    my ($path) = @_;
    my ($printed, $status) = output("realpath", "-m", "--", $path);
    return $status ? $path =~ s{(?<=.)/+$}{}r : $printed =~ s/\n\z//r;
}

# The access also makes autofs mount the file system.
sub responds {
    my ($path) = @_;
    my ($printed, $status) = output("stat", "-f", "--", "$path/.");
    return !$status || $printed =~ /No such file|Not a directory|Permission denied/;
}

sub mount_table {
    my @table;
    for (split /\n/, slurp("/proc/self/mountinfo") // give_up("/proc/self/mountinfo: $!")) {
        my ($device, $point, $type, $options) = /^\d+ \d+ (\S+) \S+ (\S+) .*? - (\S+)(.*)/ or give_up("/proc/self/mountinfo has an invalid line");
        push @table, { device => $device, point => unescaped($point), type => $type, options => $options };
    }
    return @table;
}

# Returns the source of each mount point that /etc/fstab mounts at boot or on access. It is empty unless it is a bind mount.
sub fstab {
    my %sources;
    for (grep { !/^\s*(?:#|$)/ } split /\n/, needed("/etc/fstab")) {
        my ($source, $point, undef, $options) = map { unescaped($_) } split;
        my %has = map { s/=.*//r => 1 } split /,/, $options // "";
        next if $has{noauto} && !grep { $has{"x-systemd.$_"} } qw(automount wanted-by required-by);
        # A line may still name a disk that was replaced.
        my $device = $source =~ s{^((?:PART)?UUID)="?([^"]+)"?$}{/dev/disk/by-\L$1\E/$2}r;
        next if $device =~ m{^/dev/[^:]+$} && -d "/dev/disk" && !-e $device;
        $sources{ canonical($point) } = $has{bind} || $has{rbind} ? canonical($source) : "" if ($point // "") =~ m{^/};
    }
    return \%sources;
}

my (%storage, @mounts, $fstab, %returns);

sub mount_of {
    my ($path) = @_;
    my @above = sort { length $a->{point} <=> length $b->{point} } grep { $_->{type} ne "autofs" && is_within($path, $_->{point}) } @mounts;
    return $above[-1] // { point => "/" };
}

sub has_unit {
    my ($point) = @_;
    my $since = "ActiveEnterTimestampMonotonic";
    my ($printed, $status) = show_units("FragmentPath,WantedBy,RequiredBy,$since", "--", $point, "systemd-journald.socket");
    give_up("systemctl show $point: $printed", $status) if $status;
    my ($unit, $first_unit) = unit_properties($printed);
    # What was mounted before systemd started its first unit comes from the initramfs or from a container's manager.
    return 1 if $unit->{$since} && $unit->{$since} < $first_unit->{$since};
    my $users = "$unit->{WantedBy} $unit->{RequiredBy}";
    # A unit that was generated from /etc/fstab outlives its line, so there only a service that needs it counts.
    return $users =~ /\.service\b/ if $unit->{FragmentPath} =~ m{^/run/systemd/generator};
    return $unit->{FragmentPath} =~ m{^/(?!run/)} && $users =~ /\.(?:service|target)\b/;
}

sub dataset { my ($mount) = @_; return unescaped((split " ", $mount->{options})[0]) }

sub zfs_properties {
    my ($dataset) = @_;
    my ($printed, $status) = output("zfs", "get", "-H", "-o", "property,value", "canmount,mountpoint,encryptionroot,keylocation,keystatus", $dataset);
    # Its pool may not be imported.
    return {} if $status == 1 && $printed =~ /^cannot open/;
    give_up("zfs get: $printed", $status) if $status;
    return { $printed =~ /^(\w+)\t(.*)$/mg };
}

# Debian loads no key at boot, except that of the root file system. An administrator can add a service or a cache file for it.
sub has_key_at_boot {
    my ($properties) = @_;
    my $owner = $properties->{encryptionroot} // "-";
    return 1 if $owner eq "-";
    my $root = mount_of("/");
    return 1 if ($root->{type} // "") eq "zfs" && zfs_properties(dataset($root))->{encryptionroot} eq $owner;
    my $location = zfs_properties($owner)->{keylocation} // "prompt";
    my ($file) = $location =~ m{^file://(.+)};
    my $is_stored = defined $file ? -e $file : $location ne "prompt";
    for my $unit (glob "/etc/systemd/system/*.{wants,requires}/*.service") {
        for my $command ((slurp($unit) // "") =~ /^Exec.*\bzfs ((?:load-key|mount .*-\w*l).*)/mg) {
            return 1 if $command =~ /[ '"]\Q$owner\E(?![\w\/.-])/ || ($is_stored && $command =~ / -\w*a| %[iI]/);
        }
    }
    # zfs-mount-generator loads a key only for a dataset that it mounts.
    my $cache = slurp("/etc/zfs/zfs-list.cache/" . $owner =~ s{/.*}{}r) // "";
    return $is_stored && $cache =~ m{^[^\t]+\t/[^\t]*\ton\t.*\t\Q$owner\E\t}m;
}

sub is_mounted_by_zfs {
    my ($mount) = @_;
    # ZFS mounts each dataset once. A further mount of it is a bind mount.
    return 0 if $mount->{type} ne "zfs" || $mount != (grep { $_->{device} eq $mount->{device} } @mounts)[0] || !installed("zfs");
    my $properties = zfs_properties(dataset($mount));
    return ($properties->{canmount} // "") eq "on" && ($properties->{mountpoint} // "") ne "legacy" && has_key_at_boot($properties);
}

sub is_mounted_at_boot {
    my ($mount) = @_;
    my $point = $mount->{point};
    return 1 if $point =~ m{^/(?:run|etc/pve|(?:dev|proc|sys)(?:/.*)?)?$};
    return 1 if grep { $_->{type} !~ /^(?:dir|btrfs)$/ && is_within($point, $_->{path}) } values %storage;
    return 1 if grep { $_->{type} eq "autofs" && is_within($point, $_->{point}) } @mounts;
    return 1 if is_mounted_by_zfs($mount);
    $fstab //= fstab();
    return has_unit($point) if !exists $fstab->{$point};
    return !$fstab->{$point} || returns(mount_of($fstab->{$point}));
}

sub returns {
    my ($mount) = @_;
    return $returns{ $mount->{point} } if exists $returns{ $mount->{point} };
    # A directory can be bound onto itself.
    $returns{ $mount->{point} } = 1;
    return $returns{ $mount->{point} } = is_mounted_at_boot($mount);
}

# At a shutdown, the unmounting of the node's own export hangs if the NFS server is stopped first.
sub outlives_own_server {
    my ($mount) = @_;
    my ($server) = $mount->{type} =~ /^nfs4?$/ ? $mount->{options} =~ /,addr=([^,]+)/ : () or return 0;
    return 0 if $server !~ /^127\./ && !grep { $_ eq $server } own_addresses();
    my ($printed) = show_units("After", "--", $mount->{point});
    return $printed !~ /\bnfs-server\.service\b/;
}

if (-d "/etc/pve") {
    mounted();
    my ($node) = needed("/proc/sys/kernel/hostname") =~ /^([^.\s]+)/;
    %storage = storages(needed("/etc/pve/storage.cfg"));
    delete @storage{ grep { ($storage{$_}{nodes} // $node) !~ /(?:^|[,; ])\Q$node\E(?:[,; ]|$)/ } keys %storage };
    $storage{$_}{path} //= $_ eq "local" ? "/var/lib/vz" : "/mnt/pve/$_" for keys %storage;
}
my %path_of = ((map { $_ => $_ } @ARGV), map { $_ => $storage{$_}{path} } grep { $storage{$_}{type} =~ /^(?:dir|btrfs)$/ } keys %storage);
my (@rows, %hangs);
@mounts = mount_table();
# ZFS volumes need no mount, but they do need their key.
my %dataset_of = (
    (map { m{^/dev/zvol/([a-zA-Z].*?)(?:-part\d+)?$} ? ($_ => $1) : () } @ARGV),
    map { $_ => $storage{$_}{pool} } grep { $storage{$_}{type} eq "zfspool" && ($storage{$_}{pool} // "") =~ /^[a-zA-Z]/ } keys %storage,
);
for my $subject (installed("zfs") ? sort keys %dataset_of : ()) {
    my $properties = zfs_properties($dataset_of{$subject});
    my $owner = $properties->{encryptionroot} // "-";
    next if $owner eq "-";
    delete $path_of{$subject};
    push @rows, join "\t", $subject, "/dev/zvol/$owner", has_key_at_boot($properties) ? "boot" : "manual",
        $properties->{keystatus} eq "available" ? "responds" : "hangs";
}
for my $subject (sort keys %path_of) {
    my $path = $path_of{$subject};
    # Each file system that hangs is waited for only once.
    my $responds = !$hangs{ mount_of($path)->{point} } && responds($path);
    @mounts = mount_table();
    my $mount = mount_of($responds ? canonical($path) : $path);
    $hangs{ $mount->{point} } = 1 if !$responds && $mount->{point} ne "/";
    push @rows, join "\t", $subject, $mount->{point} =~ tr/\t\n/  /r, returns($mount) ? "boot" : "manual", $responds ? "responds" : "hangs";
}
section("mounts", join "\n", @rows);
section("own-exports", join "\n", map { $_->{point} =~ tr/\t\n/  /r } grep { outlives_own_server($_) } @mounts);
section("finished");
