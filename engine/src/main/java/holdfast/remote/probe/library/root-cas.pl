# requires: files programs
# Returns each certificate in a text. A key that is stored with them is left out.
sub pem_blocks {
    my ($text) = @_;
    return map { "$_\n" } $text =~ /(-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----)/g;
}

# Returns the CAs that OpenSSL finds on the node for these certificates.
sub root_cas {
    my @chain = @_;
    my ($hashes) = output("sh", "-c", 'for one; do echo "$one" | openssl x509 -noout -issuer_hash; done', "sh", splice @chain, 0, 10);
    my %files;
    for my $hash ($hashes =~ /^([0-9a-f]{8})$/mg) { $files{"/etc/ssl/certs/$hash.$_"} = 1 for 0 .. 4 }
    return join "", map { pem_blocks(needed($_)) } sort keys %files;
}
