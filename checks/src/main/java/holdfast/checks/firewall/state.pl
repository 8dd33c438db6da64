# requires: sections files programs clocks corosync-conf datacenter etc-pve ./daemon ./ignored
# Reads the firewall's files and the data that its fix needs.
mounted();
contents("cluster.fw", "/etc/pve/firewall/cluster.fw");
contents("host.fw", "/etc/pve/local/host.fw");
contents("misplaced", "/etc/pve/firewall/host.fw") if -e "/etc/pve/firewall/host.fw";
my $is_enabled = needed("/etc/pve/firewall/cluster.fw") =~ /^[ \t]*enable:[ \t]*1\b/mi;
if (my $error = uses_nftables() ? rejection() : $is_enabled && load_error()) { section("rejection", $error) }
ignored_lines();
# Query nftables only if it is in use: listing a missing table would load its kernel module.
if (needed("/etc/pve/local/host.fw") =~ /^[ \t]*nftables:[ \t]*1/mi && installed("nft")) { command_section("nft", "nft", "-t", "list", "table", "inet", "proxmox-firewall") }
section("back-end", "", -x "/usr/libexec/proxmox/proxmox-firewall" ? 0 : 1);
section("connection", $ENV{SSH_CONNECTION});
my ($me) = (slurp("/proc/sys/kernel/hostname") // "") =~ /^([^.\n]+)/;
command_section("self", "getent", "ahosts", $me // "localhost");
section("networks", datacenter_lines(needed("/etc/pve/datacenter.cfg"), qr/^(?:migration|replication)$/));
# The networks of Ceph's servers and clients.
section("storage", join "", map { /^\s*(?:public|cluster)[ _]network\s*=\s*([0-9a-fA-F.:\/, ]+)/ ? "$1\n" : () } split /\n/, needed("/etc/pve/ceph.conf"));
my $names = "";
for (grep { /^[\w.-]+\z/a && /[^\d.]/ } corosync_addresses(needed("/etc/corosync/corosync.conf"))) {
    $names .= "$_ $1\n" if (output("getent", "ahosts", $_))[0] =~ /^([0-9a-fA-F.:]+)/;
}
section("names", $names);
clocks();
section("finished");
