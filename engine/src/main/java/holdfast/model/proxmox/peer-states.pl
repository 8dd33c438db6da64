# requires: sections files programs etc-pve
# systemd's state on every other online member, read in parallel. The argument is peer-ssh.sh.
my ($function) = @ARGV;
mounted();
my $members = needed("/etc/pve/.members");
my ($me) = $members =~ /"nodename":\s*"([A-Za-z0-9-]+)"/ or give_up("/etc/pve/.members does not contain the node's name");
my @running;
while ($members =~ /"([A-Za-z0-9-]+)":\s*\{\s*"id":\s*\d+,\s*"online":\s*1,\s*"ip":\s*"([0-9a-fA-F.:]+)"/g) {
    my ($name, $address) = ($1, $2);
    next if $name eq $me;
    my $child = open(my $in, "-|") // give_up("cannot fork: $!");
    if (!$child) { command_section("peer $name", "sh", "-c", "$function\npeer_ssh \"\$1\" \"\$2\" 'systemctl is-system-running'", "sh", $name, $address); exit 0 }
    push @running, $in;
}
for my $in (@running) { print while <$in>; close $in }
section("finished");
