# requires: sections files datacenter etc-pve
# Prints the settings of the cluster resource scheduler.
mounted();
section("crs", datacenter_value(needed("/etc/pve/datacenter.cfg"), "crs"));
