# requires: sections files programs etc-pve members
# systemd's state on every other online member, read in parallel. The argument is peer-ssh.sh.
my ($function) = @ARGV;
mounted();
my $members = needed("/etc/pve/.members");
my ($me) = grep { is_node_name($_) } own_member_name($members) or give_up("/etc/pve/.members does not contain the node's name");
my @running;
for my $member (reachable_members($members)) {
    my ($name, $address) = @$member{qw(name address)};
    next if $name eq $me;
    my $child = open(my $in, "-|") // give_up("cannot fork: $!");
    if (!$child) { command_section("peer $name", "sh", "-c", "$function\npeer_ssh \"\$1\" \"\$2\" 'systemctl is-system-running'", "sh", $name, $address); exit 0 }
    push @running, $in;
}
for my $in (@running) { print while <$in>; close $in }
section("finished");
