# requires: sections
# For a daily probe, before it prints anything: exits if these files (or texts, given by reference) are unchanged since the cached output.
sub inputs {
    my @inputs = @_;
    my $sum = 0;
    for my $input (@inputs) {
        my $state = ref $input ? $$input : join " ", $input, (stat $input)[1, 2, 4, 7, 9, 10];
        $sum = ($sum * 257 + $_) % 35184372088777 for unpack "C*", "$state\n";
    }
    exit 76 if defined $ENV{before} && $ENV{before} =~ s/^inputs=(\d+) ?// && $1 == $sum;
    return section("inputs", $sum);
}
