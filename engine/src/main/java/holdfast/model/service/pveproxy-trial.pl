# Reads pveproxy's settings with its own parser, and completes a TLS handshake with them in memory (pve-manager,
# PVE/Service/pveproxy.pm; pve-http-server, PVE/APIServer/AnyEvent.pm). Argument: the directory of the certificates.
use Net::SSLeay;
use PVE::APIServer::Utils;
my ($folder) = @ARGV;
my $defaults = "/etc/default/pveproxy";
# The shell's errors can quote any line of the file.
open(STDERR, ">", "/dev/null") or exit 1;

sub reject {
    my ($section, @lines) = @_;
    print map { "$_\n" } "#: $section", (map { s/\s+\z//r } @lines), "#= 0";
    exit 0;
}
sub reason { return Net::SSLeay::ERR_error_string(Net::SSLeay::ERR_get_error()) =~ s/.*://r }

my $config = eval { PVE::APIServer::Utils::read_proxy_config("pveproxy") } // reject("rejected", "$defaults: $@");
print "#: settings\n";
print "$_=", join(",", map { $_->ip . "-" . $_->last_ip } @{$config->{$_}}), "\n" for grep { $config->{$_} } qw(ALLOW_FROM DENY_FROM);
print "$_=$config->{$_}\n" for grep { $config->{$_} } qw(POLICY LISTEN_IP);
print "#= 0\n";

my $context = Net::SSLeay::CTX_new();
apply_settings();
load_pair();
my ($server, $client) = map { Net::SSLeay::new($_) } $context, Net::SSLeay::CTX_new();
my @pipes = map { Net::SSLeay::BIO_new(Net::SSLeay::BIO_s_mem()) } 1, 2;
Net::SSLeay::set_bio($server, $pipes[0], $pipes[1]);
Net::SSLeay::set_bio($client, $pipes[1], $pipes[0]);
for (1 .. 5) {
    Net::SSLeay::connect($client);
    exit 0 if Net::SSLeay::accept($server) == 1;
}
reject("rejected", "$defaults: no TLS handshake succeeds with these protocol versions and ciphers");

sub apply_settings {
    my ($ciphers, $suites, $parameters) = @$config{qw(CIPHERS CIPHERSUITES DHPARAMS)};
    reject("rejected", "$defaults: CIPHERS has no valid cipher") if $ciphers && !Net::SSLeay::CTX_set_cipher_list($context, $ciphers);
    Net::SSLeay::CTX_set_ciphersuites($context, $suites) if $suites;
    if ($parameters) {
        my $file = Net::SSLeay::BIO_new_file($parameters, "r");
        reject("rejected", "$defaults: www-data cannot load DHPARAMS") if !$file || !Net::SSLeay::PEM_read_bio_DHparams($file);
    }
    Net::SSLeay::CTX_set_min_proto_version($context, Net::SSLeay::TLS1_3_VERSION()) if $config->{DISABLE_TLS_1_2};
    Net::SSLeay::CTX_set_max_proto_version($context, Net::SSLeay::TLS1_2_VERSION()) if $config->{DISABLE_TLS_1_3};
    Net::SSLeay::ERR_clear_error();
    return;
}

sub load_pair {
    my @pair = ("$folder/pveproxy-ssl.pem", $config->{TLS_KEY_FILE} // "$folder/pveproxy-ssl.key");
    @pair = ("$folder/pve-ssl.pem", "$folder/pve-ssl.key") if grep { !-f } @pair;
    Net::SSLeay::CTX_set_default_passwd_cb($context, sub { "" });
    Net::SSLeay::CTX_use_PrivateKey_file($context, $pair[1], Net::SSLeay::FILETYPE_PEM()) or reject("pair", @pair, "www-data cannot load the key $pair[1]");
    Net::SSLeay::CTX_use_certificate_chain_file($context, $pair[0]) or reject("pair", @pair, "$pair[0] is unusable (" . reason() . ")");
    Net::SSLeay::CTX_check_private_key($context) or reject("pair", @pair, "$pair[1] is not the key of $pair[0]");
    return;
}
