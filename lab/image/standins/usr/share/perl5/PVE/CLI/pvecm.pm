# Stand-in: a scan reads here that this release cannot rotate the cluster CA.
package PVE::CLI::pvecm;
use strict;
use warnings;
1;
