# requires: sections files directories own-addresses
# Counts API usage by account, address and day. A node may have a million lines, so a line is fully parsed only if its
# prefix before the hour is new. The two newest files are always read (of an oversized one, the last four times $bytes),
# and older files until the total reaches $bytes.
# $before may hold the position of an earlier count: the file, the offset, a checksum, and the logins not yet attributed
# to a user. Only lines after that position are then counted.
my ($rows, $bytes) = @ARGV;
my ($former, $offset, $sum, @waiting) = split / /, $ENV{before} // "";
my $folder = "/var/log/pveproxy";
give_up("$folder/access.log does not exist", 44) unless -e "$folder/access.log";
my @rotated = sort { (stat "$folder/$b")[9] <=> (stat "$folder/$a")[9] || $a cmp $b } grep { /^access\.log[.-]/ } needed_entries($folder);
my ($keep) = (slurp("/etc/logrotate.d/pve") // "") =~ /^\s*rotate\s+(\d+)/m;
my $is_complete = defined $keep && @rotated < $keep;
my ($read, %uses, %days, %count, $partly, $cut, $bad, $unparsed) = 0;
my %login = map { /^([0-9a-fA-F:.]+)=(\d+)$/ ? ($1 => $2) : () } @waiting;
my %browser;
my $anonymous = ["-", 0, 0, 1, {}];

# Requests from the node's own addresses count as local.
my %own = map { $_ => 1 } own_addresses();

# Returns the counters for lines with this prefix, or nothing if the prefix is not in pveproxy's format.
sub counted {
    my ($start) = @_;
    my ($address, $who, $day, $month, $year) = $start =~ m{^([0-9a-fA-F:.]+) - (\S+) \[(\d\d)/(\d\d)/(\d{4})$} or do {
        # A crash leaves NUL bytes, the last line may be incomplete, and a disconnected client has no address.
        $unparsed++ if !/\0|^- - / && /\S.*\n/;
        return;
    };
    return if $who ne "-" && (length $who > 1000 || $who !~ m{^[^:/]+\@[A-Za-z][A-Za-z0-9._!-]+$});
    $address =~ s/^::ffff://i;
    $address = "127.0.0.1" if $own{lc $address};
    $days{"$year-$month-$day"} = 1;
    # Unauthenticated clients can fill the log with addresses, which must not crowd out authenticated ones.
    my $known = $who ne "-";
    if ($count{$known}++ >= ($known ? $rows : 1000)) {
        $cut ||= $known;
        # A login line has no user name, but must still be examined.
        return $known ? undef : $anonymous;
    }
    my $watched = !$known ? 1 : $who =~ /\@.*!/ ? 0 : 2;
    # Proxmox VE reads names in user.cfg as one character per byte.
    utf8::encode($who);
    return $uses{$start} = ["$who\t$address\t$year-$month-$day", 0, 0, $watched, {}, 0, !$watched && ($address eq "127.0.0.1" || $address eq "::1")];
}

# The requests with which holdfast tests a token on the node itself (ApiCall.java). They are no use of the token.
my $granted = qr{(?:\S*/)?(?:status|firewall/aliases|(?:pools|storage)/[^/ ]+)//};
my $own_test = qr{ "GET /api2/json/(?:(?:version|$granted) HTTP/1\.1" |(?:cluster/status|nodes/[^/ ]+/(?:syslog|apt/update)) HTTP/1\.1" 403 )};

# Detects password logins outside a browser. A login line has no user name, so it is attributed to the next user from
# that address. The web interface uses /api2/extjs; when idle, it renews its ticket through /api2/json and keeps polling
# the task list.
sub watch {
    my ($use, $line, $start, $status) = @_;
    my $address = substr $start, 0, index $start, " ";
    my ($hour, $minute) = substr($line, length $start, 6) =~ /^:(\d\d):(\d\d)$/ or return;
    my $now = $hour * 60 + $minute;
    if ($use->[3] == 1) {
        $login{$address} = $now if $status eq "200" && $line =~ m{ "POST /api2/json/access/ticket[ ?]};
    } elsif ($line =~ m{ "(?:[A-Z]+ /api2/extjs/|GET /api2/json/cluster/tasks[ ?])}) {
        ($use->[3], $browser{$use->[0]}) = (0, 1);
    } elsif (defined(my $since = delete $login{$address})) {
        $use->[4]{sprintf "%02d:%02d", $since / 60, $since % 60}++ if $now - $since == 0 || $now - $since == 1;
    }
}

# The size of a file. For a compressed file, its last four bytes hold the original size.
sub size {
    my ($file) = @_;
    return -s $file // 0 unless $file =~ /\.gz$/;
    my $last;
    open(my $in, "<:raw", $file) or return 0;
    return seek($in, -4, 2) && read($in, $last, 4) ? unpack("V", $last) : 0;
}

# The text before an offset, and its checksum, which detects a replaced file.
sub before {
    my ($in, $at) = @_;
    my ($from, $text) = ($at > 1024 ? $at - 1024 : 0, "");
    seek($in, $from, 0) && defined read($in, $text, $at - $from) or return ("", "");
    return ($text, unpack "%32C*", $text);
}

# Finds where an earlier count ended, searching the uncompressed files from the newest.
sub ended {
    my @newer;
    for my $file (@_) {
        return if $file =~ /\.gz$/;
        push @newer, $file;
        my ($inode, $size) = (stat $file)[1, 7];
        next if $inode ne $former;
        open(my $in, "<:raw", $file) or return;
        return $size >= $offset && (before($in, $offset))[1] eq $sum ? @newer : ();
    }
    return;
}

my (@plain, @packed);
my @all = map { "$folder/$_" } "access.log", @rotated;
my @newer = defined $sum ? ended(@all) : ();
if (@newer) {
    my $new = -$offset;
    $new += -s $_ // 0 for @newer;
    @newer = () if $new > 4 * $bytes;
}
if (@newer) {
    # Days that log rotation has discarded must eventually leave the count too.
    my ($last, $before) = map { (stat $_)[9] } @all > 2 ? @all[-1, -2] : ();
    my @day = localtime(defined $before ? 2 * $last - $before : 0);
    printf "continued\t%04d-%02d-%02d\n", $day[5] + 1900, $day[4] + 1, $day[3];
}
else {
    %login = ();
    for my $file (@all) {
        my $size = size($file);
        if (@plain + @packed > 1 && $read + $size > $bytes) { $is_complete = 0; last }
        $read += $size;
        push @{$file =~ /\.gz$/ ? \@packed : \@plain}, $file;
        if ($file !~ /\.gz$/ && $size > 4 * $bytes) { ($partly, $is_complete) = (1, 0); last }
    }
}
for my $file (@newer ? reverse @newer : (@plain, @packed ? [@packed] : ())) {
    my $in;
    if (ref $file ? !open($in, "-|", "gzip", "-dc", "--", @$file) : !open($in, "<", $file)) { $bad = 1; next }
    if (@newer && $file eq $newer[-1]) { seek($in, $offset, 0) }
    elsif ($partly && $file eq $plain[-1]) { seek($in, -4 * $bytes, 2); <$in> }
    while (<$in>) {
        my $start = substr $_, 0, 12 + index $_, " [";
        my $use = $uses{$start} // counted($start) // next;
        next if $use->[6] && $_ =~ $own_test;
        $use->[1]++;
        my $status = substr $_, 2 + rindex($_, '"'), 3;
        $use->[2]++ if $status eq "401";
        $use->[5]++ if $status eq "403";
        watch($use, $_, $start, $status) if $use->[3];
    }
    if (!ref $file && $file eq $all[0]) {
        my $at = tell $in;
        my ($text, $sum) = before($in, $at);
        my $now = $text =~ /.*\[[^\]:]*:(\d\d):(\d\d):/s ? $1 * 60 + $2 : 0;
        my @used = grep { my $ago = $now - $login{$_}; $ago == 0 || $ago == 1 } sort keys %login;
        print join("\t", "at", join " ", (stat $in)[1], $at, $sum, map { "$_=$login{$_}" } @used[0 .. ($#used < 19 ? $#used : 19)]), "\n";
    }
    %login = () unless @newer;
    close($in) or $bad = 1;
}
print "day\t$_\n" for keys %days;
print "browser\t$_\n" for keys %browser;
for my $use (grep { $_->[1] } values %uses) {
    print join("\t", "use", @$use[0 .. 2]), "\n";
    print join("\t", "denied", @$use[0, 5]), "\n" if $use->[5] && $use->[0] !~ /^-\t/;
    my @at = sort keys %{$use->[4]};
    next unless $use->[3] && @at;
    my $times = 0;
    $times += $_ for values %{$use->[4]};
    print join("\t", "login", $use->[0], $times, join(",", @at[0 .. ($#at < 99 ? $#at : 99)])), "\n";
}
print "whole\n" if $is_complete;
print "partly\n" if $partly;
print "cut\n" if $cut;
print "bad\n" if $bad;
print "unrecognized\t$unparsed lines in $folder are not in pveproxy's format\n" if $unparsed;
print "end\n";
