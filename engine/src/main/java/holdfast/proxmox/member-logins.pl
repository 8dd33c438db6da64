# Root's logins to the other members, all at once. Given: sections.pl, etc-pve.pl, and peer-ssh.sh as an argument.
my ($function) = @ARGV;
mounted();
my $members = needed("/etc/pve/.members");
my ($me) = $members =~ /"nodename":\s*"([A-Za-z0-9-]+)"/ or give_up("/etc/pve/.members does not tell the node's name");
my (@before, @behind, $met);
while ($members =~ /"([A-Za-z0-9-]+)":\s*\{\s*"id":\s*\d+,\s*"online":\s*1,\s*"ip":\s*"([0-9a-fA-F.:]+)"/g) {
    if ($1 eq $me) { $met = 1 }
    elsif ($met) { push @behind, [$1, $2] }
    else { push @before, [$1, $2] }
}
# A ring that begins behind this node: sshd turns some away when ten are not in yet (sshd_config(5), MaxStartups).
my @asked = (@behind, @before);
splice @asked, 8 if @asked > 8;
my ($begun, @running) = time;
for my $peer (@asked) {
    my $child = open(my $in, "-|") // give_up("no process: $!");
    if (!$child) { login(@$peer); exit 0 }
    push @running, $in;
}
section("name", $me);
for my $in (@running) { print while <$in>; close($in) or give_up("a login was cut off") }
# One that is turned away before sshd's greeting is tried again while there is time for it; newer clients tell that only when they are
# verbose. No other is: a failed login is held against this member.
sub login {
    my ($name, $address) = @_;
    while (1) {
        my ($said, $status) = output("sh", "-c", "$function\npeer_ssh \"\$1\" \"\$2\" true -oLogLevel=VERBOSE", "sh", $name, $address);
        return section("login $name") if !$status;
        $said =~ s/^(?:OpenSSH_|Authenticated to |Transferred: |Bytes per second: |Killed by signal ).*\n//mg;
        return section("login $name", $said, $status) if $said !~ /^kex_exchange_identification: /m || time - $begun > 6;
        select undef, undef, undef, 0.3 + rand 1;
    }
}
# Whether the cluster knows this node's keys, and that is all that is told of them.
sub known {
    my ($name, $own, $list) = @_;
    my ($key) = (slurp($own) // "") =~ /^ssh-rsa (\S+)/m;
    section($name, "", !defined $key || index(slurp($list) // "", $key) >= 0 ? 0 : 1);
}
known("root-key", "/root/.ssh/id_rsa.pub", "/etc/pve/priv/authorized_keys");
known("host-key", "/etc/ssh/ssh_host_rsa_key.pub", "/etc/pve/nodes/$me/ssh_known_hosts");
section("linked", "", -l "/root/.ssh/authorized_keys" || !-e _ ? 0 : 1);
section("finished");
