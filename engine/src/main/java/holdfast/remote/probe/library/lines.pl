# requires: files
# Reads configuration files by line, for the other readers.

# The lines of a file, each with its number. A missing file has none.
sub numbered_lines {
    my ($file) = @_;
    if (!-e $file) { return if $! == 2; die "$file: $!\n" }
    die "$file is not a regular file of at most 1 MB\n" if (!-f _ && !-c _) || -s _ > 1_000_000;
    return if -c _;
    my $number = 0;
    return map { [++$number, $_] } split /\n/, slurp($file) // die "$file: $!\n";
}

# Joins each line that ends with a backslash to the next one.
sub continued {
    my @lines = @_;
    my (@joined, $is_open);
    for my $line (@lines) {
        if ($is_open) { $joined[-1][1] .= $line->[1] } else { push @joined, [@$line] }
        $is_open = $joined[-1][1] =~ s/(?<!\\)((?:\\\\)*)\\[ \t\r]*\z/$1 /;
    }
    return @joined;
}

# The line itself is not shown: it may contain a password.
sub not_understood {
    my ($file, $number) = @_;
    die "$file:$number is not understood: check the syntax of that line\n";
}
