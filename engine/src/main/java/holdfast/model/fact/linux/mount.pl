# requires: sections files fact-rows
# Arguments: paths. Prints the mount that is visible at each. Only the kernel's table is read: a mount may be hung.
my (%child, %known, @roots);
for (split /\n/, slurp("/proc/self/mountinfo") // give_up("/proc/self/mountinfo: $!")) {
    my ($before, $after) = split / - /, $_, 2;
    my ($id, $parent, undef, undef, $point, $options) = split / /, $before;
    my ($type, $source, $shared) = split / /, $after // "";
    give_up("unexpected line in /proc/self/mountinfo: $_") unless defined $options && defined $shared;
    s/\\([0-7]{3})/chr oct $1/ge for $point, $source;
    $known{$id} = 1;
    $child{"$parent $point"} = [$id, $type, $source, $options, $shared] if $id != $parent;
    push @roots, [$id, $parent, $type, $source, $options, $shared] if $point eq "/";
}
my ($root) = grep { $_->[0] == $_->[1] || !$known{ $_->[1] } } @roots;
give_up("/proc/self/mountinfo has no root file system") unless $root;

# Follows the path as the kernel does, because a mount can hide those at or below its mount point.
each_subject(sub {
    my ($path) = @_;
    my ($mount, $at) = ([@$root[0, 2 .. 5]], "/");
    my @parts = $path =~ m{(/[^/]+)}g;
    for my $point ("/", map { join "", @parts[0 .. $_] } 0 .. $#parts) {
        while (my $over = $child{"$mount->[0] $point"}) { ($mount, $at) = ($over, $point) }
    }
    row(@$mount[1 .. 4]) if $at eq $path;
});
