# requires: files programs
# Reads key files as sshd does.

# Resolves the symbolic links in a path.
sub real_path {
    my ($path) = @_;
    my ($real, $links, @names) = ("", 0, split m{/+}, $path);
    while (@names && $links < 40) {
        my $name = shift @names;
        next if $name eq "" || $name eq ".";
        if ($name eq "..") { $real =~ s{/[^/]*$}{}; next }
        my $target = readlink "$real/$name";
        if (!defined $target) { $real .= "/$name"; next }
        $links++;
        $real = "" if $target =~ m{^/};
        unshift @names, split m{/+}, $target;
    }
    return $real;
}

# The text of a file, "" if sshd would ignore it, and undef if it cannot be read.
sub key_file_text {
    my ($file, $uid, $gid) = @_;
    return "" if -e $file && !-f _;
    return if (-s _ || 0) > 1_000_000;
    my $text = slurp($file);
    return $text if defined $text;
    # ENOENT or ENOTDIR.
    return "" if $! == 2 || $! == 20;
    # A network share may deny root what it allows the user.
    local $) = "$gid $gid";
    local $> = $uid;
    return -f $file && -s _ <= 1_000_000 ? slurp($file) : undef;
}

# Whether sshd uses a file: "read", or "unsafe" or "unreadable" with the path that prevents it.
sub key_file_state {
    my ($file, $home, $uid, $gid, $strict) = @_;
    my $real_home = real_path($home);
    for (my $path = real_path($file); $strict && $path ne ""; $path =~ s{/[^/]*$}{}) {
        my @status = stat $path or last;
        return "unsafe\t$path" if !trusted($uid, @status[2, 4, 5]);
        last if $path eq $real_home || $path eq "/etc/pve";
    }
    for (my $path = $file; $uid != 0 && $path =~ m{^/}; $path =~ s{/[^/]*$}{}) {
        my ($mode, $owner, $group) = (stat $path)[2, 4, 5] or last;
        my $bits = $owner == $uid ? $mode >> 6 : $group == $gid ? $mode >> 3 : $mode | $mode >> 3;
        return "unreadable\t$file" if !($bits & ($path eq $file ? 4 : 1));
        last if $path eq $home;
    }
    return "read\t-";
}

# StrictModes: no other user may write there. Debian allows a group whose only member is the owner (user-group-modes.patch).
sub trusted {
    my ($uid, $mode, $owner, $group) = @_;
    return 0 if ($owner != 0 && $owner != $uid) || $mode & 0x02;
    return 1 if !($mode & 0x10);
    my $name = getpwuid($owner) // return 0;
    my @members = split ' ', (getgrgid($group))[3] // return 0;
    my $primary = 0;
    setpwent;
    while (my @user = getpwent) { if ($user[3] == $group) { return 0 if $user[2] != $uid; $primary = 1 } }
    return @members ? "@members" eq $name : $primary;
}

# The possible splits of a line into options, key and comment. ssh-keygen decides which one contains a key.
# It does not get the line itself, because it rejects some that sshd accepts, such as one with two spaces after the
# options.
sub key_candidates {
    my ($line) = @_;
    my $text = $line =~ s/\0.*//sr =~ s/^[ \t]+//r;
    return if $text =~ /^#/;
    my @candidates;
    for my $parts (["", $text], [$text =~ /^((?>\\"|"(?>\\"|[^"])*"|[^ \t"])++)[ \t]+(.*)/s]) {
        my ($type, $blob, $comment) = split /[ \t]+/, $parts->[1] // "", 3;
        # Every key starts with the length of its type's name. Base64 decoding skips white space.
        next if ($blob // "") =~ s/\s//gr !~ /^AAAA/;
        push @candidates, [$parts->[0], join(" ", map { s/\s//gr } $type, $blob), $comment // ""];
    }
    return @candidates;
}

# Identifies a line for the fix; RemoveKeys computes the same.
sub line_checksum {
    my ($line) = @_;
    my $sum = 0;
    $sum = ($sum * 31 + $_) % 4294967296 for unpack "C*", $line =~ tr/!-~//cdr;
    return $sum;
}

# The public half of a host key. The .pub file next to it may be out of date.
sub public_host_key {
    my ($file) = @_;
    my $text = slurp($file) // return;
    if ($text =~ /^(\S+ AAAA\S+)/) { return $1 }
    # OpenSSH's own format starts with the public key (PROTOCOL.key), which saves a process.
    if ($text =~ /BEGIN OPENSSH PRIVATE KEY-+\n([^-]*)/) {
        my $encoded = $1 =~ tr{A-Za-z0-9+/}{}cdr =~ tr{A-Za-z0-9+/}{ -_}r;
        my $decoded = join "", map { unpack "u", chr(32 + length() * 3 / 4) . $_ } $encoded =~ /(.{1,60})/g;
        my $blob = unpack("x15 N/x N/x N/x x4 N/a", $decoded);
        my $base64 = pack("u", $blob) =~ s/^.|\n//mgr =~ tr{` -_}{AA-Za-z0-9+/}r;
        my $padding = -length($blob) % 3;
        return unpack("N/a", $blob) . " " . substr($base64, 0, length($base64) - $padding) . "=" x $padding;
    }
    return (output("ssh-keygen", "-y", "-P", "", "-f", $file))[0] =~ /^(\S+ AAAA\S+)/m ? $1 : ();
}
