# requires: files programs
# Returns all rows of a name service database such as passwd, and whether the list is complete: getent may not enumerate
# a directory service.
sub rows_of {
    my ($database) = @_;
    my ($sources) = (slurp("/etc/nsswitch.conf") // "") =~ /^$database:\s*(.*)/m;
    my $local = ($sources // "files") =~ /^(?:(?:files|compat|systemd|mymachines|\[[^\]]*\])\s*)+$/;
    my ($rows, $failed) = $local && defined $sources ? (slurp("/etc/$database"), 0) : output("getent", $database);
    return ($rows, $local) if defined $rows && !$failed;
    return (slurp("/etc/$database") // "", 0);
}
