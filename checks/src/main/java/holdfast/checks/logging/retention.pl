# requires: sections files directories programs clocks
# Reads how far back the logs reach. No log line leaves the node. Argument: the required days.
my ($days) = @ARGV;

sub names { my ($directory) = @_; return -d $directory ? needed_entries($directory) : () }
sub head {
    my ($file) = @_;
    open(my $in, "<:raw", $file) or return "";
    sysread($in, my $text, 256);
    close($in);
    return $text // "";
}

my ($machine) = needed("/etc/machine-id") =~ /^(\w+)/ or give_up("/etc/machine-id is empty");
my $journal = "/var/log/journal/$machine";
my @files = grep { /[.]journal~?$/ } names($journal);
my ($used, $first, $oldest) = (0, 0, time);
for my $name (@files) {
    $used += 512 * ((stat "$journal/$name")[12] // 0);
    next unless $name =~ /^system/;
    # The header has the sequence number and the time of the file's first entry.
    my $header = head("$journal/$name");
    next if length $header < 192;
    my ($number, $microseconds) = unpack "x168 Q< x8 Q<", $header;
    ($first, $oldest) = ($number, int($microseconds / 1e6)) if $number && $microseconds / 1e6 < $oldest + 1;
}
# After a change of Storage, the former file can remain.
my ($disk, $memory) = map { (stat "$_/system.journal")[9] // 0 } $journal, "/run/log/journal/$machine";
my @lines = ("stored " . ($disk && $disk >= $memory ? "disk" : "memory"));
if ($first > 1 && time - $oldest < $days * 86_400) {
    local $time_limit = 5;
    my ($space, $failed) = output("stat", "-f", "-c", "%S %b %a", $journal);
    give_up("stat failed: $space") if $failed;
    push @lines, "short $oldest $used " . @files . " $space";
}

my @rotated = sort { $a <=> $b } map { (stat "/var/log/pveproxy/$_")[9] // () } grep { /^access[.]log./ } names("/var/log/pveproxy");
push @lines, "rotated " . @rotated . " $rotated[0]" if @rotated;
my ($task) = (head("/var/log/pve/tasks/index.1") . head("/var/log/pve/tasks/index")) =~ /^UPID:[^:]+:\w+:\w+:([0-9A-F]{8}):/;
push @lines, "tasks " . hex $task if defined $task;
section("state", join "\n", @lines);
section("finished");
clocks();
