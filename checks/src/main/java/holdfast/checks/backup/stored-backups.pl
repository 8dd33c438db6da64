# Lists the newest backup of each guest on each storage, as Proxmox VE reports them. Requires sections.pl and
# etc-pve.pl.
# StoredBackups.java describes the rows.
mounted();
my ($node) = (readlink("/etc/pve/local") // "") =~ m{^nodes/([A-Za-z0-9-]+)$} or give_up("/etc/pve/local does not name the node");
my $vmlist = slurp("/etc/pve/.vmlist") // give_up("/etc/pve/.vmlist: $!");
my %guests = $vmlist =~ /"(\d+)"\s*:\s*\{([^}]*)\}/g;
my %type = map { ($_ => ($guests{$_} =~ /"type":\s*"(\w+)"/)[0] // "") } keys %guests;
my %home = map { ($_ => ($guests{$_} =~ /"node":\s*"([^"]+)"/)[0] // "") } keys %guests;
my @guests = sort { $a <=> $b } keys %guests;

my %all = backup_storages(needed("/etc/pve/storage.cfg"));
my @names = grep { my @only = split /[,; ]+/, $all{$_}{nodes} // ""; !@only || grep { $_ eq $node } @only } sort keys %all;
my %remote_type = map { $_ => 1 } qw(pbs nfs cifs cephfs glusterfs);
my %remote_fs = map { $_ => 1 } qw(nfs nfs4 cifs smb3 ceph fuse.sshfs fuse.glusterfs fuse.ceph-fuse fuse.s3fs 9p lustre beegfs gfs2 ocfs2);
my %local_fs = map { $_ => 1 } qw(ext2 ext3 ext4 xfs btrfs zfs f2fs jfs bcachefs vfat exfat ntfs3 fuseblk tmpfs ramfs overlay);

# The type and options of each mount point. If a directory has several mounts, the last one counts.
sub mounts {
    return map { my ($where, @rest) = (split / /)[1, 2, 3]; ($where =~ s/\\(\d{3})/chr oct $1/ger => \@rest) } split /\n/, slurp("/proc/self/mounts") // "";
}
my %mounts = mounts();

sub backup_directory {
    my ($storage) = @_;
    return ($storage->{path} // "") . "/" . ((($storage->{"content-dirs"} // "") =~ /\bbackup=([^,]+)/)[0] // "dump");
}

# The mount that holds a storage's backups. Links are followed on local file systems only, because a remote one can hang.
sub mount_of {
    my @parts = split m{/}, backup_directory($_[0]);
    my (@at, $links);
    while (1) {
        my ($mount) = grep { $_ } map { $mounts{ "/" . join "/", @at[0 .. $_ - 1] } } reverse 0 .. @at;
        $mount //= ["", ""];
        return $mount unless @parts;
        my $part = shift @parts;
        next if $part eq "" || $part eq ".";
        if ($part eq "..") { pop @at; next }
        my $path = join "/", "", @at, $part;
        my $target = $local_fs{ $mount->[0] } && !$mounts{$path} && $links++ < 200 ? readlink $path : undef;
        if (!defined $target) { push @at, $part; next }
        @at = () if $target =~ m{^/};
        unshift @parts, split m{/}, $target;
    }
}

# The "shared" option is ignored: it only declares a directory to be shared.
sub is_remote { return $remote_type{ $_[0]{type} } || $remote_fs{ mount_of($_[0])->[0] } }

sub local_archives {
    my ($storage) = @_;
    return if $remote_type{ $storage->{type} } || !$local_fs{ mount_of($storage)->[0] };
    my $directory = backup_directory($storage);
    opendir(my $files, $directory) or return;
    return map { "$directory/$_" } sort grep { /\.(?:vma|tar|tgz)(?:\.\w+)?$/ } readdir $files;
}

# A guest's version in .vmlist changes with its configuration. For a remote storage, only this node's own tasks indicate
# a change.
my $last_task = (needed("/var/log/pve/tasks/index") =~ /^(UPID:\S*:(?:vzdump|imgdel|prunebackups):.*)/mg)[-1] // "";
inputs(\join(" ", map { "$_ $type{$_} " . ($home{$_} eq $node ? $guests{$_} : $home{$_}) } @guests), \$last_task, "/etc/pve/storage.cfg",
    map { ("/etc/pve/priv/storage/$_.enc", \mount_of($all{$_})->[0], local_archives($all{$_})) } @names);

my $rows = "";
sub row { return join("\t", @_) . "\n" }
sub finish { section("backups", $rows); section("finished"); exit 0 }
finish() unless @guests;
$rows .= row("known", $_) for @guests;

# If more members would query the same server than the scan allows, this one waits for its turn (Recall.Daily).
if ($ENV{before} && grep { is_remote($all{$_}) } @names) {
    my $online = () = (slurp("/etc/pve/.members") // "") =~ /"online":\s*1/g;
    exit 75 if $online > $ENV{before};
}

# Why a listed backup cannot restore its guest; false if it can.
sub defect {
    my ($guest, $time, $size, $subtype, $verification) = @{ $_[0] }{qw(vmid ctime size subtype verification)};
    # Proxmox VE reports a size of 1 for a snapshot without a manifest (PBSPlugin.pm). Even a guest's configuration needs more than 100 bytes.
    return "empty" if $size < 100;
    return "type" if $type{$guest} && $subtype ne $type{$guest};
    return "future" if $time > time + 86400;
    return $verification && $verification->{state} eq "failed" ? "corrupt" : "";
}

# Only these fields leave the node: notes may hold secrets.
sub newest {
    my ($name, $text) = @_;
    my $list = eval { require JSON::XS; JSON::XS->new->decode($text) } // eval { require JSON::PP; JSON::PP->new->decode($text) };
    ref $list eq "ARRAY" or return row("silent", $name, "the backup list is not valid JSON");
    my (%newest, %other);
    for (grep { ref eq "HASH" && defined $_->{vmid} } @$list) {
        my $state = !defined $_->{verification} ? "ok" : ref $_->{verification} eq "HASH" ? $_->{verification}{state} : undef;
        my $fields = join " ", map { $_ // "-" } @$_{qw(vmid ctime size subtype)}, $state;
        if ($fields !~ /^\d{1,9} \d{1,12} \d+ (?:qemu|lxc|openvz|unknown) (?:ok|failed)\z/a) {
            $other{ row("unrecognized", "storage $name lists guest, time, size, type and verification as: " . substr($fields =~ s/[^ -~]+/ /gr, 0, 100)) } = 1;
            next;
        }
        my ($guest, $time) = @$_{qw(vmid ctime)};
        if (my $defect = defect($_)) { $other{ row("defect", $name, $guest, $defect) } = 1; next }
        $newest{$guest} = [$time, $_->{encrypted} ? 1 : 0] if !$newest{$guest} || $newest{$guest}[0] < $time;
    }
    return join "", (map { row("backup", $name, $_, @{ $newest{$_} }) } sort { $a <=> $b } keys %newest), sort keys %other;
}

# Query the storages in parallel, so that a hung one does not delay the others.
my @queries;
for my $name (@names) {
    my $child = open(my $in, "-|") // give_up("cannot fork: $!");
    if (!$child) {
        $time_limit = 20;
        my ($text, $status) = output("pvesh", "get", "/nodes/$node/storage/$name/content", "--content", "backup", "--output-format", "json");
        if ($status == 0) { print newest($name, $text =~ /(\[.*\])/s ? $1 : $text) }
        else { print row("silent", $name, $status == 124 ? "the storage did not respond" : substr($text =~ s/[^ -~]+/ /gr, 0, 200)) }
        exit 0;
    }
    push @queries, $in;
}

# The disks that vzdump skips (qemu-server, get_backup_volumes; pve-container, mountpoint_backup_enabled).
sub excluded {
    my ($guest, $text) = @_;
    my %disks = $text =~ /^((?:ide|sata|scsi|virtio|mp)\d+):\s*(.*?)\s*$/mg;
    my @disks = grep { $disks{$_} !~ m{\bmedia=cdrom\b|cloudinit} && !(/^mp/ && $disks{$_} =~ m{^/|\bvolume=/}) } sort keys %disks;
    my %option = map { ($_ => ($disks{$_} =~ /(?:^|,)\s*backup=([^,]*)/)[0] // (/^mp/ ? "default" : 1)) } @disks;
    my @excluded = grep { $option{$_} !~ /^(?:1|on|yes|true)$/i } @disks;
    my ($boot) = grep { exists $option{$_} } map { split /;/ } $text =~ /^boot:.*\border=([\w;]+)/m, $text =~ /^bootdisk:\s*(\w+)/m;
    return map {
        $option{$_} eq "default" ? row("excluded", $guest, $_, "default")
            : $option{$_} !~ /^(?:0|off|no|false)$/i ? row("unrecognized", "the backup option of $_ of guest $guest")
            : row("excluded", $guest, $_, !/^mp/ && (@excluded == @disks || $_ eq ($boot // "")) ? "system" : "data")
    } @excluded;
}

# For each IP or MAC address, the member that it is on: a backup server may run on a member or in a guest.
my %host;
for my $guest (@guests) {
    my $file = "/etc/pve/nodes/$home{$guest}/" . ($type{$guest} eq "qemu" ? "qemu-server" : "lxc") . "/$guest.conf";
    # Snapshots and pending changes follow in sections.
    my $text = needed($file) =~ s/^\[.*//msr;
    $rows .= join "", excluded($guest, $text);
    $rows .= row("made", $guest, $1) if $text =~ /^meta:.*\bctime=(\d+)/m;
    $host{ lc $_ } = $home{$guest} for map { (/\b((?:[0-9a-f]{2}:){5}[0-9a-f]{2})\b/i, m{\bip6?=([0-9a-f.:]+)/}gi) } $text =~ /^(?:net|ipconfig)\d+:(.*)/mg;
}
# A container's configuration has no creation time, but the task list does (pve-common, RESTEnvironment.pm).
# A guest is also younger than the destruction of an earlier one with its ID.
for my $file ("/var/log/pve/tasks/index.1", "/var/log/pve/tasks/index") {
    my $tasks = slurp($file) // "";
    $rows .= row("made", $2, hex $1) while $tasks =~ /^UPID:[^:]+:[^:]+:[^:]+:([0-9A-F]{8}):(?:vz(?:create|restore|destroy)|qmdestroy):(\d+):.* OK$/mg;
}

sub address {
    my ($server) = ($_[0] // "") =~ /^([A-Za-z0-9_.:-]{1,253})$/ or return;
    return lc $server if $server =~ /^(?:[0-9.]+|.*:.*)$/;
    local $time_limit = 5;
    return ((output("getent", "ahosts", "--", $server))[0] =~ /^([0-9a-fA-F.:]+)\s/, $server)[0];
}
my %servers = map { ($_ => scalar address($all{$_}{server})) } @names;
for my $in (@queries) { $rows .= join "", <$in>; close $in or give_up("a storage query ended unexpectedly") }

# The queries have triggered automounts and filled the ARP table.
%mounts = mounts();
for (split /\n/, slurp("/proc/net/arp") // "") { my ($address, $mac) = (split)[0, 3]; $host{$address} = $host{ lc $mac } if $mac && $host{ lc $mac } }
$host{$_} = $node for own_addresses();
for my $name (@names) {
    my $storage = $all{$name};
    my ($fs, $options) = @{ mount_of($storage) };
    my $server = $servers{$name} // ($remote_type{ $storage->{type} } ? undef : ($options =~ /(?:^|,)addr=([0-9a-f.:]+)(?:,|$)/)[0]) // "-";
    my $host = $server =~ /^127\./ ? $node : $host{$server};
    my ($key) = ($storage->{"encryption-key"} // "") =~ /^([0-9a-fA-F:]{1,95})$/;
    # Proxmox VE encrypts whenever the key file exists, even without the line in storage.cfg (pve-storage,
    # PBSPlugin.pm).
    $key //= 1 if $storage->{type} eq "pbs" && -e "/etc/pve/priv/storage/$name.enc";
    my $away = is_remote($storage) && ($host // "") ne $node;
    $rows .= row("storage", $name, $storage->{type}, $away ? "away" : "here", $server, $key // "-", $storage->{"master-pubkey"} ? 1 : 0);
    $rows .= row("host", $name, $host) if $away && $host;
    $rows .= row("unplaced", $name, $storage->{path} ? $fs : $storage->{type}) if !is_remote($storage) && (!$storage->{path} || $fs && !$local_fs{$fs});
}
finish();
