# requires: sections files datacenter etc-pve
# Prints the settings of datacenter.cfg for migration and replication.
mounted();
section("settings", datacenter_lines(needed("/etc/pve/datacenter.cfg"), qr/^(?:migration|replication$)/));
