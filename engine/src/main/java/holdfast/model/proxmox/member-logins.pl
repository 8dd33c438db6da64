# requires: sections files directories programs datacenter etc-pve inputs members own-addresses ./member-ssh-settings
# Root's logins and migration tunnels to the other members, all at once, and then from each of them back to this one.
# The argument is migration-ssh.sh with all that it needs.
my ($function) = @ARGV;
my $factor = $ENV{HOLDFAST_TIME_FACTOR} // 1;
mounted();
my $members = needed("/etc/pve/.members");
my ($me) = grep { is_node_name($_) } own_member_name($members) or give_up("/etc/pve/.members does not contain the node's name");
my $datacenter = needed("/etc/pve/datacenter.cfg");
my %networks = map { ($_ => 1) } datacenter_networks($datacenter);
my @networks = sort keys %networks;
my $migration = datacenter_value($datacenter, "migration");
my ($migration_network) = ($migration =~ m{network=([0-9a-fA-F.:/]+)}, "");
# Only VMs migrate through a tunnel, and only their consoles need a variable.
my $tunnel_type = needed("/etc/pve/.vmlist") !~ /"type":\s*"qemu"/ ? "" : $migration =~ /\binsecure\b/ ? "insecure" : "secure";
my @tunnel = ($tunnel_type, $migration_network || "-");
sub files_in { my ($directory, $named) = @_; return map { "$directory/$_" } grep { /$named/ } entries($directory) }
inputs(\join(" ", map { $_->{entry} } listed_members($members)), \needed("/etc/pve/nodes/$me/ssh_known_hosts"),
    $tunnel_type ? (\"@tunnel", map { "/$_" } qw(root/.bashrc root/.ssh/rc etc/bash.bashrc etc/pve/priv/authorized_keys)) : (),
    @networks ? (\join(" ", @networks, own_addresses()), \needed("/etc/pve/firewall/cluster.fw"), \needed("/etc/pve/local/host.fw")) : (),
    files_in("/etc/ssh", qr/^ssh/), (map { files_in("/etc/ssh/${_}_config.d", qr/\.conf$/) } qw(sshd ssh)), files_in("/root/.ssh", qr/^(?:id_|config|authorized_keys)/));
my (@before, @behind, $met, $own);
for my $member (reachable_members($members)) {
    if ($member->{name} eq $me) { ($met, $own) = (1, $member->{address}) }
    else { push @{ $met ? \@behind : \@before }, [@$member{qw(name address)}] }
}
# Use ring order, starting after this node: sshd rejects some connections once ten are unauthenticated (sshd_config(5),
# MaxStartups).
my @queried = (@behind, @before);
splice @queried, 8 if @queried > 8;
my ($begun, @running) = time;
my ($has_failed, @all_peers) = (0, @queried);
for my $peer (@queried) {
    my $child = open(my $in, "-|") // give_up("cannot fork: $!");
    if (!$child) {
        my %works = ("" => login("login $peer->[0]", $tunnel_type ? ("ticket_ssh", @$peer) : ("peer_ssh", @$peer, "true")));
        $works{$_} = login("login $peer->[0] $_", "single_address_ssh", @$peer, $_) for $works{""} ? @networks : ();
        login("tunnel $me $peer->[0]", "tunnel_ssh", @$peer, @tunnel) if $tunnel_type && $works{$migration_network};
        exit 0;
    }
    push @running, $in;
}
section("name", $me);
my @reached;
for my $in (@running) {
    my ($peer, $printed) = (shift @queried, join "", <$in>);
    close($in) or give_up("a login test was interrupted");
    print $printed;
    $has_failed ||= $printed =~ /^#= [1-9]/m;
    push @reached, $peer if $printed =~ /\A.*\n\n#= [07]\n/;
}
# A change on this node breaks logins to it, which the others have cached, or which a member outside the inventory never tries.
# One at a time, to stay below MaxStartups.
sub test_returns {
    my (@peers) = @_;
    my %works;
    for my $network ("", @networks) {
        my $command = $network ? "single_address_ssh $me $own $network" : ($tunnel_type ? "ticket_ssh $me $own" : "peer_ssh $me $own true") . " -oLogLevel=VERBOSE";
        for my $peer (grep { !$network || $works{$_}{""} } @peers) {
            $works{$peer}{$network} = login_from($peer, join(" ", "return", $peer->[0], $network || ()), $command);
        }
    }
    login_from($_, "tunnel $_->[0] $me", "tunnel_ssh $me $own @tunnel") for grep { $tunnel_type && $works{$_}{$migration_network} } @peers;
    return;
}
# The time may not suffice for all tests, so each kind first runs once.
if ($own && @reached) {
    test_returns(shift @reached);
    test_returns(@reached);
}
# The addresses from which tunnels come, for the advice.
section("sources", $migration_network || join "\n", member_addresses($members)) if $tunnel_type;
# Runs a test on another member, while time remains.
sub login_from {
    my ($peer, $section, $command) = @_;
    return time - $begun < 8 * $factor && login($section, "peer_ssh", @$peer, "$function\nHOLDFAST_TIME_FACTOR=$factor\n$command");
}
# Prints a section, and returns whether the login worked. Retry a connection that is dropped before sshd's banner while
# time remains; newer clients report this only in verbose mode. Retry nothing else: failed logins count against this member.
sub login {
    my ($section, @call) = @_;
    my $dropped = $section =~ / .* / ? qr/^Connection (?:closed|reset) by /m : qr/^kex_exchange_identification: /m;
    while (1) {
        my ($printed, $status) = output("sh", "-c", "$function\n\"\$@\" -oLogLevel=VERBOSE", "sh", @call);
        $printed =~ s/^(?:OpenSSH_|Authenticated to |Transferred: |Bytes per second: |Killed by signal ).*\n//mg;
        my $has_worked = $status == 0 || $status == 7;
        if ($has_worked || $printed !~ $dropped || time - $begun > 6 * $factor) {
            section($section, $has_worked ? "" : $printed, $status);
            $has_failed ||= $status;
            return $has_worked;
        }
        select undef, undef, undef, 0.3 + rand 1;
    }
}
# Report only whether the cluster knows this node's keys.
sub known {
    my ($name, $own, $list, $line_start) = @_;
    my ($key) = (slurp($own) // "") =~ /^ssh-rsa (\S+)/m;
    section($name, "", !defined $key || (slurp($list) // "") =~ /^$line_start.*\Q$key\E/m ? 0 : 1);
}
known("root-key", "/root/.ssh/id_rsa.pub", "/etc/pve/priv/authorized_keys", qr/(?!#)/);
# The others look the host key up by this member's name.
known("host-key", "/etc/ssh/ssh_host_rsa_key.pub", "/etc/pve/nodes/$me/ssh_known_hosts", qr/(?:\S+,)?\Q$me\E[ ,]/i);
section("linked", "", -l "/root/.ssh/authorized_keys" || !-e _ ? 0 : 1);
my ($root_key) = (slurp("/root/.ssh/id_rsa.pub") // "") =~ /^ssh-rsa (\S+)/m;
my ($key_options) = $root_key ? (slurp("/etc/pve/priv/authorized_keys") // "") =~ /^(?!#)(.*)ssh-rsa \Q$root_key\E/m : ();
my ($terminal_option) = reverse(($key_options // "") =~ s/"[^"]*"//gr =~ /(?<![\w-])(restrict|no-pty|pty)(?![\w-])/gi);
section("no-terminal", "", 1) if lc($terminal_option // "pty") ne "pty";
ssh_settings($has_failed, $own, @all_peers) if $own && @all_peers;
section("finished");
