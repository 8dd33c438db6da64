# requires: sections files ./without-secrets
# Prints the node's name and its own copy of corosync.conf, which are also readable without quorum.
if (-e "/usr/bin/pmxcfs") { conf("corosync.conf", "/etc/corosync/corosync.conf") } else { absent("corosync.conf") }
contents("nodename", "/proc/sys/kernel/hostname");
