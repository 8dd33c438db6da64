# requires: sections files programs inputs units
# When and how the installed Proxmox VE renews certificates.
local $time_limit = 6;
my @programs = ("/usr/bin/pveupdate", "/usr/share/perl5/PVE/Cluster/Setup.pm", "/usr/share/perl5/PVE/CLI/pvecm.pm");
my ($authority, $custom) = ("/etc/pve/pve-root-ca.pem", "/etc/pve/local/pveproxy-ssl.pem");
my $unrecognized = "the renewal rule of this version of Proxmox VE is not recognized";

sub code_of {
    my ($file) = @_;
    return slurp($file) // give_up("$file: $!");
}

# Returns the value of a product such as "14 * 24 * 60 * 60", or nothing if the pattern does not find one.
sub product {
    my ($code, $before) = @_;
    my ($factors) = $code =~ /^[^#\n]*?$before\s*(\d+(?:\s*[*]\s*\d+)*)\s*[);]/m or return;
    my $value = 1;
    $value *= $_ for $factors =~ /\d+/g;
    return $value;
}

sub lead_section {
    my ($name, $seconds) = @_;
    return defined $seconds ? section($name, $seconds) : section($name, $unrecognized, 1);
}

# The module takes long to load, so only a node with an ACME certificate calls it.
sub acme_section {
    my ($update, $has_acme) = @_;
    return absent("acme-lead") unless $has_acme;
    if ($update =~ /PVE::Certificate::get_cert_renew_lead_time[(]/) {
        return command_section("acme-lead", qw(perl -X -MPVE::Certificate -e),
            'print PVE::Certificate::get_cert_renew_lead_time(shift)', $custom);
    }
    return lead_section("acme-lead", scalar product($update, qr/check_expiry[(]\$cert, time[(][)] [+]/));
}

sub authority_section {
    my ($update, $setup) = @_;
    return absent("ca-lead") if $update !~ /PVE::Cluster::Setup::renew_pveca_cert[(]/;
    my @days = map { product($setup, qr/my \$pvessl_cert_$_ =/) } qw(max_days days_before_ca);
    return lead_section("ca-lead", @days == 2 ? ($days[0] + $days[1]) * 86400 : undef);
}

local $ENV{TZ} = "UTC";
my @timer = show_units("LoadState,ActiveState,UnitFileState,TimersCalendar,TimersMonotonic,RandomizedDelayUSec,AccuracyUSec",
    "pve-daily-update.timer");
my $is_wanted = -l "/etc/systemd/system/timers.target.wants/pve-daily-update.timer" ? 1 : 0;
my $has_acme = -e $custom && needed("/etc/pve/local/config") =~ /^acme/m;
my $state = join " ", @timer, $is_wanted, $has_acme ? needed($custom) : ();
inputs(@programs, "/usr/share/perl5/PVE/Certificate.pm", $authority, \$state);

my ($update, $setup, $pvecm) = map { code_of($_) } @programs;
section("timer", @timer);
section("wanted", $is_wanted);
acme_section($update, $has_acme);
lead_section("node-lead", scalar product($update, qr/[(][\w:]+check_expiry[(]\$certpath, time[(][)] [+]/));
authority_section($update, $setup);
section("ca-since", (sort { $b <=> $a } (stat $authority)[9] // 0, (stat $programs[0])[10])[0]);
section("ca-renew", $setup =~ /^sub renew_pveca_cert\b/m ? 1 : 0);
section("ca-rotate", $pvecm =~ /\bca => [{]\s*rotate =>/ ? 1 : 0);
section("finished");
