# Arguments: package names, which may contain *. Prints the state of each, and the packages that cannot do without it.
my $format = join("\t", map { "\${$_}" } qw(Package db:Status-Status db:Status-Want Version Essential Protected Provides))
    . "\t\${Pre-Depends}, \${Depends}\n";
my ($text, $status) = output("dpkg-query", "--show", "--showformat=$format");
give_up("dpkg-query: $text") if $status;
my (%named, %providers, @present);
for (split /\n/, $text) {
    my @fields = split /\t/, $_, -1;
    give_up("unexpected output from dpkg-query: $_") if @fields != 8;
    next if $fields[1] eq "not-installed" || $fields[1] eq "config-files";
    push @present, \@fields;
    push @{ $named{ $fields[0] } }, \@fields;
    $providers{$_}{ $fields[0] } = 1 for $fields[0], $fields[6] =~ /(?:^|, )([^\s,:]+)/g;
}
give_up("dpkg-query lists no installed packages") unless @present;

sub dependents {
    my ($package) = @_;
    my $name = $package->[0];
    my $offers = join "|", map { quotemeta } $name, $package->[6] =~ /(?:^|, )([^\s,:]+)/g;
    my @found;
    for my $other (grep { $_->[7] =~ /$offers/ && $_->[0] ne $name } @present) {
        for my $choice (split /, /, $other->[7]) {
            my %by = map { %{ $providers{$_} // {} } } $choice =~ /(?:^|\| )([^\s:]+)/g;
            if ($by{$name} && keys %by == 1) { push @found, $other->[0]; last }
        }
    }
    return @found;
}

each_subject(sub {
    my ($glob) = @_;
    my $pattern = join ".*", map { quotemeta } split /\*/, $glob, -1;
    my @found = $glob =~ /\*/ ? grep { $_->[0] =~ /^$pattern\z/ } @present : @{ $named{$glob} // [] };
    # For a wide glob, this is left to apt-get.
    row(@$_[0 .. 3], "$_->[4] $_->[5]" =~ /yes/ ? "essential" : "", join " ", @found > 20 ? () : dependents($_)) for @found;
});
