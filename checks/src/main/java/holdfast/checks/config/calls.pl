# requires: sections
# Prints the API calls that can change the watched configuration, from the position of the previous scan on. Query strings
# stay on the node.
my ($inode, $offset) = ($ENV{before} // "") =~ /^(\d+) (\d+)$/;
my $chunk = 4 * 2**20;
my $watched = join "|", "access/(?:users|groups|roles|acl|domains|tfa/)", "pools", "storage", "cluster/(?:firewall|backup|jobs|options|notifications)",
    "nodes/[\\w.-]+/(?:firewall|network|qemu|lxc)";
my $of_guest = qr{config|firewall|clone|snapshot/[^/]+/rollback};
my (@calls, $position);
my @logs = grep { -f } "/var/log/pveproxy/access.log.1", "/var/log/pveproxy/access.log";
shift @logs if @logs > 1 && defined $inode && (stat $logs[1])[1] == $inode;
for my $log (@logs) {
    open(my $in, "<:raw", $log) or next;
    my ($id, $size) = (stat $in)[1, 7];
    my $end = defined $inode && $id == $inode && $offset <= $size ? $offset : 0;
    while (my $text = lines_at($in, $end)) { $end += length $text; add_calls($text) }
    close($in);
    $position = "$id $end";
}

# The next complete lines. The last line of a log can still be incomplete.
sub lines_at {
    my ($in, $start) = @_;
    seek($in, $start, 0);
    read($in, my $text, $chunk) or return "";
    return substr $text, 0, rindex($text, "\n") + 1 || (length $text == $chunk ? $chunk : 0);
}

sub add_calls {
    my ($text) = @_;
    while ($text =~ m{\] "(?:PUT|POST|DELETE) /api2/}g) {
        my $from = rindex($text, "\n", pos $text) + 1;
        my $line = substr($text, $from, index($text, "\n", $from) - $from);
        next if $line =~ m{/(?:qemu|lxc)/\d+/(?!$of_guest)};
        my ($address, $user, $time, $request) = $line =~ /^(?:::ffff:)?(\S+) - (\S+) \[([^\]]+)\] "([^"]*)" 200 / or next;
        my ($method, $format, $path) = $request =~ m{^(\w+) /api2/(\w+)(/(?:$watched)[^\s?]{0,200})} or next;
        push @calls, "$time\t$user\t$address\t$method\t$path\t$format\n";
    }
    return;
}
section("position", $position);
section("calls", join "", @calls > 200 ? @calls[-200 .. -1] : @calls);
