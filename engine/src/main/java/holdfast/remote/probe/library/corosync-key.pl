# Returns the key file of a corosync.conf, or nothing if corosync reads none (corosync, totem_config_keyread).
sub key_file {
    my ($text) = @_;
    my %option = $text =~ /^\s*(\w+)\s*:\s*(\S+)/mg;
    my $default = ($option{secauth} // "") eq "on" ? "on" : "none";
    return if !grep { ($_ // $default) ne "none" } @option{qw(crypto_cipher crypto_hash)};
    return $option{keyfile} // ($option{key} ? undef : "/etc/corosync/authkey");
}
