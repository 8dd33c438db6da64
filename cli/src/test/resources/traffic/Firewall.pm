package PVE::Firewall;

# Replays what the genuine module compiled. Each line of the recording has the part, the chain or set, and one entry.

use strict;
use warnings;
use PVE::Cluster;

sub load_clusterfw_conf { return {} }
sub load_hostfw_conf { return {} }

sub compile {
    my %parts;
    open(my $in, '<', '/root/compiled') or die "/root/compiled: $!\n";
    while (<$in>) {
        my ($part, $name, $entry) = /^(\S+) (\S+) ?(.*)/ or next;
        push @{ $parts{$part}{$name} }, $entry || ();
    }
    close($in);
    return ({ filter => $parts{ipv4} }, $parts{set}, { filter => $parts{ipv6} });
}

1;
