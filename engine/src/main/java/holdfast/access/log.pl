# Counts who used the API, by address and day. A line is looked at closely only where what stands before the hour is new: a node
# may have a million of them. The two newest files are always read, of one that is too long its last four times $bytes, and
# older ones as long as all together have no more than $bytes. In $before an earlier count may say where it ended: which file, how
# far, a sum of what stands there, and the logins that somebody was still to use; then only what came after it is counted.
my ($rows, $bytes) = @ARGV;
my ($former, $offset, $sum, @waiting) = split / /, $ENV{before} // "";
my $folder = "/var/log/pveproxy";
give_up("$folder/access.log does not exist", 44) unless -e "$folder/access.log";
opendir(my $all, $folder) or give_up("$folder: $!");
my @rotated = sort { (stat "$folder/$b")[9] <=> (stat "$folder/$a")[9] || $a cmp $b } grep { /^access\.log[.-]/ } readdir $all;
my ($keep) = (slurp("/etc/logrotate.d/pve") // "") =~ /^\s*rotate\s+(\d+)/m;
my $whole = defined $keep && @rotated < $keep;
my ($read, %uses, %days, %count, $partly, $cut, $bad, $unparsed) = 0;
my %login = map { /^([0-9a-fA-F:.]+)=(\d+)$/ ? ($1 => $2) : () } @waiting;
my %browser;
my $nobody = ["-", 0, 0, 1, {}];

# Calls to an address of its own stay on the node.
my %own = map { $_ => 1 } own_addresses();

# What is counted of lines that begin so, or nothing where they are none of pveproxy's.
sub counted {
    my ($start) = @_;
    my ($address, $who, $day, $month, $year) = $start =~ m{^([0-9a-fA-F:.]+) - (\S+) \[(\d\d)/(\d\d)/(\d{4})$} or do {
        # A crash leaves NUL bytes, the last line may still be written, and a client that has gone has no address.
        $unparsed++ if !/\0|^- - / && /\S.*\n/;
        return;
    };
    return if $who ne "-" && (length $who > 1000 || $who !~ m{^[^:/]+\@[A-Za-z][A-Za-z0-9._!-]+$});
    $address =~ s/^::ffff://i;
    $address = "127.0.0.1" if $own{lc $address};
    $days{"$year-$month-$day"} = 1;
    # Whoever has no account can fill the log with addresses; that must not hide those who have one.
    my $known = $who ne "-";
    if ($count{$known}++ >= ($known ? $rows : 1000)) {
        $cut ||= $known;
        # The line of a login names nobody: it has to be seen all the same.
        return $known ? undef : $nobody;
    }
    my $watched = !$known ? 1 : $who =~ /\@.*!/ ? 0 : 2;
    # Proxmox VE reads names in user.cfg a character for each byte.
    utf8::encode($who);
    return $uses{$start} = ["$who\t$address\t$year-$month-$day", 0, 0, $watched, {}];
}

# Logins by password outside of a browser. The line of a login names nobody: whoever comes next from there has logged in. The web
# interface logs in and asks by /api2/extjs; left alone, it renews its ticket by /api2/json, and goes on asking for the tasks.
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

# How long a file is; of a packed one, what its last four bytes say.
sub size {
    my ($file) = @_;
    return -s $file // 0 unless $file =~ /\.gz$/;
    my $last;
    open(my $in, "<:raw", $file) or return 0;
    return seek($in, -4, 2) && read($in, $last, 4) ? unpack("V", $last) : 0;
}

# What stands before a place in a file, and a sum of it: another file has another one.
sub before {
    my ($in, $at) = @_;
    my ($from, $text) = ($at > 1024 ? $at - 1024 : 0, "");
    seek($in, $from, 0) && defined read($in, $text, $at - $from) or return ("", "");
    return ($text, unpack "%32C*", $text);
}

# Where an earlier count ended: among the files that are not packed, the newest one first.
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
    # What the logs have thrown away is not to be told for ever.
    my ($last, $before) = map { (stat $_)[9] } @all > 2 ? @all[-1, -2] : ();
    my @day = localtime(defined $before ? 2 * $last - $before : 0);
    printf "continued\t%04d-%02d-%02d\n", $day[5] + 1900, $day[4] + 1, $day[3];
}
else {
    %login = ();
    for my $file (@all) {
        my $size = size($file);
        if (@plain + @packed > 1 && $read + $size > $bytes) { $whole = 0; last }
        $read += $size;
        push @{$file =~ /\.gz$/ ? \@packed : \@plain}, $file;
        if ($file !~ /\.gz$/ && $size > 4 * $bytes) { ($partly, $whole) = (1, 0); last }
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
        $use->[1]++;
        my $status = substr $_, 2 + rindex($_, '"'), 3;
        $use->[2]++ if $status eq "401";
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
for my $use (values %uses) {
    print join("\t", "use", @$use[0 .. 2]), "\n";
    my @at = sort keys %{$use->[4]};
    next unless $use->[3] && @at;
    my $times = 0;
    $times += $_ for values %{$use->[4]};
    print join("\t", "login", $use->[0], $times, join(",", @at[0 .. ($#at < 99 ? $#at : 99)])), "\n";
}
print "whole\n" if $whole;
print "partly\n" if $partly;
print "cut\n" if $cut;
print "bad\n" if $bad;
print "unrecognized\t$unparsed lines in $folder are not in pveproxy's format\n" if $unparsed;
print "end\n";
