# requires: sections
# Ends the script unless the cluster file system is mounted.
sub mounted { return -e "/etc/pve/local" || give_up("/etc/pve is not mounted: pve-cluster is not running", 45) }
