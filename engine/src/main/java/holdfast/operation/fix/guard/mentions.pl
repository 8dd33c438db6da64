# requires: directories
# Arguments: a pattern, then files and directories. Prints FILE:LINE for the first line of each file that matches,
# without comments. Scripts call other scripts, so the text files that these files name are searched too.
my ($pattern, @start) = @ARGV;
my %seen;

sub lines_of {
    my ($path) = @_;
    open(my $in, "<:raw", $path) or die "$path: $!\n";
    my @lines = <$in>;
    close($in) or die "$path: $!\n";
    return @lines;
}

# A named path on a network file system is not touched, because that could hang or mount it.
my @remote = map { m{^\S+ (/\S+) (?:nfs|cifs|smb|ceph|autofs|9p|fuse[.])} ? quotemeta $1 =~ s/\\040/ /gr : () } lines_of("/proc/self/mounts");
my $ignored = join "|", qw(/proc /sys /dev /run /var/log /etc/pve/priv), @remote;

# Expands a path with * in one of its parts.
sub expanded {
    my ($path) = @_;
    return if $path =~ m{^(?:$ignored)(?:/|\z)};
    my ($parent, $name, $rest) = $path =~ m{^([^*]*)/([^/]*[*][^/]*)([^*]*)\z} or return $path;
    my $wanted = quotemeta($name) =~ s/\\[*]/.*/gr;
    return map { expanded("$parent/$_$rest") } grep { /^$wanted\z/ && !/[*]/ } entries($parent);
}

# A relative path, or one that starts with a variable, is tried in each directory that it could refer to.
sub named {
    my ($path, $owner, $text) = @_;
    my $word = qr/[\w.@+*-]+/;
    my @directories = ($path =~ s{/[^/]*\z}{}r, (getpwuid $owner)[7] // (), $text =~ m{(?:\bcd\s+|WorkingDirectory=)["']?((?:/$word)+)}g);
    my @absolute = $text =~ m{(?<![\w.~*\})/])(?:/$word)+}g;
    my @relative = ($text =~ m{(?:[~\})]|\$\w+|(?<![\w./-])[.])"?/($word(?:/$word)*)}g, $text =~ m{(?:^|\s)($word(?:/$word)+)}g,
        $text =~ /^\s*(?:include|source|[.])\s+"?($word)"?\s*$/mgi);
    push @absolute, map { "$_/*" } $text =~ m{\brun-parts\s+(?:-\S+\s+)*((?:/$word)+)}g;
    for my $directory (@directories) { push @absolute, map { "$directory/$_" } @relative }
    return map { expanded($_) } @absolute;
}

sub search {
    my ($path, $depth) = @_;
    my ($device, $inode, undef, undef, $owner) = stat $path or return;
    return if !(-d _ ? $depth == 0 : -f _ && -s _ < 1_000_000) || $seen{"$device $inode"}++;
    if (-d _) {
        my $names = read_directory($path) // die "$path: $!\n";
        return map { ["$path/$_", 0] } grep { !/~\z|[.]dpkg-\w+\z/ } @$names;
    }
    my @lines = lines_of($path);
    return if grep { /\0/ } @lines;
    s/(?:^|\s)#(?!!).*// for @lines;
    my ($first) = grep { $lines[$_] =~ /$pattern/ } 0 .. $#lines;
    print "$path:", $first + 1, "\n" if defined $first;
    return $depth == 3 ? () : map { [$_, $depth + 1] } named($path, $owner, join "", @lines);
}

my @queue = map { [$_, 0] } @start;
while (my $next = shift @queue) { push @queue, search(@$next) }
