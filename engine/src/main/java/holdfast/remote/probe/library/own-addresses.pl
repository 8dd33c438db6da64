# requires: files
# All addresses of the node itself, IPv6 ones in their short form.
sub own_addresses {
    my @own = (slurp("/proc/net/fib_trie") // "") =~ /\|-- (\S+)\n\s+\/32 host LOCAL/g;
    for ((slurp("/proc/net/if_inet6") // "") =~ /^([0-9a-f]{32}) /mg) {
        my $address = join ":", map { sprintf "%x", hex } unpack "(A4)*";
        my ($zeros) = sort { length $b <=> length $a } $address =~ /(?:^|:)(0(?::0)+)(?=:|$)/g;
        $address =~ s/(?:^|:)\Q$zeros\E(?::|$)/::/ if defined $zeros;
        push @own, $address;
    }
    return @own;
}
