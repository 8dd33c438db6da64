# requires: programs
# Returns the output and status of an apt program. apt validates and reuses its cache of the lists, but reads dpkg's
# status itself. It writes neither cache if the directory of pkgcache is missing; an empty pkgcache is not enough.
sub apt_query {
    my ($program, @arguments) = @_;
    my ($text, $status);
    # A truncated cache can crash apt.
    for my $cache ("/var/cache/apt/srcpkgcache.bin", "") {
        my @options = map { ("-o", $_) } "Dir::Cache=/proc/none", "Dir::Cache::pkgcache=none", "Dir::Cache::srcpkgcache=$cache";
        ($text, $status) = output($program, @options, @arguments);
        last if !$status;
    }
    return ($text, $status);
}
