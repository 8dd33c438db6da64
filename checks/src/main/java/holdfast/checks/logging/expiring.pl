# requires: directories
# Counts the files that a shorter retention deletes. The arguments are "journal" and the days to keep, or "access-log" and
# the number of rotated files to keep.
my ($log, $kept) = @ARGV;

my (@files, @staying);
if ($log eq "journal") {
    # journald deletes an archived file by the time of its first entry, which its name has in microseconds.
    my $limit = time - $kept * 86_400;
    @files = grep { /-([0-9a-f]{8})([0-9a-f]{8})\.journal$/ && (hex($1) * 2**32 + hex($2)) / 1e6 < $limit }
        map { paths_in($_) } paths_in("/var/log/journal");
} else {
    # The next rotation adds one file. Of numbered files, logrotate deletes only those that it would move to the next number.
    my @rotated = grep { m{/access\.log[.-][^/]+$} } paths_in("/var/log/pveproxy");
    my %number = map { /[.]log[.](\d+)(?:[.]\w+)?$/ ? ($_ => $1) : () } @rotated;
    my @dated = reverse grep { !defined $number{$_} } @rotated;
    @files = (@dated[$kept - 1 .. $#dated], grep { $number{$_} == $kept || $number{$_} == $kept + 1 } keys %number);
    @staying = grep { $number{$_} > $kept + 1 } keys %number;
}
my $bytes = 0;
$bytes += -s $_ || 0 for @files;
print @files ? sprintf("%d %s with %.1f MB", scalar @files, @files == 1 ? "file" : "files", $bytes / 2**20) : "nothing yet";
print "; logrotate leaves the ", scalar @staying, " with a number above ", $kept + 1, " in /var/log/pveproxy, so delete those yourself" if @staying;
print "\n";
