# requires: files directories
# Reads /etc/network/interfaces.

# The lines of an interfaces(5) file and of those that it includes. Only the options that are evaluated keep their values: others may be secret.
sub interface_lines {
    my ($file, $depth) = @_;
    my $rows = "";
    for (split /\n/, needed($file) =~ s/\\\n/ /gr) {
        my ($key, @values) = split;
        next if !defined $key || $key =~ /^#/;
        $key =~ tr/_/-/;
        if ($key =~ /^source(?:-directory)?$/ && $depth < 8) {
            my $suffix = $key eq "source" ? "" : "/*";
            $rows .= interface_lines($_, $depth + 1) for grep { -f } map { matching_files((m{^/} ? "" : $file =~ s{[^/]*$}{}r) . $_ . $suffix) } @values;
        }
        else { $rows .= interface_row($key, "@values") }
    }
    return $rows;
}

sub interface_row {
    my ($key, $values) = @_;
    return "$key $values\n" =~ s/ #.*//r if $key =~ /^(?:auto|allow-[\w.-]+|iface|address|bridge-ports)$/ || $key =~ /^(?:(?:bond-)?slaves|bond-master|vlan-raw-device)$/ || $key =~ /^ovs-(?:ports|bonds|type)$/;
    my $adds = qr/\bip (?:-[46] )?a\w* (?:add|replace) (?:dev \S+ )?/;
    my ($address) = $key =~ /^(?:pre-|post-)?up$/ ? $values =~ m{$adds([0-9a-fA-F.:/]+)} : ();
    return defined $address ? "address $address\n" : substr($key, 0, 40) . "\n";
}

# The files that match a pattern. The usual patterns need no module.
sub matching_files {
    my ($path) = @_;
    my ($directory, $pattern) = $path =~ m{^(.*)/([^/]*)$};
    if ($directory =~ /[*?\[]/ || $pattern =~ /[?\[]/) { require File::Glob; return File::Glob::bsd_glob($path) }
    $pattern = join ".*", map { quotemeta } split /\*/, $pattern, -1;
    return map { "$directory/$_" } grep { /^$pattern$/ } entries($directory);
}
