# requires: datacenter
# Prints the networks for migration and replication, for health.sh. "perl -0777 -n" passes the text of datacenter.cfg.
print "\@network $_\n" for datacenter_networks($_);
