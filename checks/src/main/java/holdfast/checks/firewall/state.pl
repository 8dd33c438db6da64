# What the firewall's files say, and what a fix of it has to know. Files and C programs only. Given: sections.pl,
# etc-pve.pl.
mounted();
contents("cluster.fw", "/etc/pve/firewall/cluster.fw");
contents("host.fw", "/etc/pve/local/host.fw");
# Asked for only where it is in charge: a table that is not there would have its module loaded.
if (needed("/etc/pve/local/host.fw") =~ /^[ \t]*nftables:[ \t]*1/mi && installed("nft")) { told("nft", "nft", "-t", "list", "table", "inet", "proxmox-firewall") }
section("back-end", "", -x "/usr/libexec/proxmox/proxmox-firewall" ? 0 : 1);
section("connection", $ENV{SSH_CONNECTION});
my ($me) = (slurp("/proc/sys/kernel/hostname") // "") =~ /^([^.\n]+)/;
told("self", "getent", "ahosts", $me // "localhost");
# datacenter.cfg may hold a proxy's password: two lines of it.
section("networks", join "", map { /^(?:migration|replication):/ ? "$_\n" : () } split /\n/, needed("/etc/pve/datacenter.cfg"));
# Ceph's servers and clients come from these.
section("storage", join "", map { /^\s*(?:public|cluster)[ _]network\s*=\s*([0-9a-fA-F.:\/, ]+)/ ? "$1\n" : () } split /\n/, needed("/etc/pve/ceph.conf"));
my $names = "";
for (needed("/etc/corosync/corosync.conf") =~ /^[ \t]*(?:ring|link)[0-7]_addr:[ \t]+([A-Za-z0-9._-]*[^0-9.\s][A-Za-z0-9._-]*)[ \t]*$/mg) {
    $names .= "$_ $1\n" if (output("getent", "ahosts", $_))[0] =~ /^([0-9a-fA-F.:]+)/;
}
section("names", $names);
clocks();
section("finished");
