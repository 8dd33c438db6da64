package PVE::APIServer::Utils;

# Stand-in for the parser of /etc/default/pveproxy: a shell reads the file, and a boolean other than 0 or 1 is fatal.

use strict;
use warnings;

my @switches = qw(HONOR_CIPHER_ORDER COMPRESSION DISABLE_TLS_1_2 DISABLE_TLS_1_3);

sub read_proxy_config {
    my ($name) = @_;
    my %set;
    for my $key ('CIPHERS', @switches) {
        open(my $shell, '-|', 'bash', '-c', '[ ! -f "$0" ] || . "$0"; printf %s "${!1}"', "/etc/default/$name", $key) or die "bash: $!\n";
        my $value = do { local $/; <$shell> } // '';
        $set{$key} = $value if $value ne '';
    }
    for my $key (grep { defined $set{$_} } @switches) {
        die "unknown value '$set{$key}' - use 0 or 1\n" if $set{$key} !~ /^[01]$/;
    }
    return \%set;
}

1;
