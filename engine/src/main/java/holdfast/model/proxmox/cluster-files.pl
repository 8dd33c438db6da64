# requires: sections files etc-pve ./without-secrets
# Prints the cluster data in /etc/pve.
mounted();
conf("corosync.conf", "/etc/pve/corosync.conf");
contents("vmlist", "/etc/pve/.vmlist");
contents("manager", "/etc/pve/ha/manager_status");
opendir(my $nodes, "/etc/pve/nodes") or give_up("/etc/pve/nodes: $!");
my ($agents, $failed) = ("", 0);
for my $node (sort readdir $nodes) {
    my $file = "/etc/pve/nodes/$node/lrm_status";
    next unless -e $file;
    my $text = slurp($file);
    if (defined $text) { $agents .= "$node\t$text\n" } else { ($agents, $failed) = ("$file: $!", 1); last }
}
section("agents", $agents, $failed);
section("now", time);
contents("authority", "/etc/pve/pve-root-ca.pem", \&certificates);
section("finished");
