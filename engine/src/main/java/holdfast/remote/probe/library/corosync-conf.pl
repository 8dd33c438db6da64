# Reads corosync.conf as corosync does (exec/coroparse.c). CorosyncConf.java parses it on the controller.

# Returns the options of each section with this path, such as "totem.interface". Only entire lines are comments, an opening
# brace takes precedence over a colon, and the last of two equal keys wins. The byte A0 is white space.
sub corosync_sections {
    my ($text, $path) = @_;
    my (@open, @sections, $has_stray_brace);
    for my $line (grep { !/^#/ } map { s/^[ \t\xa0]+|[ \t\xa0\r]+\z//gr } split /\n/, $text) {
        if ($line =~ /^(.*?)[ \t\xa0:]*[{]/) {
            push @open, { name => $1, path => @open ? "$open[-1]{path}.$1" : $1, options => {} };
            push @sections, $open[-1];
        }
        elsif ($line =~ /^(.*?)[ \t\xa0]*:[ \t\xa0]*(.*)/) { $open[-1]{options}{$1} = $2 if @open }
        elsif ($line =~ /[}]/) { pop @open or $has_stray_brace = 1 }
    }
    # corosync refuses unbalanced braces, but may still run with these addresses. Only a section's own name is reliable then.
    my ($field, $wanted) = @open || $has_stray_brace ? ("name", $path =~ s/.*[.]//r) : ("path", $path);
    return map { $_->{options} } grep { $_->{$field} eq $wanted } @sections;
}

# Returns each node's name, and its addresses by link and as a list. A node without a name uses ring0_addr. Some tools of
# Proxmox VE also accept linkN_addr, but corosync creates no link for it (exec/totemconfig.c).
sub corosync_nodes {
    my ($text) = @_;
    my @nodes;
    for my $options (corosync_sections($text, "nodelist.node")) {
        my %links = map { $_ => $options->{"ring${_}_addr"} } grep { length $options->{"ring${_}_addr"} } 0 .. 7;
        push @nodes, { name => $options->{name} // $links{0} // "", links => \%links, addresses => [@links{ sort keys %links }] };
    }
    return @nodes;
}

# Returns the addresses of all nodes. Each of them can be a host name.
sub corosync_addresses {
    my ($text) = @_;
    return map { @{ $_->{addresses} } } corosync_nodes($text);
}

# Returns the key file, or nothing if corosync reads none (totem_config_keyread).
sub corosync_key_file {
    my ($text) = @_;
    my %option = map { %$_ } corosync_sections($text, "totem");
    my $default = ($option{secauth} // "") eq "on" ? "on" : "none";
    return if !grep { ($_ // $default) ne "none" } @option{qw(crypto_cipher crypto_hash)};
    return $option{keyfile} // ($option{key} ? undef : "/etc/corosync/authkey");
}
