# Stand-in for a release without the notification worker. It is its own parser, and accepts every file.
package PVE::Notify;
use strict;
use warnings;

sub read_config { return PVE::Notify->parse_config }
sub parse_config { my ($class) = @_; return bless {}, $class }
sub get_matchers { return [] }

1;
