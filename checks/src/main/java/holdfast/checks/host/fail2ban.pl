# requires: sections files programs datacenter sshd-state units ./ban-actions
# Reads fail2ban's state. Arguments: holdfast's jail file, whether the policy requires fail2ban, the texts of fail2ban-trial.sh
# and api-clients.sh, then the files of earlier versions.
# Only names, addresses and ports leave the node: the configuration can contain API keys.
my ($file, $required, $trial, $api_clients, @outdated) = @ARGV;
my @own_jails = ("sshd", "holdfast-proxmox");
my $installed = installed("fail2ban-client") && -e "/etc/fail2ban/jail.conf";
if (!$installed && !$required) { absent("unit"); section("finished"); exit 0 }
my ($unit, $failed) = show_units("LoadState,ActiveState,UnitFileState,Listen", "fail2ban.service", "ssh.socket");
give_up("systemctl show fail2ban.service failed: $unit") if $failed;
my $active = ((unit_properties($unit))[0]{ActiveState} // "") eq "active";
my $socket = $unit =~ s/\n\n(.*)/\n/s ? $1 : "";
section("unit", $unit . (-l "/etc/systemd/system/multi-user.target.wants/fail2ban.service" ? "Linked=yes\n" : ""));
section("started", $active ? (stat "/run/fail2ban/fail2ban.pid")[9] : "");
section("managed", $installed && -e $file ? "yes" : "");
section("listed", $installed && needed($file) =~ /^holdfast_exempt\s*=(.*)/m ? $1 : "");
@outdated = grep { $installed && needed($_) =~ /holdfast/ } @outdated;
section("outdated", join "\n", @outdated);
section("outdated-exempt", join " ", map { needed($_) =~ /^ignoreip\s*=(.*)/mg } @outdated);
section("default-ignoreip", $installed && needed("/etc/fail2ban/jail.conf") =~ /^\[DEFAULT\].*\n(?:(?!\[).*\n)*?ignoreip\s*[=:]/m ? "yes" : "");
section("client", ($ENV{SSH_CONNECTION} // "") =~ /^(\S+)/ ? $1 : "");

my ($dump, $invalid) = $installed ? output("fail2ban-client", "-d") : ("", 0);
section("configured", join("", map {
    my ($exempt) = $dump =~ /^\['set', '\Q$_\E', 'addignoreip'(.*)/m;
    "$_\t@{[($exempt // '') =~ /'([^']+)'/g]}\n"
} sort $dump =~ /^\['add', '([^'\s]+)'/mg), $invalid);
section("limits", join "\n", api_limits(), ssh_jail_ports());

# Rows: NAME, the value as a number, and as it is written.
sub api_limits {
    my @rows;
    for my $name (qw(maxretry findtime bantime)) {
        my ($text) = $dump =~ /^\['set', 'holdfast-proxmox', '$name', '?([^'\]]+)/m or next;
        my ($number) = $text eq "1h" ? 3600 : $text =~ /^-?\d+\z/ ? $text : client("--str2sec", $text) =~ /^(-?\d+)/ or next;
        push @rows, "$name $number " . ($text =~ /^-?\w+\z/ ? $text : $number);
    }
    return @rows;
}

sub ssh_jail_ports {
    my ($ports) = $dump =~ /^\['multi-set', 'sshd', 'action', .*?\['port', '([^']*)'\]/m or return;
    return map { "port $_" } map { /^[a-z][a-z-]*$/ ? scalar(getservbyname($_, "tcp")) // () : $_ } $ports =~ /([\w:-]+)/g;
}

# Only the test looks for the jails' log files. Other errors can quote a setting, and with it an API key.
my $test = $installed && $unit =~ /^ActiveState=failed$/m ? (output("fail2ban-client", "-t"))[0] : "";
my $harmless = qr/Have not found any log file for [\w.-]+ jail|While reading from '[\w.\/-]+' \[line +\d+\]/;
my ($start_error) = $test =~ /Failed during configuration: ($harmless)/;
section("start-error", $start_error) if $start_error;

my @settings = action_settings(@own_jails);
section("action-settings", join "\n", @settings);
my @planned = planned_actions();
section("planned-actions", join "\n", @planned);
section("missing", join " ", missing_packages()) if $required;

# The actions that the two jails have after the fix has restarted fail2ban.
sub planned_actions {
    if (!$installed) {
        # Files can be left from an earlier installation.
        my ($name) = reverse map { / banaction = (ufw|shorewall|firewallcmd)/ } @settings or return;
        return map { action_row($_, $name, sub { ($name =~ s/cmd/-cmd/r) . " " }) } @own_jails;
    }
    my ($text) = -e $file ? $dump : output("sh", "-c", "$trial\ntrial -d");
    return map { configured_actions($text, $_) } @own_jails;
}

# The package only recommends what its ban actions and its jails need.
sub missing_packages {
    my $default = (slurp("/etc/debian_version") // "") =~ /^12/ ? "iptables" : "nft";
    my @programs = $installed ? map { /\tmissing (iptables|nft|ipset)\t/ } @planned : grep { !installed($_) } $default;
    my %packages = map { $_ => 1 } grep { !-e "/var/lib/dpkg/info/$_.md5sums" } map { s/^nft$/nftables/r } @programs;
    return sort keys %packages, -d "/usr/lib/python3/dist-packages/systemd" ? () : "python3-systemd", $installed ? () : "fail2ban";
}

sub client {
    my ($text, $status) = output("fail2ban-client", @_);
    return $status ? "" : $text;
}

# The lines of fail2ban's log about starts of jails and failed bans. A rotated log began after the last start.
sub ban_log {
    my ($target) = client("get", "logtarget") =~ /^`- (\S+)/m;
    my $lines = "Jail '[^']*' started|Failed to execute ban jail '[^']*' action '[^']*'";
    return (output("grep", "-ahosE", $lines, "--", "$target.1", $target))[0] if ($target // "") =~ m{^/};
    return (output("journalctl", "-q", "-b", "-o", "cat", "-u", "fail2ban.service", "-g", $lines))[0];
}

sub running_actions {
    my ($jail, $log) = @_;
    $log =~ s/.*Jail '\Q$jail\E' started//s;
    my ($names) = client("get", $jail, "actions") =~ /actions:\n(.+)/;
    my @rows;
    for my $name (split /, /, $names // "") {
        my $row = action_row($jail, $name, sub { client("get", $jail, "action", $name, @_) });
        $row =~ s/^((?:[^\t]*\t){3})\t/$1failed\t/ if index($log, "ban jail '$jail' action '$name'") >= 0;
        push @rows, $row;
    }
    return @rows;
}

# The packet filter is read at the same time, so a ban that has just begun, or is about to end, may have no rule there.
sub lasting_bans {
    my ($jail) = @_;
    my ($earlier, $later) = map { my @time = localtime time + $_; sprintf "%d-%02d-%02d %02d:%02d:%02d", $time[5] + 1900, $time[4] + 1, @time[3, 2, 1, 0] } -30, 30;
    my @bans = map { [/^([0-9a-fA-F.:]+)\s+(\S+ \S+) \+ \S+ = (\S+ \S+)/] } split /\n/, client("get", $jail, "banip", "--with-time");
    my @lasting = map { "$jail\t$_->[0]" } grep { @$_ && $_->[1] lt $earlier && $_->[2] gt $later } @bans;
    return splice @lasting, 0, 5;
}

# Each call starts Python, so the server is queried only where holdfast has configured it.
my ($list) = $active && -e $file ? client("status") =~ /Jail list:[ \t]*(.*)/ : ();
my @jails = sort split /, /, $list // "";
section("running", join "", map { "$_\t@{[sort(client('get', $_, 'ignoreip') =~ /^[|`]- (\S+)/mg)]}\n" } @jails);
my @examined = grep { index(" @own_jails ", " $_ ") >= 0 } @jails;
my $log = @examined ? ban_log() : "";
section("actions", join "\n", map { running_actions($_, $log) } @examined);
section("banned", join "\n", map { lasting_bans($_) } @examined);
section("api-clients", @examined ? (output("sh", "-c", $api_clients))[0] : "");

# With socket activation, systemd chooses the ports.
my @ports = $socket =~ /^ActiveState=active$/m ? $socket =~ /^Listen=\S*?(\d+) \(Stream\)/mg : ();
push @ports, (sshd_settings("-C", "user=root,host=localhost,addr=127.0.0.1,laddr=127.0.0.1,lport=22"))[0] =~ /^listenaddress \S+:(\d+)/mg;
push @ports, ($ENV{SSH_CONNECTION} // "") =~ / (\d+)$/;
section("ssh-ports", "@ports");

# Members also connect from the migration and replication networks. /etc/pve can hang.
local $time_limit = 4;
my ($datacenter, $unread) = output(sub { print needed("/etc/pve/datacenter.cfg") });
section("networks", join(" ", datacenter_networks($datacenter)), $unread);
section("finished");
