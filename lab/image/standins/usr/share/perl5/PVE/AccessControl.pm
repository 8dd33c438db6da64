package PVE::AccessControl;

# Stand-in for the function that lets root create an API ticket without a password.

use strict;
use warnings;
use HoldfastNodeApi;

sub assemble_ticket { return HoldfastNodeApi::ticket('', $_[0]) }

1;
