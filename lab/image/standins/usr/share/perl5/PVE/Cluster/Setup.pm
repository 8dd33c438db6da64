# Stand-in: a scan reads here that this release cannot renew the cluster CA.
package PVE::Cluster::Setup;
use strict;
use warnings;
1;
