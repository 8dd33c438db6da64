
# Which keys open the doors of root, of those who must always get in, and of everybody who has a shell. Given: effective.pl.
# No key leaves the node, only what ssh-keygen says of it.

# A directory of users that is down, or /etc/pve with root's keys, may let a question wait for ever.
$patience = 4;
my %glass = map { $_ => 1 } split ' ', $glass;
my ($rows, $whole) = rows_of("passwd");
my %rows = map { /^([^:\s]+):/ ? ($1 => $_) : () } reverse split /\n/, $rows;
for my $user (grep { !$rows{$_} } keys %glass) {
    my ($row, $status) = output("getent", "passwd", "--", $user);
    $rows{$user} = $row =~ s/\n.*//sr unless $status;
}
my @people = grep { $_ eq "root" || $glass{$_} || $rows{$_} !~ m{/(?:nologin|false|sync)$} } sort keys %rows;
section("people", scalar(@people), $whole && @people <= 200 ? 0 : 1);
$#people = 199 if @people > 200;

my @here = map { (split /@/, $_->[1])[0] } grep { $_->[0] =~ /^(?:ADMIN|CLIENT)$/ } @addresses;

# What sshd does for somebody who comes from where others come from.
sub settings_of {
    my ($user) = @_;
    return $general unless @matches;
    my $kind = seen_as($user, $addresses[0][1], $locals[0]);
    my ($from, $host) = split /@/, $addresses[0][1], 2;
    return $said{$kind} //= $answers{$kind} // effective($user, $host // $from, $from, split(m{/}, $locals[0], 2));
}

