# Reads calls such as "GET /version", and prints the API's own description of each as a line of JSON.
# Perl must be started with the modules PVE::API2 and JSON.
my $json = JSON->new->canonical->ascii;
while (my $call = readline STDIN) {
    chomp $call;
    utf8::decode($call);
    my ($method, $path) = split / /, $call, 2;
    my $values = {};
    my (undef, $info) = PVE::API2->find_handler($method, $path, $values);
    my %row = (call => $call);
    if ($info) {
        my $has_more = grep { !exists $values->{$_} } keys %{$info->{parameters}{properties} // {}};
        %row = (%row, values => $values, permissions => $info->{permissions}, parameters => 0 + $has_more);
    }
    print $json->encode(\%row), "\n";
}
