package PVE::Cluster;

# Stand-in: the lab reads /etc/pve directly and has no cache to update.

use strict;
use warnings;

sub cfs_update { return }

1;
