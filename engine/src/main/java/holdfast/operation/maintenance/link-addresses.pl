# requires: files corosync-conf
# Prints the addresses of all members' corosync links, one on each line.
print "$_\n" for corosync_addresses(needed("/etc/corosync/corosync.conf"));
