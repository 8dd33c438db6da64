# requires: sections directories own-addresses
# Prints one page of the authenticated API calls in the access log, oldest first, and the cursor of the next page.
# A cursor identifies a file by the checksum of its first line, which survives rotation and compression.
my ($bytes, $period, $cursor, $reads, $by, $from, $pattern) = @ARGV;
my ($since, $resumed, $offset, $former_name) = $cursor ? split / /, $cursor : time - $period;
my $folder = "/var/log/pveproxy";
my %decompressor = (gz => "gzip", xz => "xz", zst => "zstd", bz2 => "bzip2");
my $deadline = time + 60 * ($ENV{HOLDFAST_TIME_FACTOR} // 1);
my $stamp_format = qr{\d\d/\d\d/\d{4}:\d\d:\d\d:\d\d [-+]\d{4}};
my ($unparsed, $last_stamp, $last_time) = (0, "", 0);

sub seconds {
    my ($stamp) = @_;
    my ($day, $month, $year, $hour, $minute, $sec, $zone) = $stamp =~ /([-+]?\d+)/g;
    if ($month <= 2) { $year--; $month += 12 }
    my $days = 365 * $year + int($year / 4) - int($year / 100) + int($year / 400) + int((153 * ($month - 3) + 2) / 5) + $day - 719_469;
    return $days * 86_400 + ($hour - int($zone / 100)) * 3600 + ($minute - ($zone - 100 * int($zone / 100))) * 60 + $sec;
}

# A name is in Latin-1, or in UTF-8 if it came from a directory.
sub as_utf8 { my ($text) = @_; utf8::decode($text); utf8::encode($text); return $text }

sub age { my ($name) = @_; return $name =~ /log\.(\d+)/ ? $1 : $name =~ /log-([\d-]+)/ ? 1e15 - ($1 =~ tr/-//dr) : 0 }

sub names {
    my @names = sort { age($b) <=> age($a) || $a cmp $b } grep { /^access\.log(?:[.-]\d[\d-]*(?:\.\w+)?)?$/ } needed_entries($folder);
    return @names;
}

sub listing { return join " ", map { "$_=" . ((stat "$folder/$_")[1] // "") } names() }

sub opened {
    my ($name) = @_;
    my $program = $decompressor{$name =~ s/.*\.//r};
    my %file = (name => $name, packed => $program, changed => (stat "$folder/$name")[9] // 0);
    my $is_open = $program ? open($file{in}, "-|", $program, "-dc", "--", "$folder/$name") : open($file{in}, "<", "$folder/$name");
    return {%file, id => "", failed => 1} unless $is_open;
    $file{first} = readline($file{in}) // return {%file, id => "", failed => !close($file{in})};
    $file{id} = 0;
    $file{id} = ($file{id} * 257 + $_) % 35_184_372_088_777 for unpack "C*", substr $file{first}, 0, 4096;
    return \%file;
}

# Opens all files before reading any, so that a rotation cannot move lines out of sight.
sub snapshot {
    for (1 .. 5) {
        my $before = listing();
        my @opened = map { opened($_) } names();
        return @opened if listing() eq $before && grep { $_->{name} eq "access.log" } @opened;
        sleep 1;
    }
    return give_up("$folder/access.log is missing or is being rotated; try again");
}

# Returns the row for a line, or nothing. A query string can contain a ticket or password, so it stays on the node.
sub row {
    my ($line) = @_;
    my ($address, $who, $stamp, $request, $status) = $line =~ /^\0*(\S+) - (\S+) \[($stamp_format)\] "(.*)" (\d{3}) \S+$/o;
    if (!defined $status) { $unparsed++ if $line =~ /[^\s\0].*\n/; return }
    ($last_stamp, $last_time) = ($stamp, seconds($stamp)) if $stamp ne $last_stamp;
    return if $last_time < $since || $who eq "-";
    $address =~ s/^::ffff://i;
    $who = as_utf8($who);
    return if ($from && lc $address ne $from) || ($by && index("$who!", "$by!") != 0);
    # Like pveproxy, which accepts any text around the request and logs the entire line.
    my ($method, $path) = $request =~ m{(\S+) (\S+) HTTP/\d+\.\d+};
    if (($method // "") !~ /^[A-Z]+$/) { $unparsed++; return }
    return if !$reads && $method eq "GET";
    $path =~ s/%([[:xdigit:]]{2})/chr hex $1/ge;
    $path =~ s/[?#&;=\x00-\x1f].*//s;
    # The web interface's formats report errors with status 200 too.
    $status = "unknown" if $status eq "200" && $path =~ m{/api2/+(?:extjs|htmljs)/};
    $path =~ s{^.*?/api2/+\w+}{};
    $path =~ tr{/}{}s;
    $path =~ s/[[:xdigit:]]{8}(?:-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}/(hidden)/g;
    $path =~ s/(?<!UPID:)PVE[A-Z]*:.*/(hidden)/;
    $path = as_utf8(substr $path, 0, 500);
    return if $pattern && $path !~ /$pattern/o;
    return join("\t", "call", $last_time, $who, $address, "$method $path", $status) . "\n";
}

sub skip_to {
    my ($file, $position) = @_;
    return seek $file->{in}, $position, 0 unless $file->{packed};
    my $remaining = $position - length $file->{first};
    while ($remaining > 0) { $remaining -= read($file->{in}, my $skipped, $remaining < 65_536 ? $remaining : 65_536) || last }
    return;
}

# Prints the rows of a file. Returns the position at which the page ended, or nothing at the end of the file.
sub page {
    my ($file, $position) = @_;
    my ($in, $count) = ($file->{in}, 0);
    skip_to($file, $position) if $position;
    my $line = $position ? readline $in : $file->{first};
    # A filter by a name in ASCII can reject most lines without parsing them.
    my $needle = $by =~ /[\x80-\xff]/ ? "" : $by;
    while (defined $line) {
        $position += length $line;
        my $is_skipped = !$reads && $line =~ m{^\S+ - \S+ \[[^\]]+\] "GET \S+ HTTP/\d+\.\d};
        if (!$is_skipped && index($line, $needle) >= 0 && defined(my $row = row($line))) {
            print $row;
            return $position if ($bytes -= length $row) < 0;
        }
        return $position if !(++$count & 0xffff) && time > $deadline;
        $line = readline $in;
    }
    print "unreadable\t$file->{name}\n" unless close $in;
    return;
}

my @files = snapshot();
print "unreadable\t$_->{name}\n" for grep { $_->{failed} && $_->{changed} >= $since } @files;
# While logrotate compresses a file, both forms exist.
my %seen;
@files = grep { $_->{id} ne "" && !$seen{$_->{id}}++ } @files;
if (!$cursor) {
    print "own\t$_\n" for own_addresses();
    my ($oldest) = map { $_->{first} =~ /\[($stamp_format)\]/ } @files;
    print "begins\t", seconds($oldest), "\n" if $oldest;
}
elsif ($seen{$resumed}) {
    shift @files while $files[0]{id} ne $resumed;
    print "rotated\n" if $files[0]{name} ne $former_name;
}
else { print "lost\n" }
for my $file (grep { $_->{changed} >= $since } @files) {
    my $position = page($file, $cursor && $file->{id} eq $resumed ? $offset : 0) // next;
    print "next\t$since $file->{id} $position $file->{name}\n";
    last;
}
print "unparsed\n" if $unparsed;
print "end\n";
