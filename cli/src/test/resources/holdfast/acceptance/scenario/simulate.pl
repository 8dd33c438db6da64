# Compiles two firewall files without loading them, and prints the lines "SOURCE PROTOCOL PORT" of the input that Proxmox VE's
# simulator accepts. Arguments: the paths of cluster.fw and host.fw, and the local network. Requires PVE::FirewallSimulator.
my ($cluster_file, $host_file, $local_network) = @ARGV;
PVE::Cluster::cfs_update();
PVE::Firewall::local_network($local_network);
my $cluster = PVE::Firewall::load_clusterfw_conf($cluster_file);
my $guests = { qemu => {}, lxc => {}, testdir => $cluster_file =~ s{/[^/]*$}{}r };
my ($rules, $sets) = PVE::Firewall::compile($cluster, PVE::Firewall::load_hostfw_conf($cluster, $host_file), $guests);
while (my $line = readline STDIN) {
    my ($source, $protocol, $port) = split " ", $line;
    my $packet = { from => "outside", to => "host", action => "QUERY", source => $source, proto => $protocol, sport => 49_999, dport => $port };
    PVE::FirewallSimulator::reset_trace();
    print $line if PVE::FirewallSimulator::simulate_firewall($rules->{filter}, $sets, "203.0.113.1", $guests, $packet) eq "ACCEPT";
}
