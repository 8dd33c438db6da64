sub mounted { -e "/etc/pve/local" or give_up("/etc/pve is not mounted: pve-cluster is not running", 45) }
