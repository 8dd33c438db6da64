# requires: sections files
# The PIDs of all processes with a matching name, including those in containers.
sub processes {
    my ($named) = @_;
    opendir(my $all, "/proc") or give_up("/proc: $!");
    return grep { /^\d+$/ && (slurp("/proc/$_/comm") // "") =~ /^(?:$named)$/ } readdir $all;
}
