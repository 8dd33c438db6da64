# Counts the files that a shorter retention deletes. The arguments are "journal" and the days to keep, or "access-log" and
# the number of rotated files to keep.
my ($log, $kept) = @ARGV;

sub paths_in {
    my ($directory) = @_;
    opendir(my $all, $directory) or return;
    return map { "$directory/$_" } sort grep { !/^\./ } readdir $all;
}

my @files;
if ($log eq "journal") {
    # journald deletes an archived file by the time of its first entry, which its name has in microseconds.
    my $limit = time - $kept * 86_400;
    @files = grep { /-([0-9a-f]{8})([0-9a-f]{8})\.journal$/ && (hex($1) * 2**32 + hex($2)) / 1e6 < $limit }
        map { paths_in($_) } paths_in("/var/log/journal");
} else {
    # The next rotation adds one file.
    my @newest_first = sort { -M $a <=> -M $b } grep { m{/access\.log[.-][^/]+$} } paths_in("/var/log/pveproxy");
    @files = @newest_first[$kept - 1 .. $#newest_first];
}
my $bytes = 0;
$bytes += -s $_ || 0 for @files;
print @files ? sprintf("%d %s with %.1f MB\n", scalar @files, @files == 1 ? "file" : "files", $bytes / 2**20) : "nothing yet\n";
