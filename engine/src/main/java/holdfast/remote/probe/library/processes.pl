# requires: files directories
# The PIDs of all processes with a matching name, including those in containers.
sub processes {
    my ($named) = @_;
    my @pids = sort { $a <=> $b } grep { /^\d+$/ } needed_entries("/proc");
    return grep { (slurp("/proc/$_/comm") // "") =~ /^(?:$named)$/ } @pids;
}
