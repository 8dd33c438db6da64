# requires: directories programs fact-rows ssh-config
# Reads files. Each subject is "~" if age and size are needed, "+" (with content) or "-" (without), then an absolute path or glob,
# or "sshd:KEYWORD". A leading "@" adds a field that says whether an ACL can grant access.
# Row: path, type, mode, uid, gid, owner, group, age, size, link target, whether the path has a link, content or reason.
# Two regular expressions precede the subjects: the paths and the text that never leave the node.
my ($secret_paths, $secret_text) = splice @ARGV, 0, 2;
my (%user, %group, %linked, $visited);
my %types = (8 => "file", 4 => "directory", 10 => "link", 12 => "socket", 1 => "fifo", 2 => "device", 6 => "device");

# ENOENT and ENOTDIR. The module Errno would have to be loaded.
sub is_missing { return $! == 2 || $! == 20 }

sub counted_names {
    my ($folder) = @_;
    my @names = @{ read_directory("$folder/") // (is_missing() ? [] : die "$folder/: $!\n") };
    die "the pattern covers more than 20000 directory entries\n" if ($visited += @names) > 20_000;
    return @names;
}

# Everything below a directory, without following links or entering other file systems.
sub below {
    my ($folder, $device) = @_;
    my @all = ($folder);
    for (my $i = 0; $i < @all; $i++) {
        my @at = $i ? lstat $all[$i] : stat "$folder/";
        $device //= $at[0];
        push @all, map { "$all[$i]/$_" } counted_names($all[$i]) if @at && -d _ && $at[0] == $device;
    }
    return @all[1 .. $#all];
}

sub name_pattern {
    my ($glob) = @_;
    my %wild = ("*" => ".*", "?" => ".");
    my $regex = join "", map { $wild{$_} // (/^\[(!?)(.+)\]\z/ ? "[" . ($1 ? "^" : "") . "$2]" : quotemeta) }
        $glob =~ /(\[!?[A-Za-z0-9_.-]+\]|.)/gs;
    return $glob =~ /^\./ ? qr/^$regex\z/s : qr/^(?!\.)$regex\z/s;
}

sub expand {
    my ($glob) = @_;
    my @found = ("");
    my @names = grep { length } split m{/}, $glob;
    while (defined(my $name = shift @names)) {
        if ($name eq "**") {
            @found = map { @names ? ($_, grep { !-l && -d } below($_)) : below($_) } @found;
        } elsif ($name =~ /[*?[]/) {
            my $pattern = name_pattern($name);
            my @deeper;
            for my $folder (@found) { push @deeper, map { "$folder/$_" } grep { $_ =~ $pattern } counted_names($folder) }
            @found = @deeper;
        } else {
            $_ .= "/$name" for @found;
        }
    }
    return map { length ? $_ : "/" } @found;
}

# The files that Include, HostKey or Banner name in a file of sshd and in those that it includes. sshd -T lists no
# included files, and fails if the host keys are too open.
sub sshd_paths {
    my ($keyword) = @_;
    my $main = "/etc/ssh/sshd_config";
    my (%paths, $has_global_banner);
    for my $line (sshd_config_lines($main)) {
        local $! = $line->{error} // 0;
        die "$line->{file}: $!\n" if $line->{error} && !is_missing();
        $paths{ $line->{file} } = 1 if $keyword eq "include" && $line->{file} ne $main;
        next if $line->{keyword} ne $keyword || $keyword eq "include";
        my $is_global = ($line->{match} // "all") =~ /^all\s*\z/i;
        next if $keyword eq "banner" && $is_global && $has_global_banner++;
        $paths{$_} = 1 for grep { m{^/} } ssh_words($line->{value});
    }
    my @paths = sort keys %paths;
    return @paths;
}

# With an ACL, the group's bits are the most that its entries can grant. ls marks such a file with "+".
sub has_acl {
    my ($path, $mode) = @_;
    return 0 if !($mode & oct 70);
    my ($text, $status) = output("ls", "-ldLn", "--", $path);
    die "the ACL of $path could not be read\n" if $status;
    return $text =~ /^\S{10}\+/ ? 1 : 0;
}

sub has_link {
    my ($path) = @_;
    return 0 unless length $path;
    return $linked{$path} //= -l $path || has_link($path =~ s{/[^/]*\z}{}r) ? 1 : 0;
}

# "=" and the content, or "!" and the reason why it stays on the node. O_PATH (2**21) resolves the path without opening
# a device, and O_NONBLOCK (2**11) keeps files in /proc from blocking.
sub content_of {
    my ($path) = @_;
    sysopen(my $place, $path, 2**21) or return "!$!";
    return "!it is not a regular file" unless -f $place;
    my $handle = "/proc/self/fd/" . fileno $place;
    my $real = readlink($handle) // return "!$!";
    return "!it holds secrets, which never leave the node" if grep { /$secret_paths/ } $path, $real;
    sysopen(my $in, $handle, 2**11) or return "!$!";
    my $text = "";
    while (sysread($in, $text, 65_536, length $text) // return "!$!") {
        return "!it is larger than 256 KiB" if length $text > 262_144;
    }
    return "!it holds a private key or password hash, which never leave the node"
        if $text =~ /$secret_text/;
    return "=$text";
}

sub file_row {
    my ($path, $is_measured, $with_content, $with_acl) = @_;
    my @at = lstat $path or return is_missing() ? () : die "$path: $!\n";
    my $target = -l _ ? readlink $path : "";
    if (length $target) {
        my @behind = stat $path;
        die "$path: $!\n" if !@behind && !is_missing();
        @at = @behind if @behind;
    }
    my ($mode, $uid, $gid, $size, $modified) = @at[2, 4, 5, 7, 9];
    return row(
        $path, $types{$mode >> 12}, $mode & 4095, $uid, $gid,
        $user{$uid} //= getpwuid($uid) // $uid, $group{$gid} //= getgrgid($gid) // $gid,
        $is_measured ? (time - $modified, $size) : (0, 0),
        $target, has_link($path), $with_content ? content_of($path) : "!it was not read", $with_acl ? has_acl($path, $mode) : ()
    );
}

each_subject(sub {
    my ($with_acl, $is_measured, $flag, $glob) = $_[0] =~ /^(\@?)(~?)(.)(.*)/s;
    $visited = 0;
    my ($keyword) = $glob =~ /^sshd:(.*)/;
    my @paths = $keyword ? sshd_paths(lc $keyword) : expand($glob);
    file_row($_, $is_measured, $flag eq "+", $with_acl) for @paths;
});
