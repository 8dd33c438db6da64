# requires: files directories programs
# Tests that an upgrade fits into each file system that it writes to, and otherwise prints why not.
# Standard input: apt's simulation. Arguments: apt's options, which only a read-only simulation has.
my @apt = ("apt-get", @ARGV);
my $is_read_only = @ARGV;
my $plan = slurp("/dev/stdin") // "";
my $megabyte = 1_000_000;
# dpkg's database and the cluster file system must still be able to write.
my $reserve = 200 * $megabyte;
my @package_directories = qw(/boot /etc /opt /usr /usr/lib/firmware /usr/lib/modules /usr/share /usr/src /var /var/lib);
my $archives = (output(qw(apt-config shell archives Dir::Cache::archives/d)))[0] =~ /^archives='(.*)'/m ? $1 : "/var/cache/apt/archives";

# By directory, the bytes that stay. Each group in @temporary is written beside the files that it replaces, one at a time.
my (%growth, @temporary);
# By version, the image sizes of the kernels that need an initramfs.
my %kernels;
my $rebuilds_initramfs;

sub refuse { my @lines = @_; print map { "$_\n" } @lines; exit 1 }

sub existing {
    my ($path) = @_;
    $path =~ s{/[^/]*\z}{} while $path ne "" && !-d $path;
    return $path eq "" ? "/" : $path;
}

# For each of these directories, the mount point of its file system and the free bytes there.
sub file_systems {
    my @directories = @_;
    my %disk;
    while (my @some = splice @directories, 0, 500) {
        my ($table, $failed) = output(qw(df -P -B 1), map { existing($_) } @some);
        my @rows = map { /\s(\d+)\s+\S+\s+(\/.*)/ ? { free => $1, name => $2 } : () } split /\n/, $table;
        refuse("the free space cannot be read: $table") if $failed || @rows != @some;
        @disk{@some} = @rows;
    }
    return %disk;
}

# The bytes that apt will download, and the net growth of all packages.
sub apt_figures {
    my ($text) = output(@apt, qw(-o quiet=1 -o APT::Output-Version=0 --print-uris --assume-no dist-upgrade));
    # The URIs can contain a repository's password.
    $text =~ s/^'.*\n?//mg;
    refuse("apt did not report the space that the upgrade needs: $text") if $text !~ /^After this operation, /m;
    my $bytes = sub { my ($number, $unit) = @_; return $unit ? $number * 1000**index("BkMGT", $unit) : 0 };
    return $bytes->($text =~ /^Need to get ([\d.]+) (\w)/m), $bytes->($text =~ /^After this operation, ([\d.]+) (\w)B? of additional/m);
}

