# requires: sections files directories fact-rows
# Searches the system's own file systems. Rows: a path for each match, then the number of matches.
# A path is excluded by name before it is examined, so that a hung mount is never touched.
my ($most_entries, $most_shown) = (2_000_000, 40);
my %skip = map { $_ => 1 } qw(/proc /sys /dev /run /mnt /media /etc/pve /var/lib/lxc /var/lib/lxcfs
    /var/lib/ceph /var/lib/docker /var/lib/containerd /var/lib/containers /var/lib/machines);
my %system = map { $_ => 1 } qw(/ /boot /etc /home /opt /root /tmp /usr /usr/local /var /var/lib /var/log /var/log/audit /var/tmp);
my %local = map { $_ => 1 } qw(ext2 ext3 ext4 xfs btrfs zfs f2fs tmpfs overlay);

my %type;
for (split /\n/, slurp("/proc/self/mounts") // give_up("/proc/self/mounts: $!")) {
    my (undef, $path, $type) = split / /;
    $type{$path =~ s/\\([0-7]{3})/chr oct $1/ger} = $type;
}
$skip{$_} = 1 for grep { !$system{$_} || !$local{$type{$_}} } keys %type;
give_up("the root file system is not a local one") if $skip{"/"};
give_up("/etc/pve is not mounted, so the paths of the guest storages are unknown") if -e "/usr/bin/pmxcfs" && !-e "/etc/pve/local";

# Follows the symbolic links in a path, up to the first part that is skipped anyway.
sub resolved {
    my ($path) = @_;
    my @names = split m{/}, $path;
    my ($done, $links) = ("", 0);
    while (!$skip{$done} && defined(my $name = shift @names)) {
        next if $name eq "" || $name eq ".";
        my $next = $name eq ".." ? $done =~ s{/[^/]*\z}{}r : "$done/$name";
        my $target = $skip{$next} || $links > 40 ? undef : readlink $next;
        if (!defined $target) { $done = $next; next }
        $links++;
        $done = "" if $target =~ m{^/};
        unshift @names, split m{/}, $target;
    }
    return $done;
}
$skip{ resolved($_) } = 1 for "/var/lib/vz", needed("/etc/pve/storage.cfg") =~ /^\s+(?:path|mountpoint)\s+(\/.*?)\s*$/mg;

# A guest can be on any member, and its snapshots and pending changes count too.
sub guest_files {
    my @directories = map { ("$_/lxc", "$_/qemu-server") } paths_in("/etc/pve/nodes");
    return "/etc/pve/mapping/directory.cfg", grep { /\.conf\z/ } map { paths_in($_) } @directories;
}

# The directories of the node that a line of a guest's configuration mounts.
sub sources_in {
    my ($line) = @_;
    return $line =~ m{(?::\s*|,)(?:volume=)?(/[^,]*?)\s*(?=,|\z)}g if $line =~ /^(?:mp\d+|rootfs):/;
    return $line =~ m{\bpath=(/[^,\s]*)}g if $line =~ /^(?:args:|\s+map\s)/;
    return if $line !~ /^lxc\.(?:mount\.entry|rootfs\.path)\b/;
    return map { s/\\([0-7]{3})/chr oct $1/ger } $line =~ m{^[\w.]+\s*[:=]\s*(?:\w+:)?(/\S*)};
}

# They hold the guests' data. A system directory is still searched.
for my $source (map { resolved($_) } map { sources_in($_) } map { split /\n/, needed($_) } guest_files()) {
    $skip{$source} = 1 if $source !~ m{^/(?:etc|usr|boot|lib\w*|s?bin)(?:/|\z)} && $source !~ m{^(?:/var(?:/lib|/log)?|/root)?\z};
}

# The subordinate IDs belong to the users of unprivileged containers.
my %subordinate = map { $_ => [map { /^[^:]+:(\d+):(\d+)$/ ? [$1, $1 + $2] : () } split /\n/, needed("/etc/sub$_")] } qw(uid gid);

sub is_subordinate {
    my ($kind, $id) = @_;
    return scalar grep { $id >= $_->[0] && $id < $_->[1] } @{ $subordinate{$kind} };
}

my (%found, %count, %user, %group, $entries);

sub add_match {
    my ($kind, $path) = @_;
    push @{ $found{$kind} }, substr $path, 0, 400 if ++$count{$kind} <= $most_shown;
    return;
}

# Returns whether the path is a directory. A file that has vanished (ENOENT) is no error.
sub examine {
    my ($path) = @_;
    my (undef, undef, $mode, undef, $uid, $gid) = lstat $path or return $! == 2 ? 0 : give_up("$path: $!");
    add_match("world_writable", $path) if $mode & 2 && (-f _ || (-d _ && !-k _));
    my $is_directory = -d _;
    $user{$uid} //= defined(getpwuid $uid) || is_subordinate("uid", $uid);
    $group{$gid} //= defined(getgrgid $gid) || is_subordinate("gid", $gid);
    add_match("unowned", $path) if !$user{$uid} || !$group{$gid};
    return $is_directory;
}

setpriority(0, 0, 19);
my @folders = ("");
while (defined(my $folder = pop @folders)) {
    opendir(my $all, "$folder/") or $! == 2 ? next : give_up("$folder/: $!");
    while (defined(my $name = readdir $all)) {
        # vzdump copies a container to its temporary directory.
        next if $name eq "." || $name eq ".." || $skip{"$folder/$name"} || $name =~ /^vzdumptmp\d/;
        give_up("the system has more than $most_entries files") if ++$entries > $most_entries;
        push @folders, "$folder/$name" if examine("$folder/$name");
    }
}

for my $kind (qw(unowned world_writable)) {
    subject($kind, sub { row($_) for sort @{ $found{$kind} // [] }; row($count{$kind} // 0) });
}
