package PVE::Firewall;

# Stand-in: compiles other files than the active ones, with the functions of the stand-in for pve-firewall.

use strict;
use warnings;
use PVE::Cluster;

require '/usr/sbin/pve-firewall';

my $verbose;

sub set_verbose { ($verbose) = @_; return }
sub load_clusterfw_conf { my ($file) = @_; return $file }

sub load_hostfw_conf {
    my ($cluster, $file) = @_;
    # Prints the invalid lines.
    HoldfastFirewall::rules(HoldfastFirewall::load_config($cluster, $file)) if $verbose;
    return $file;
}

sub compile {
    my $config = HoldfastFirewall::load_config(@_);
    my $chains = HoldfastFirewall::chains($config);
    for my $chain (keys %$chains) { $_ = "-A $chain $_" for @{ $chains->{$chain} } }
    my %sets;
    for (split /\n/, HoldfastFirewall::sets($config)) { push @{ $sets{$2} }, $_ if s/^(\w+) -exist (\S+)/$1 $2/ }
    return ({ filter => $chains }, \%sets, { filter => { 'PVEFW-INPUT' => [], 'PVEFW-FORWARD' => [] } });
}

1;
