# requires: sections files directories etc-pve ./without-secrets
# Prints the cluster data in /etc/pve.
mounted();
conf("corosync.conf", "/etc/pve/corosync.conf");
contents("vmlist", "/etc/pve/.vmlist");
contents("manager", "/etc/pve/ha/manager_status");
my ($agents, $failed) = ("", 0);
for my $node (needed_entries("/etc/pve/nodes")) {
    my $file = "/etc/pve/nodes/$node/lrm_status";
    next unless -e $file;
    my $text = slurp($file);
    if (defined $text) { $agents .= "$node\t$text\n" } else { ($agents, $failed) = ("$file: $!", 1); last }
}
section("agents", $agents, $failed);
section("now", time);
contents("authority", "/etc/pve/pve-root-ca.pem", \&certificates);
section("finished");