# Adds up [path, size] pairs in whole blocks. Deeper directories are not expected to be mount points.
sub by_directory {
    my @files = @_;
    my %sum;
    for my $file (@files) {
        my ($directory) = $file->[0] =~ m{^((?:/[^/]+){0,3})/};
        $sum{ $directory // "" } += 4096 * int(($file->[1] + 4095) / 4096);
    }
    return %sum;
}

sub add_package {
    my ($archive) = @_;
    my ($listing, $failed) = output("dpkg-deb", "--contents", $archive);
    return "the contents of a package cannot be read: " . ($listing =~ s/\s+\z//r =~ s/.*\n//sr) if $failed;
    my @files = map { /^-\S+ \S+ +(\d+) \S+ \S+ [.]?(\/.*)/ ? [$2, $1] : () } split /\n/, $listing;
    my ($name) = $archive =~ m{([^/_]+)_[^/]*\z};
    my %new = by_directory(@files);
    my %old = by_directory(map { m{^/} && lstat && -f _ ? [$_, -s _] : () } split /\n/, (output("dpkg-query", "--listfiles", $name))[0]);
    my %replaced = map { $_ => $new{$_} < $old{$_} ? $new{$_} : $old{$_} } grep { $old{$_} } keys %new;
    $growth{$_} += $new{$_} - ($replaced{$_} // 0) for keys %new;
    push @temporary, \%replaced;
    $kernels{ $_->[0] =~ s{.*?/vmlinuz-}{}r } = $_->[1] for grep { $_->[0] =~ m{^/boot/vmlinuz-[^/]+\z} } @files;
    $rebuilds_initramfs ||= (output("dpkg-deb", "--ctrl-tarfile", $archive))[0] =~ /update-initramfs/;
    return;
}

# Only a package's contents show where its files go. Outside a read-only simulation, the upgrade reuses the download.
sub add_packages {
    my ($needs_download) = @_;
    my @packages = map { /^Inst (\S+) [^(]*[(](\S+) / ? "$1=$2" : () } split /\n/, $plan or return;
    my ($directory, $failed) = output("mktemp", "-d", existing($archives) . "/holdfast.XXXXXX");
    refuse("the packages cannot be downloaded: $directory") if $failed;
    chomp $directory;
    my $remove = sub { output("rm", "-rf", "--", $directory) };
    local @SIG{qw(HUP TERM)} = (sub { $remove->(); exit 1 }) x 2;
    link "$archives/$_", "$directory/$_" for debs_in($archives);
    output("chown", "_apt", $directory);
    (my $text, $failed) = output("env", "-C", $directory, "timeout", 360, @apt, "-qq", "download", @packages);
    my $error = $failed ? "the packages could not be downloaded to measure them: " . ($failed == 124 ? "timed out" : $text =~ s/\s+\z//r) : "";
    my %is_wanted = map { s/(?::[^=]*)?=/_/r =~ s/:/%3a/gr => 1 } @packages;
    my @debs = grep { $is_wanted{s/_[^_]*\z//r} } debs_in($directory);
    $error ||= "apt did not download every package" if @debs < keys %is_wanted;
    $error ||= add_package("$directory/$_") for @debs;
    # After a timeout, the next attempt continues with these files. apt verifies each before it uses it.
    link "$directory/$_", "$archives/$_" for $needs_download && !$is_read_only ? @debs : ();
    $remove->();
    refuse($error, "to download them beforehand, run on the node: apt-get update && apt-get --download-only dist-upgrade") if $error;
    return;
}

sub debs_in {
    my ($path) = @_;
    return grep { /[.]deb\z/ } entries($path);
}

# The size of the newest kernel's file with this prefix, which is the best estimate for that of the next kernel.
sub newest_size {
    my ($prefix) = @_;
    my %size = map { s/(\d+)/sprintf "%09d", $1/ger => -s "/boot/$_" } grep { /^\Q$prefix\E\d/ && !/[.](?:new|bak|\w+-dkms|dpkg-\w+)\z/ } entries("/boot");
    my ($newest) = reverse sort keys %size;
    return $size{ $newest // "" } || 0;
}

# The partitions that get a copy of each new kernel. proxmox-boot-tool skips one that is gone, and removes old kernels last.
sub boot_partitions {
    if (!-e "/etc/kernel/proxmox-boot-uuids") {
        return if !-e "/etc/kernel/postinst.d/zz-systemd-boot" || (output(qw(bootctl is-installed)))[1];
        my %disk = file_systems((output(qw(bootctl --print-boot-path)))[0] =~ m{^(/.*)}m);
        return values %disk;
    }
    my @partitions;
    for my $uuid (grep { -e "/dev/disk/by-uuid/$_" } needed("/etc/kernel/proxmox-boot-uuids") =~ /^\s*([[:xdigit:]]{4}-[[:xdigit:]]{4})\s*$/mg) {
        my $device = "/dev/disk/by-uuid/$uuid";
        my ($mounted) = (output(qw(findmnt -nfo TARGET --source), $device))[0] =~ m{^(/.*)};
        my ($table, $failed) = defined $mounted ? output(qw(df -P -B 1), $mounted)
            : output(qw(unshare --mount sh -c), 'mount -o ro "$0" /mnt && df -P -B 1 /mnt', $device);
        my ($free) = $failed ? () : $table =~ m{\s(\d+)\s+\S+\s+/.*$}m;
        refuse("the free space of the boot partition $uuid cannot be read: $table") if !defined $free;
        push @partitions, { name => "the boot partition $uuid", free => $free };
    }
    return @partitions;
}

# Refuses the upgrade unless everything that is known so far fits, with the download and these bytes on each boot partition.
sub require_space {
    my ($download, $copies) = @_;
    my @groups = ({ %growth, $archives => $download + ($growth{$archives} // 0) }, @temporary);
    my @databases = grep { -d } "/var/lib/dpkg", "/var/lib/pve-cluster";
    my %directories = map { $_ => 1 } "/boot", @databases, map { keys %$_ } @groups;
    my %disk = file_systems(sort keys %directories);
    my %has_reserve = map { $disk{$_}{name} => 1 } @databases;
    my %free = map { $_->{name} => $_->{free} } values %disk;
    my ($stays, @passes) = map { by_file_system($_, \%disk) } @groups;
    for my $partition ($copies ? boot_partitions() : ()) {
        $free{ $partition->{name} } = $partition->{free};
        $stays->{ $partition->{name} } += $copies;
    }
    my (@lines, %advice);
    for my $name (sort keys %free) {
        my ($margin) = sort { $b <=> $a } $has_reserve{$name} ? $reserve : 0, map { $_->{$name} // 0 } @passes;
        my $need = ($stays->{$name} // 0) + $margin;
        next if $need <= $free{$name};
        push @lines, sprintf "the upgrade needs %d MB on %s%s, but only %d MB are free", ($need + $megabyte - 1) / $megabyte, $name,
            $has_reserve{$name} && $margin == $reserve ? ", including a reserve of 200 MB" : "", $free{$name} / $megabyte;
        $advice{ $name eq $disk{$archives}{name} ? "free space on the node, for example with: apt-get clean"
            : $name eq $disk{"/boot"}{name} || $name !~ m{^/} ? "free space on the node, for example by removing old kernels: apt-get autoremove"
            : "free space on $name" } = 1;
    }
    refuse(@lines, sort keys %advice) if @lines;
    return;
}

sub by_file_system {
    my ($bytes, $disk) = @_;
    my %sum;
    $sum{ $disk->{$_}{name} } += $bytes->{$_} for keys %$bytes;
    return \%sum;
}

my ($download, $net_growth) = apt_figures();
my $kernel_prefix = join "|", qw(proxmox-kernel pve-kernel linux-image);
my $kernel_package = qr/(?:$kernel_prefix)-(\d+[.]\d+[.]\d+\S*?)(?:-signed|-unsigned)?/;
$kernels{$_} = newest_size("vmlinuz-") for grep { !/-dbg/ } $plan =~ /^(?:Inst|Conf) $kernel_package /mg;
my %layout = file_systems(@package_directories);
if (grep { $_->{name} ne $layout{"/usr"}{name} } values %layout) {
    require_space($download, 0);
    add_packages($download);
    ($download) = apt_figures() if $download && !$is_read_only;
} else {
    $growth{"/usr"} = $net_growth;
}

# An initramfs is in no package. It is assembled in /var/tmp, and one that is rebuilt is written beside the old one.
my $initramfs = newest_size("initrd.img-");
my @added = grep { !-e "/boot/initrd.img-$_" } keys %kernels;
my $copies = 0;
$copies += $kernels{$_} + $initramfs for @added;
$growth{"/boot"} += @added * $initramfs;
$rebuilds_initramfs ||= @added < keys %kernels;
push @temporary, { "/var/tmp" => $initramfs, "/boot" => $rebuilds_initramfs ? $initramfs : 0 } if @added || $rebuilds_initramfs;
require_space($download, $copies);
