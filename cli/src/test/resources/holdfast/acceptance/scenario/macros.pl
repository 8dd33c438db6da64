# Prints each firewall macro with what it matches, separated by tabs. Requires PVE::Firewall.
my $macros = PVE::Firewall::get_macros();
for my $name (sort keys %$macros) {
    my %matches;
    for my $rule (@{ $macros->{$name} }) {
        # holdfast does not model ICMP, or a rule for replies from one source port.
        next if $rule->{proto} =~ /icmp/ || ($rule->{sport} && $rule->{sport} ne $rule->{dport});
        $matches{$_} = 1 for $rule->{dport} ? map { "$rule->{proto} $_" } split /,/, $rule->{dport} : $rule->{proto};
    }
    print join("\t", $name, sort keys %matches), "\n";
}
