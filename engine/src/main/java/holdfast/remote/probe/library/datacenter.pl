# Reads datacenter.cfg and Proxmox VE's other files of "key: value" lines, as parse_config of PVE::JSONSchema does.
# The caller reads the file, because /etc/pve can hang. datacenter.cfg may contain a proxy password.

# Returns the key and value of a line, if it sets one.
sub colon_setting {
    my ($line) = @_;
    return $line =~ /^\s*([^#\s]\S*?):\s*(.*?)\s*\z/a;
}

# Returns all settings. The last line for a key wins.
sub datacenter_settings {
    my ($text) = @_;
    return map { colon_setting($_) } split /\n/, $text;
}

# Returns the settings with a matching key as lines.
sub datacenter_lines {
    my ($text, $keys) = @_;
    my %setting = datacenter_settings($text);
    return join "", map { "$_: $setting{$_}\n" } grep { /$keys/ } sort keys %setting;
}

# Returns the value of one setting as a line; empty if it is not set.
sub datacenter_value {
    my ($text, $key) = @_;
    my %setting = datacenter_settings($text);
    return defined $setting{$key} ? "$setting{$key}\n" : "";
}

# Returns the networks for migration and replication.
sub datacenter_networks {
    my ($text) = @_;
    return map { datacenter_value($text, $_) =~ m{network=([0-9a-fA-F.:/]+)} } qw(migration replication);
}
