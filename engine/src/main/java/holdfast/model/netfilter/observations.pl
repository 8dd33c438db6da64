# requires: files directories
# Prints the counts of the latest runs of "holdfast firewall observe". The argument is the prefix of their directories.
my ($prefix) = @ARGV;
my @runs = reverse sort map { /^\Q$prefix\E([\w-]+)$/ } entries("/var/lib");
for my $run (splice @runs, 0, 3) {
    my $current = "/run/$prefix$run/counts";
    contents(-e $current ? ("counting $run", $current) : ("counted $run", "/var/lib/$prefix$run/counts"), sub { substr $_[0], 0, 1_500_000 });
}