# Each file with whom it is for.
my (@files, %authorities, %commands);
for my $user (@people) {
    my (undef, undef, $uid, $gid, undef, $home) = split /:/, $rows{$user}, -1;
    my $answer = settings_of($user);
    my $strict = $answer =~ /^strictmodes yes$/m;
    $authorities{$_} = 1 for $answer =~ /^trustedusercakeys (?!none$)(.*)$/mg;
    # Its arguments may hold a password.
    $commands{$_} = 1 for $answer =~ /^(authorizedkeyscommand (?!none$)\S+)/mg;
    for my $file (grep { $_ ne "none" } split ' ', ($answer =~ /^authorizedkeysfile (.*)$/m)[0] // "") {
        $file =~ s/%([%huU])/{ "%" => "%", h => $home, u => $user, U => $uid }->{$1}/ge;
        push @files, [$user, $file =~ m{^/} ? $file : "$home/$file", $home, $uid, $gid, $strict];
    }
}
# Whoever shows a certificate of these gets in as anybody whom it names.
push @files, map { ["*", $_, $_, 0, 0, 0] } sort keys %authorities;
# By which this node's root goes to the other members.
push @files, ["=", "/root/.ssh/id_rsa.pub", "/root", 0, 0, 0];
# One process reads them all; where one hangs, another goes on behind it.
my (%told, @blobs);
for (my $next = 0; $next < @files;) {
    my ($keys, $hangs) = output(sub { $| = 1; print keys_in(@$_[1 .. 5]), "\0" for @files[$next .. $#files] });
    $told{$files[$next++][0]} .= $1 while $keys =~ /([^\0]*)\0/g;
    last unless $hangs;
    $told{$files[$next][0]} .= "file\t$files[$next][1]\town\thangs\t$files[$next][1]\n" if $next < @files;
    $next++;
}
# One ssh-keygen for all keys; in its answer the place of each stands for its comment.
for (values %told) { s/^(key\t[^\t]*\t)([^\t]*)\t/push @blobs, $2; "$1$#blobs\t"/gme }
my %prints;
if (@blobs) {
    my ($answer, $failed) = output(\&fingerprints);
    $prints{$3} = "$1\t$2\t$4" while $answer =~ /^(\d+) (SHA256:\S+) (\d+) \((\S+)\)$/mg;
    section("fingerprints", $answer, %prints ? 0 : 1);
}
sub fingerprints {
    pipe(my $in, my $out) or die "no pipe: $!\n";
    my $writer = fork() // die "no process: $!\n";
    if (!$writer) { close($in); print {$out} map { "$blobs[$_] $_\n" } 0 .. $#blobs; exit 0 }
    close($out);
    open(STDIN, "<&", $in);
    exec "ssh-keygen", "-lf", "-";
}
for my $user (sort keys %told) {
    my $said = $told{$user};
    # sshd cannot use what ssh-keygen does not understand.
    $said =~ s/^key\t([^\t]*)\t(\d+)\t(.*)\n/defined $prints{$2} ? "key\t$prints{$2}\t$1\t$3\n" : ""/gme;
    section("keys $user", $said);
}
section("elsewhere", join "\n", sort keys %commands);
clocks();
section("finished");

# The keys of a file, and what keeps sshd from taking them.
sub keys_in {
    my ($file, $home, $uid, $gid, $strict) = @_;
    # sshd takes regular files only, too; and a user's own file is a stranger's.
    if (-e $file) {
        return "" unless -f _;
        return "file\t$file\town\tunreadable\t$file\n" if -s _ > 1_000_000;
    }
    my $text = slurp($file);
    if (!defined $text) {
        # No such file, or no directory on the way there.
        return "" if $! == 2 || $! == 20;
        # On a share of somebody else's even root may be nobody.
        $) = "$gid $gid";
        $> = $uid;
        $text = slurp($file) if -f $file && -s _ <= 1_000_000;
        $> = 0;
        $) = "0 0";
        return "file\t$file\town\tunreadable\t$file\n" unless defined $text;
    }
    $text =~ tr/\0//d;
    my $real = readlink($file) // $file;
    $real = $file =~ s{[^/]*$}{}r . $real unless $real =~ m{^/};
    my $state = "read\t-";
    for (my $path = $file; $path =~ m{^/}; $path =~ s{/[^/]*$}{}) {
        my @at = stat $path or last;
        if ($strict && !trusted($uid, @at[2, 4, 5])) { $state = "unsafe\t$path"; last }
        if ($uid != 0 && !open_to($uid, $gid, $path eq $file ? 4 : 1, @at[2, 4, 5])) { $state = "unreadable\t$file"; last }
        last if $path eq $home;
    }
    my $said = "file\t$real\t" . ($real =~ m{^/etc/pve/} ? "shared" : "own") . "\t$state\n";
    my ($second, $minute, $hour, $day, $month, $year) = localtime;
    my $now = sprintf "%04d%02d%02d%02d%02d%02d", $year + 1900, $month + 1, $day, $hour, $minute, $second;
    for (split /\n/, $text) {
        # Options end at the first blank outside of quotes (openssh, sshkey_advance_past_options).
        my ($options, $type, $blob, $comment) = /^[ \t]*(?!\#)((?:(?>\\"|"(?>\\"|[^"])*"|[^ \t"])++[ \t]+)??)((?:ssh|ecdsa|sk)-[A-Za-z0-9\@.-]+)[ \t]+([^ \t]+)[ \t]*(.*)/ or next;
        $blob =~ s/\s//g;
        next unless $blob =~ m{^AAAA[A-Za-z0-9+/=]+$};
        my ($until) = $options =~ /\bexpiry-time="(\d{8,14})/i;
        my ($sources) = $options =~ /\bfrom="([^"]*)"/i;
        my @marks = ($options =~ /\bcommand=/i ? "command" : (), $until && $until . "0" x (14 - length $until) le $now ? "expired" : ());
        # A key for other places than those that administrators come from.
        push @marks, "elsewhere" if defined $sources && @here && !grep { listed($sources, $_, 1) } @here;
        push @marks, "member" if $comment =~ /^root\@([A-Za-z0-9-]+)/ && -d "/etc/pve/nodes/$1";
        $comment =~ tr/\t\r/  /;
        $said .= "key\t@marks\t$type $blob\t" . ($comment eq "" ? "-" : substr $comment, 0, 200) . "\n";
    }
    return $said;
}
sub open_to {
    my ($uid, $gid, $bit, $mode, $owner, $group) = @_;
    return ($owner == $uid ? $mode >> 6 : $group == $gid ? $mode >> 3 : $mode | $mode >> 3) & $bit;
}
# What StrictModes asks of a file and the directories above it: nobody else may write there. A group of its owner alone may, in Debian's
# OpenSSH (openssh, debian/patches/user-group-modes.patch).
sub trusted {
    my ($uid, $mode, $owner, $group) = @_;
    return 0 if ($owner != 0 && $owner != $uid) || $mode & 002;
    return 1 unless $mode & 020;
    my $name = getpwuid($owner) // return 0;
    my @members = split ' ', (getgrgid($group))[3] // return 0;
    my $primary = 0;
    setpwent;
    while (my @user = getpwent) { if ($user[3] == $group) { return 0 if $user[2] != $uid; $primary = 1 } }
    return @members ? "@members" eq $name : $primary;
}
