# requires: sections programs ./load
# Runs the validator of a running service. Arguments: the scope (see LoadScope.java), the unit, the validator, then the
# service's files and directories.
my ($scope, $unit, $validator, @paths) = @ARGV;
my (undef, @since) = running_unit($unit) or finish("stopped");
my @changed = found(\@paths, "!", "-type", "d", "!", "-name", ".*", @since);
finish("loaded") if !@changed && $scope eq "changed";
section("changed", join "\n", sort @changed);
# chronyd prints its entire configuration on standard output.
my ($text, $status) = output("sh", "-c", "$validator >/dev/null");
my ($error) = ($text =~ /^(?:[\d:, -]+\S+\s+\[\d+\]: )?(.*error.*)/mi, $text =~ /(.+)\s*\z/, "exit status $status");
# fail2ban quotes a value that it cannot expand, which may be a secret.
$error =~ s/,? (?:found|Raw value):.*|contains an interpolation key.*//;
section("rejected", substr $error, 0, 300) if $status;
finish("examined");
