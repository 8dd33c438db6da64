# requires: sections files programs
# Compares each private key with its certificate, and prints only the result.
-e "/etc/pve/local" or give_up("/etc/pve is not mounted: pve-cluster is not running", 45);

# The bytes of the first PEM block with this label. Perl has a decoder for uuencode, which only has another alphabet.
sub der {
    my ($label, $text) = @_;
    my ($body) = $text =~ /-----BEGIN $label-----([^-]+)/ or return "";
    $body =~ tr{A-Za-z0-9+/}{}cd;
    $body =~ tr{A-Za-z0-9+/}{ -_};
    return join "", map { unpack "u", chr(32 + length() * 3 / 4) . $_ } $body =~ /.{1,60}/g;
}

# Searches the certificate for the public key, because "openssl x509" would cost more than the rest of this script.
sub key_state {
    my ($key, $file) = @_;
    return "missing" unless -e $key;
    my $text = slurp($key) // return ("$key: $!", 1);
    return "encrypted" if $text =~ /BEGIN ENCRYPTED|4,ENCRYPTED/;
    return "invalid" if $text !~ /PRIVATE KEY-----/;
    my @read = (qw(openssl pkey -pubout -passin pass: -in), $key);
    my ($output, $status) = output(@read);
    return "invalid" if $status == 1;
    my $public = der("PUBLIC KEY", $output) or return ("openssl could not read $key", $status || 1);
    my $certificate = der("CERTIFICATE", needed($file));
    return "matches" if index($certificate, $public) >= 0;
    # An EC key has several encodings.
    $public = der("PUBLIC KEY", output(@read, qw(-ec_conv_form uncompressed -ec_param_enc named_curve)));
    return $public && index($certificate, $public) >= 0 ? "matches" : "differs";
}

sub custom_key_state {
    my ($key, $file) = map { "/etc/pve/local/pveproxy-ssl.$_" } qw(key pem);
    return "unused" unless -e $file;
    if (needed("/etc/default/pveproxy") =~ /^[^#\n]*TLS_KEY_FILE=/m) {
        # Like pveproxy, this evaluates the settings with bash as www-data. Their output may contain secrets.
        my ($output, $status) = output(qw(setpriv --reuid www-data --regid www-data --clear-groups bash --norc -c),
            '[ -r "$0" ] || exit 3; . "$0" &>/dev/null; k=$TLS_KEY_FILE; [[ ! $k || $k -ef $1 ]] && exit; [[ -f $k && -r $k ]] || exit 3; echo "key=$k"',
            "/etc/default/pveproxy", $key);
        return ("TLS_KEY_FILE could not be evaluated", $status) if $status && $status != 3;
        my ($named) = $output =~ /^key=(.+)/m;
        if ($status || $named) {
            section("TLS_KEY_FILE");
            return $status ? "inaccessible" : key_state($named, $file);
        }
    }
    return -e $key ? key_state($key, $file) : "unused";
}

section("pveproxy-ssl.key", custom_key_state());
section("pve-ssl.key", key_state("/etc/pve/local/pve-ssl.key", "/etc/pve/local/pve-ssl.pem"));
section("pve-root-ca.key", key_state("/etc/pve/priv/pve-root-ca.key", "/etc/pve/pve-root-ca.pem"));
