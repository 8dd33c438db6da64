# requires: sections files directories
# Lists the database files that pmxcfs has open, as the kernel names them.
my ($pid) = (slurp("/run/pve-cluster.pid") // "") =~ /^(\d+)/ or give_up("pve-cluster is not running");
my $open = read_directory("/proc/$pid/fd") // give_up("pve-cluster is not running");
my %files = map { (readlink("/proc/$pid/fd/$_") // "") =~ m{/(config\.db[^/]*)\z} ? ("$1\n" => 1) : () } @$open;
section("open", join "", sort keys %files);
section("finished");
