# requires: sections files
# Prints the node's clocks as sections on standard error, which is always sent; on standard output they would make every
# output differ. Call this last, because the first line of standard error is used as the error message.
sub clocks {
    local *STDOUT = *STDERR;
    print "\n";
    contents("uptime", "/proc/uptime");
    return section("now", time);
}
