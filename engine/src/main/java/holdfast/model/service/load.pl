# requires: sections files programs members units
# Functions for the scripts that examine a service's files.

# Ends the script. The state is "stopped", "loaded" or "examined".
sub finish { my ($state) = @_; section("state", $state); exit 0 }

sub must_run {
    my @command = @_;
    my ($text, $status) = output(@command);
    give_up("$command[0] failed: $text") if $status;
    return $text;
}

# Returns the main process of a unit, and the arguments of find for files that changed after its last start or reload.
sub running_unit {
    my ($unit) = @_;
    return if !-d "/run/systemd/system";
    my ($text, $status) = show_units("MainPID,StateChangeTimestamp", "--timestamp=us+utc", $unit);
    give_up("systemd did not report the state of $unit: $text") if $status;
    my ($properties) = unit_properties($text);
    return if !$properties->{MainPID};
    return ($properties->{MainPID}, "-newerct", $properties->{StateChangeTimestamp});
}

# Returns the paths that pass a test of find. Perl's own times have no fractions of a second.
sub found {
    my ($paths, @test) = @_;
    my @existing = grep { -e } @$paths;
    return @existing ? split /\n/, must_run("find", "-H", @existing, @test) : ();
}

# Returns the sockets that a process listens on.
sub sockets_of {
    my ($pid) = @_;
    return map { (split)[3] } grep { /,pid=$pid,/ } split /\n/, must_run("ss", "-ltnpH");
}

# Returns the text of a file in /etc/pve, or an empty one while that hangs or is not mounted.
sub cluster_file {
    my ($name) = @_;
    local ($time_limit, $ENV{HOLDFAST_EXPECTS_TIMEOUT}) = (5, 1);
    return (output(sub { print slurp("/etc/pve/$name") // "" }))[0];
}

# Returns the node's address on the route to a client.
sub address_for {
    my ($client) = @_;
    return (output("ip", "-o", "route", "get", $client))[0] =~ / src (\S+)/;
}

# Returns the address at which the members reach this node, and their addresses. Empty for a standalone node.
sub members {
    my $text = cluster_file(".members");
    my ($name) = own_member_name($text) or return;
    my %address = map { $_->{name} => $_->{address} } grep { $_->{address} } listed_members($text);
    my $own = delete $address{$name} // return;
    return ($own, sort values %address);
}
