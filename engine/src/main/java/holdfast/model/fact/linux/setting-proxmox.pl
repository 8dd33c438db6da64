# requires: datacenter lines
# Parsers for setting.pl: the two formats of Proxmox VE.

sub proxmox_lines {
    my ($file) = @_;
    die "/etc/pve is not mounted: pve-cluster is not running\n" if index($file, "/etc/pve/") == 0 && !-e "/etc/pve/local";
    return grep { $_->[1] !~ /^\s*#/ } numbered_lines($file);
}

sub colon_settings {
    my ($file) = @_;
    my @entries;
    for my $line (proxmox_lines($file)) {
        my ($key, $value) = colon_setting($line->[1]) or next;
        push @entries, [$key, "set", $file, $line->[0], "", $value];
    }
    return @entries, -e $file ? [undef, "target", $file] : ();
}

# As PVE::SectionConfig: only an empty line ends a section, and the first line for a key wins.
sub section_settings {
    my ($file) = @_;
    my (%sections, $id);
    for my $line (proxmox_lines($file)) {
        my ($number, $text) = @$line;
        if ($text eq "") { undef $id; next }
        next if $text !~ /\S/;
        if (defined $id) {
            my ($key, $value) = $text =~ /^\s+(\S+)(?:\s+(.*\S))?\s*\z/ or not_understood($file, $number);
            unshift @{ $sections{$id} }, [$key, "set", $file, $number, $id, $value // 1];
        } else {
            (my $type, $id) = $text =~ /^(\S+):\s*(\S+)\s*\z/ or not_understood($file, $number);
            $sections{$id} = [[undef, "section", $file, $number, $id, $type]];
        }
    }
    return map { @{ $sections{$_} } } sort keys %sections;
}
