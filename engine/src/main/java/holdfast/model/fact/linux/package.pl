# requires: sections programs fact-rows
# Arguments: package names, which may contain *. Prints the state of each, and the packages that cannot do without it.
my $format = join("\t", map { "\${$_}" } qw(Package db:Status-Status db:Status-Want Version Essential Protected Provides))
    . "\t\${Pre-Depends}, \${Depends}\n";
my ($text, $status) = output("dpkg-query", "--show", "--showformat=$format");
give_up("dpkg-query: $text") if $status;
my @present = grep { !/^[^\t]*\t(?:not-installed|config-files)\t/ } split /\n/, $text;
give_up("unexpected output from dpkg-query: $_") for grep { tr/\t// != 7 } @present;
give_up("dpkg-query lists no installed packages") unless @present;
# Searching this text for a few names costs less than parsing every line.
$text = join "\n", "", @present, "";

# The fields of the packages whose line contains the name as a complete word.
my %mentioning;
sub mentioning {
    my ($name) = @_;
    return @{ $mentioning{$name} } if $mentioning{$name};
    my @found;
    for (my $at = 0; ($at = index $text, $name, $at) >= 0;) {
        if (substr($text, $at - 1, 1) !~ /\s/ || substr($text, $at + length $name, 1) !~ /[\s,:]/) { $at++; next }
        my $start = 1 + rindex $text, "\n", $at;
        $at = index $text, "\n", $at;
        push @found, [split /\t/, substr($text, $start, $at - $start), -1];
    }
    return @{ $mentioning{$name} = \@found };
}

sub offers { my ($package) = @_; return $package->[0], $package->[6] =~ /(?:^|, )([^\s,:]+)/g }

my %providers;
sub providers {
    my ($name) = @_;
    return @{ $providers{$name} //= [map { $_->[0] } grep { grep { $_ eq $name } offers($_) } mentioning($name)] };
}

# Returns at most 30 names. A fix excludes up to 20 packages that it also removes, and shows five.
sub dependents {
    my ($package) = @_;
    my $name = $package->[0];
    my %found;
    for my $offer (offers($package)) {
        for my $other (grep { $_->[0] ne $name } mentioning($offer)) {
            last if keys %found >= 30;
            for my $choice (grep { index($_, $offer) >= 0 } split /, /, $other->[7]) {
                my @by = map { providers($_) } $choice =~ /(?:^|\| )([^\s:]+)/g;
                $found{ $other->[0] } = 1 if @by && !grep { $_ ne $name } @by;
            }
        }
    }
    my @names = sort keys %found;
    return @names;
}

each_subject(sub {
    my ($glob) = @_;
    my $pattern = join "[^\t\n]*", map { quotemeta } split /\*/, $glob, -1;
    my @found = map { [split /\t/, $_, -1] } $text =~ /\n($pattern\t.*)/g;
    for my $package (@found) {
        my $essential = "$package->[4] $package->[5]" =~ /yes/ ? "essential" : "";
        # A fix never removes an essential package. For a wide glob, the dependents are left to apt-get.
        row(@$package[0 .. 3], $essential, join " ", $essential || @found > 20 ? () : dependents($package));
    }
});
