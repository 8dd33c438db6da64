# Reads fail2ban's state. Arguments: holdfast's jail file, whether the policy requires fail2ban, then the files of earlier
# versions. Requires sections.pl.
# Only jail names, exemptions and ports leave the node: the configuration can contain API keys.
my ($file, $required, @outdated) = @ARGV;
my $installed = installed("fail2ban-client") && -e "/etc/fail2ban/jail.conf";
if (!$installed && !$required) { absent("unit"); section("finished"); exit 0 }
if ($required) {
    # The package only recommends what its default ban action and its jails need.
    my ($program, $filter) = (slurp("/etc/debian_version") // "") =~ /^12/ ? qw(iptables iptables) : qw(nft nftables);
    my %present = ($filter => scalar installed($program), "python3-systemd" => -d "/usr/lib/python3/dist-packages/systemd" ? 1 : 0, fail2ban => $installed);
    section("missing", join " ", grep { !$present{$_} } sort keys %present);
}
my ($unit, $failed) = show_units("LoadState,ActiveState,UnitFileState,Listen", "fail2ban.service", "ssh.socket");
give_up("systemctl show fail2ban.service failed: $unit") if $failed;
my $active = ((unit_properties($unit))[0]{ActiveState} // "") eq "active";
my $socket = $unit =~ s/\n\n(.*)/\n/s ? $1 : "";
section("unit", $unit . (-l "/etc/systemd/system/multi-user.target.wants/fail2ban.service" ? "Linked=yes\n" : ""));
section("started", $active ? (stat "/run/fail2ban/fail2ban.pid")[9] : "");
section("managed", $installed && -e $file ? "yes" : "");
@outdated = grep { $installed && needed($_) =~ /holdfast/ } @outdated;
section("outdated", join "\n", @outdated);
section("outdated-exempt", join " ", map { needed($_) =~ /^ignoreip\s*=(.*)/mg } @outdated);
section("default-ignoreip", $installed && needed("/etc/fail2ban/jail.conf") =~ /^\[DEFAULT\].*\n(?:(?!\[).*\n)*?ignoreip\s*[=:]/m ? "yes" : "");
section("client", ($ENV{SSH_CONNECTION} // "") =~ /^(\S+)/ ? $1 : "");

my ($dump, $invalid) = $installed ? output("fail2ban-client", "-d") : ("", 0);
section("configured", join("", map {
    my ($exempt) = $dump =~ /^\['set', '\Q$_\E', 'addignoreip'(.*)/m;
    "$_\t@{[($exempt // '') =~ /'([^']+)'/g]}\t\n"
} sort $dump =~ /^\['add', '([^'\s]+)'/mg), $invalid);

sub client {
    my ($text, $status) = output("fail2ban-client", @_);
    return $status ? "" : $text;
}
# The ports that a running jail's actions block.
sub blocked_ports {
    my ($jail) = @_;
    my ($actions) = client("get", $jail, "actions") =~ /actions:\n(.+)/;
    return map {
        my $ports = /allports/ ? "0:65535" : client("get", $jail, "action", $_, "port");
        map { /^[a-z][a-z-]*$/ ? scalar(getservbyname($_, "tcp")) // () : $_ } split /[\s,]+/, $ports
    } split /, /, $actions // "";
}
# Each call starts Python, so the server is queried only where holdfast has configured it.
my ($jails) = $active && -e $file ? client("status") =~ /Jail list:[ \t]*(.*)/ : ();
section("running", join "", map {
    my $jail = $_;
    my @exempt = sort(client("get", $jail, "ignoreip") =~ /^[|`]- (\S+)/mg);
    "$jail\t@exempt\t@{[$jail =~ /^(?:sshd|holdfast-proxmox)$/ ? blocked_ports($jail) : ()]}\n"
} sort split /, /, $jails // "");

# With socket activation, systemd chooses the ports.
my @ports = $socket =~ /^ActiveState=active$/m ? $socket =~ /^Listen=\S*?(\d+) \(Stream\)/mg : ();
push @ports, (output("sshd", "-T", "-C", "user=root,host=localhost,addr=127.0.0.1,laddr=127.0.0.1,lport=22"))[0] =~ /^listenaddress \S+:(\d+)/mg;
push @ports, ($ENV{SSH_CONNECTION} // "") =~ / (\d+)$/;
section("ssh-ports", "@ports");

# Members also connect from the migration and replication networks. /etc/pve can hang.
local $time_limit = 4;
my ($datacenter, $unread) = output(sub { print needed("/etc/pve/datacenter.cfg") });
section("networks", join(" ", datacenter_networks($datacenter)), $unread);
section("finished");
