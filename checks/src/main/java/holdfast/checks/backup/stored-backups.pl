# requires: sections files directories programs etc-pve inputs members own-addresses storages ./archive-owner
# Lists the newest backup of each guest on each storage, as Proxmox VE reports them.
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

# The mount that holds a path. Links are followed on local file systems only, because a remote one can hang.
sub mount_at {
    my @parts = split m{/}, $_[0];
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

sub mount_of { my ($storage) = @_; return mount_at(backup_directory($storage)) }

# The "shared" option is ignored: it only declares a directory to be shared.
sub is_remote { return $remote_type{ $_[0]{type} } || $remote_fs{ mount_of($_[0])->[0] } }

sub local_archives {
    my ($storage) = @_;
    return if $remote_type{ $storage->{type} } || !$local_fs{ mount_of($storage)->[0] };
    return grep { /\.(?:vma|tar|tgz)(?:\.\w+)?$/ } paths_in(backup_directory($storage));
}

# A guest's version in .vmlist changes with its configuration. For a remote storage, only this node's own tasks indicate
# a change.
my $last_task = (needed("/var/log/pve/tasks/index") =~ /^(UPID:\S*:(?:vzdump|imgdel|prunebackups):.*)/mg)[-1] // "";
inputs(\join(" ", map { "$_ $type{$_} " . ($home{$_} eq $node ? $guests{$_} : $home{$_}) } @guests), \$last_task, "/etc/pve/storage.cfg", "/etc/pve/mapping/directory.cfg",
    map { ("/etc/pve/priv/storage/$_.enc", \mount_of($all{$_})->[0], local_archives($all{$_})) } @names);

my $rows = "";
sub row { return join("\t", @_) . "\n" }
sub finish { section("backups", $rows); section("finished"); exit 0 }
finish() unless @guests;
$rows .= row("known", $_) for @guests;

# If more members would query the same server than the scan allows, this one waits for its turn (Recall.Daily).
if ($ENV{before} && grep { is_remote($all{$_}) } @names) {
    my $online = grep { $_->{is_online} } listed_members(slurp("/etc/pve/.members") // "");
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

# Returns an internal row "listed" for each usable backup. It never leaves the node, because notes may hold secrets.
sub listing {
    my ($name, $text) = @_;
    my $list = eval { require JSON::XS; JSON::XS->new->decode($text) } // eval { require JSON::PP; JSON::PP->new->decode($text) };
    ref $list eq "ARRAY" or return row("silent", $name, "the backup list is not valid JSON");
    my (@listed, %other);
    for (grep { ref eq "HASH" && defined $_->{vmid} } @$list) {
        my $state = !defined $_->{verification} ? "ok" : ref $_->{verification} eq "HASH" ? $_->{verification}{state} : undef;
        my $fields = join " ", map { $_ // "-" } @$_{qw(vmid ctime size subtype)}, $state;
        if ($fields !~ /^\d{1,9} \d{1,12} \d+ (?:qemu|lxc|openvz|unknown) (?:ok|failed)\z/a) {
            $other{ row("unrecognized", "storage $name lists guest, time, size, type and verification as: " . substr($fields =~ s/[^ -~]+/ /gr, 0, 100)) } = 1;
            next;
        }
        my ($guest, $time) = @$_{qw(vmid ctime)};
        if (my $defect = defect($_)) { $other{ row("defect", $name, $guest, $defect) } = 1; next }
        push @listed, row("listed", $name, $guest, $time, $_->{encrypted} ? 1 : 0, map { ($_ // "") =~ tr/ -~/?/cr } @$_{qw(subtype volid notes)});
    }
    return join "", @listed, sort keys %other;
}

# Query the storages in parallel, so that a hung one does not delay the others.
my @queries;
for my $name (@names) {
    my $child = open(my $in, "-|") // give_up("cannot fork: $!");
    if (!$child) {
        $time_limit = 20;
        my ($text, $status) = output("pvesh", "get", "/nodes/$node/storage/$name/content", "--content", "backup", "--output-format", "json");
        if ($status == 0) { print listing($name, $text =~ /(\[.*\])/s ? $1 : $text) }
        else { print row("silent", $name, $status == 124 ? "the storage did not respond" : substr($text =~ s/[^ -~]+/ /gr, 0, 200)) }
        exit 0;
    }
    push @queries, $in;
}

sub is_on_writable_disk {
    my ($path) = @_;
    my ($fs, $options) = @{ mount_at($path) };
    return ($local_fs{$fs} || $fs eq "fuse.mergerfs") && $fs !~ /^(?:tmpfs|ramfs)$/ && $options !~ /^ro\b/;
}

# Whether a container can write to this node's disks through a bind or device mount point.
sub is_writable_local {
    my ($value) = @_;
    my ($path) = $value =~ m{(?:^|,)(?:volume=)?(/[^,]*)};
    return 0 if $value =~ /(?:^|,)ro=(?:1|on|yes|true)(?:,|$)/i;
    return $path =~ m{^/dev/} ? -b $path : is_on_writable_disk($path);
}

# Whether a guest can keep data at a path of this node. Devices, sockets, and the node's programs and drivers are none,
# and neither is a directory with only sockets, device nodes, pipes or the mount points of other machines' shares.
sub holds_local_data {
    my ($path) = @_;
    return 0 if $path =~ m{^/(?:dev|proc|sys|boot|s?bin|lib(?:64)?|usr(?!/local/)|tmp/[.]X11-unix)(?:/|\z)} || !is_on_writable_disk($path);
    return $path !~ m{^/etc/} if -f $path;
    opendir(my $directory, $path) or return 0;
    my $is_empty = 1;
    while (defined(my $name = readdir $directory)) {
        next if $name eq "." || $name eq "..";
        return 1 if is_on_writable_disk("$path/$name") && !-S "$path/$name" && !-c _ && !-b _ && !-p _;
        $is_empty = 0;
    }
    return $is_empty;
}

# The sources of a container's raw mounts that it can write data to. The lines have the format of fstab(5).
sub raw_mounts {
    my ($text) = @_;
    my %sources;
    for my $entry ($text =~ /^lxc[.]mount[.]entry\s*[:=][ \t]*(\/.*)/mg) {
        my ($source, undef, undef, $options) = split " ", $entry;
        my @options = split /,/, $options // "";
        next if ((grep { /^r[ow]\z/ } @options)[-1] // "") eq "ro";
        my $path = $source =~ s/\\([0-7]{3})/chr oct $1/ger;
        my $is_bind = grep { /^r?bind\z/ } @options;
        $sources{$path} = 1 if $is_bind ? holds_local_data($path) : $path =~ m{^/dev/} && -b $path;
    }
    return map { ["lxc.mount.entry", $_] } sort keys %sources;
}

# The local directories that a VM gets through virtiofs (pve-guest-common, Mapping/Dir.pm).
sub virtiofs_shares {
    my ($text) = @_;
    my %devices = $text =~ /^(virtiofs\d+):\s*(\S+)/mg;
    my @shares;
    for my $key (sort keys %devices) {
        my ($id) = $devices{$key} =~ /(?:^|,)(?:dirid=)?([\w-]+)(?:,|\z)/ or next;
        my ($mapping) = (slurp("/etc/pve/mapping/directory.cfg") // "") =~ /^\Q$id\E[ \t]*\n((?:[ \t].*\n?)*)/m or next;
        my ($here) = grep { /(?:^|,)node=\Q$node\E(?:,|\z)/ } $mapping =~ /^\s+map\s+(.*?)\s*$/mg;
        my ($path) = ($here // "") =~ m{(?:^|,)path=(/[^,]*)} or next;
        push @shares, [$key, $path] if holds_local_data($path);
    }
    return @shares;
}

# vzdump skips a bind or device mount point even with backup=1, and a volume by default (pve-container,
# mountpoint_backup_enabled). In a running container, "pct set" only makes a pending change, which also accepts that.
sub excluded_mount_points {
    my ($guest, $text, $pending) = @_;
    my ($present, $next) = map { +{/^(mp\d+):\s*(.*?)\s*$/mg} } $text, $pending;
    my $off = qr/(?:^|,)\s*backup=(?:0|off|no|false)(?:,|$)/i;
    my @rows;
    for my $key (sort keys %$present) {
        my $value = $present->{$key};
        my $is_bind = $value =~ m{(?:^|,)(?:volume=)?/};
        # Only the guest's own node knows what is mounted there.
        next if $is_bind ? $home{$guest} ne $node || !is_writable_local($value) : $value =~ /(?:^|,)\s*backup=(?:1|on|yes|true)(?:,|$)/i;
        my $others = ($next->{$key} // $value) =~ s/(?:^|,)\s*backup=[^,]*//r =~ s/^,//r;
        push @rows, $value =~ $off || ($next->{$key} // "") =~ $off ? row("excluded", $guest, $key, "data")
            : !$is_bind && $value =~ /(?:^|,)\s*backup=/ ? row("unrecognized", "the backup option of $key of guest $guest")
            : row("excluded", $guest, $key, $is_bind ? "bind" : "default", $others =~ /[\x00-\x1f]/ ? () : $others);
    }
    push @rows, row("protected", $guest) if @rows && $text =~ /^protection:\s*(?:1|on|yes|true)\s*$/mi;
    return @rows;
}

# The disks of a VM that vzdump skips (qemu-server, get_backup_volumes).
sub excluded_disks {
    my ($guest, $text) = @_;
    my %disks = $text =~ /^((?:ide|sata|scsi|virtio)\d+):\s*(.*?)\s*$/mg;
    my @disks = grep { $disks{$_} !~ m{\bmedia=cdrom\b|cloudinit} } sort keys %disks;
    my %option = map { ($_ => ($disks{$_} =~ /(?:^|,)\s*backup=([^,]*)/)[0] // 1) } @disks;
    my @excluded = grep { $option{$_} !~ /^(?:1|on|yes|true)$/i } @disks;
    my ($boot) = grep { exists $option{$_} } map { split /;/ } $text =~ /^boot:.*\border=([\w;]+)/m, $text =~ /^bootdisk:\s*(\w+)/m;
    return map {
        $option{$_} !~ /^(?:0|off|no|false)$/i ? row("unrecognized", "the backup option of $_ of guest $guest")
            : row("excluded", $guest, $_, @excluded == @disks || $_ eq ($boot // "") ? "system" : "data")
    } @excluded;
}

# For each IP or MAC address, the member that it is on: a backup server may run on a member or in a guest.
my (%host, %identity);
for my $guest (@guests) {
    my $file = "/etc/pve/nodes/$home{$guest}/" . ($type{$guest} eq "qemu" ? "qemu-server" : "lxc") . "/$guest.conf";
    # Snapshots and pending changes follow in sections.
    my ($text, @sections) = (split(/^(?=\[)/m, needed($file)), "");
    my ($pending) = grep { /^\[pve:pending\]/i } @sections;
    $rows .= join "", excluded_disks($guest, $text), excluded_mount_points($guest, $text, $pending // "");
    if ($home{$guest} eq $node) {
        $identity{$guest} = identity($text);
        $rows .= row("shared", $guest, $_->[0], $_->[1] =~ s/([^!-~])/sprintf "\\%03o", ord $1/ger) for raw_mounts($text), virtiofs_shares($text);
    }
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
my @backups;
for my $in (@queries) {
    while (my $line = <$in>) {
        my ($fields) = $line =~ /^listed\t(.*)/ or do { $rows .= $line; next };
        my %backup;
        @backup{qw(storage guest time encrypted type volume notes)} = split /\t/, $fields, -1;
        my $storage = $all{ $backup{storage} };
        $backup{file} = backup_directory($storage) . "/$1" if $storage->{path} && $backup{volume} =~ m{:backup/([^/]+)$};
        push @backups, \%backup;
    }
    close $in or give_up("a storage query ended unexpectedly");
}

# The queries have triggered automounts and filled the ARP table.
%mounts = mounts();
my %is_remote = map { ($_ => is_remote($all{$_})) } @names;

# By storage and guest, the newest backup that is the guest's own, is another guest's, or could not be opened. Only the
# guest's node examines them. The newest of all guests come first, so that old ones cannot use up the time.
sub by_owner {
    my (%found, %is_covered);
    for my $backup (sort { $b->{time} <=> $a->{time} } @backups) {
        my ($name, $guest) = @$backup{qw(storage guest)};
        next if $found{$name}{$guest}{own};
        # After a backup on another machine, older ones do not affect the result.
        my $must_open = $identity{$guest} && !$is_covered{$guest} && !is_known_own($backup, $identity{$guest});
        my $is_foreign = $must_open ? is_foreign($backup, $identity{$guest}) : 0;
        my $owner = !defined $is_foreign ? "unopened" : $is_foreign ? "foreign" : "own";
        $found{$name}{$guest}{$owner} //= $backup;
        $is_covered{$guest} ||= $owner eq "own" && $is_remote{$name};
    }
    return %found;
}

# An unopened backup counts, unless it would cover the guest and its storage has shown a backup of another guest.
sub backup_rows {
    my ($name, $by_guest) = @_;
    my $is_doubted = $is_remote{$name} && grep { $_->{foreign} } values %$by_guest;
    my @rows;
    for my $guest (sort { $a <=> $b } keys %$by_guest) {
        my %newest = %{ $by_guest->{$guest} };
        $newest{own} = delete $newest{unopened} if $newest{unopened} && !$is_doubted;
        push @rows, row("backup", $name, $guest, @{ $newest{own} }{qw(time encrypted)}) if $newest{own};
        push @rows, map { row("defect", $name, $guest, $_, $newest{$_}{time}) } grep { $newest{$_} } qw(foreign unopened);
    }
    return @rows;
}
read_tasks();
my %found = by_owner();
$rows .= join "", map { backup_rows($_, $found{$_}) } sort keys %found;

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
