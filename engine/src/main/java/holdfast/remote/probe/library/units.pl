# requires: programs
# Reads the state of systemd units. UnitProperties.java parses the same output on the controller.

# Returns the output and exit status of systemctl for these properties, which are separated by commas.
sub show_units {
    my ($properties, @arguments) = @_;
    return output("systemctl", "show", "-p", $properties, @arguments);
}

# Returns the properties of each unit in that output, in order.
sub unit_properties {
    my ($text) = @_;
    return map { +{/^(\w+)=(.*)/mg} } split /\n\n/, $text;
}
