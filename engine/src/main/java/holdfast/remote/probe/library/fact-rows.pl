# The output format of all facts. For each subject: ">SUBJECT", its rows, then "=" or "!REASON". A row starts with a tab,
# and tabs separate its fields. Fields are escaped, so no file content or program output can imitate these lines.
my (@fact_rows, $fact_bytes);

sub escaped {
    my ($text) = @_;
    $text =~ s/\\/\\\\/g;
    $text =~ s/\t/\\t/g;
    $text =~ s/\n/\\n/g;
    return $text;
}

# Adds a row to the current subject.
sub row {
    my @fields = @_;
    push @fact_rows, join("", map { "\t" . escaped($_ // "") } @fields) . "\n";
    return;
}

# Prints the rows that a function adds for one subject. If the function dies, only this subject is unknown. The same
# holds for a subject that would exceed the output limit of the probe.
sub subject {
    my ($subject, $read) = @_;
    @fact_rows = ();
    my $why = eval { $read->($subject); 1 } ? undef : $@ =~ s/\n\z//r;
    my $text = join "", @fact_rows;
    if (!defined $why && ($fact_bytes // 0) + length $text > 700_000) {
        $why = "the output for this kind of fact exceeds 700 kB";
    }
    $text = ">" . escaped($subject) . "\n" . (defined $why ? "!" . escaped($why) : "$text=") . "\n";
    $fact_bytes += length $text;
    print $text;
    return;
}

sub each_subject {
    my ($read) = @_;
    subject($_, $read) for @ARGV;
    return;
}

