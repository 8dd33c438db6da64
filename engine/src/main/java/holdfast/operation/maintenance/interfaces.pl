# requires: sections files programs
# Prints what works among the interfaces that the network configuration names.
# The interface names in an interfaces(5) file and in those that it includes.
sub named {
    my ($file, $depth) = @_;
    my @names;
    for my $line (split /\n/, needed($file) =~ s/\\\n/ /gr) {
        my ($key, @values) = split " ", $line =~ s/#.*//r or next;
        if ($key =~ /^source(?:-directory)?$/ && $depth < 8) {
            my ($directory, $suffix) = ($file =~ s{[^/]*$}{}r, $key eq "source" ? "" : "/*");
            push @names, map { named($_, $depth + 1) } grep { -f } map { glob((m{^/} ? "" : $directory) . $_ . $suffix) } @values;
        }
        push @names, @values if $key =~ /^(?:auto|iface|allow-[\w.-]+)$/ || $key =~ /(?:ports|slaves|bonds|raw.device)$/;
    }
    # A VLAN such as eno1.5 needs eno1.
    return map { ($_, s/[.:]\w+$//r) } @names;
}
my %named = map { ($_ => 1) } named("/etc/network/interfaces", 0);
my ($text, $status) = %named ? output("ip", "-o", "link") : ("", 0);
give_up("ip link failed: $text", 1) if $status;
my (%links, %label);
for my $line (split /\n/, $text) {
    my ($name, $parent, $flags) = $line =~ /^\d+: ([^\s@]+?)(?:@(\S+))?: <([^>]*)>/ or give_up("unrecognized output of ip link: $line", 1);
    # The interfaces of guests leave with them.
    next if $name =~ /^(?:tap|veth|fwbr|fwpr|fwln)\d+[ip]\d+$/;
    $links{$name} = { parent => $parent // $name, flags => $flags, master => ($line =~ / master (\S+)/)[0] };
    # The configuration may use an alternative name, which survives a rename.
    ($label{$name}) = grep { $named{$_} } $name, $line =~ /\baltname ([^\s\\]+)/g;
}
my $rows = "";
for my $name (sort keys %links) {
    my ($parent, $flags, $master) = @{ $links{$name} }{qw(parent flags master)};
    next if $flags !~ /\bUP\b/ || !($label{$name} || $label{ $master // "" });
    my $shown = $label{$name} // $name;
    $rows .= "up $shown\n";
    $rows .= "port $shown " . ($label{$master} // $master) . "\n" if defined $master;
    # A bridge and its VLANs may have a carrier only because of a guest.
    $rows .= "carrier $shown\n" if $flags =~ /\bLOWER_UP\b/ && !grep { -d "/sys/class/net/$_/bridge" } $name, $parent;
}
section("working", $rows);
section("finished");
