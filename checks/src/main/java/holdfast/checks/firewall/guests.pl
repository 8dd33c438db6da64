# Lists this node's guests whose own firewall starts to filter with the datacenter's. With the argument "unconfigured",
# only those that have neither a rule nor an input policy. Requires sections.pl.
my $unconfigured = @ARGV && $ARGV[0] eq "unconfigured";
opendir(my $all, "/etc/pve/firewall") or exit 0;
for my $id (sort { $a <=> $b } map { /^(\d+)\.fw$/ } readdir $all) {
    my $firewall = needed("/etc/pve/firewall/$id.fw");
    next if $firewall !~ /^\s*enable:\s*1\s*$/mi;
    next if $unconfigured && $firewall =~ /^\s*(?:policy_in:|IN\s|GROUP\s)/mi;
    my $config = join "", map { needed("/etc/pve/local/$_/$id.conf") =~ s/^\[.*//msr } qw(qemu-server lxc);
    print "guest $id\n" if $config =~ /^net\d+:.*\bfirewall=1/m && $config !~ /^template: 1/m;
}
