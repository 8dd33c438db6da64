# requires: files directories
# Lists this node's guests whose own firewall starts to filter with the datacenter's, and what stays open. With the
# argument "unconfigured", only those that accept nothing and have no input policy.
my $unconfigured = @ARGV && $ARGV[0] eq "unconfigured";
sub lines_under {
    my ($header, $text) = @_;
    return map { s/\s*#.*|^\s+|\s+$//gr } map { split /\n/ } $text =~ /^\s*\[$header\][^\n]*(.*?)(?=^\s*\[|\z)/msgi;
}
# What the incoming rules accept, up to one that blocks everything, and whether there is such a rule.
sub accepted {
    my ($firewall) = @_;
    my $cluster = needed("/etc/pve/firewall/cluster.fw");
    my (@rules, @open);
    for my $line (lines_under("rules", $firewall)) {
        my ($group, $device) = $line =~ /^GROUP\s+(\S+)(.*)/i;
        push @rules, $group ? map { "$_$device" } lines_under("group\\s+\Q$group\E", $cluster) : $line;
    }
    for my $rule (map { s/\s+--?log\s+\S+//r } @rules) {
        return (\@open, 1) if $rule =~ /^IN\s+(?:DROP|REJECT)$/i;
        my ($macro, $options) = $rule =~ /^IN\s+(?:ACCEPT|(\S+)\(ACCEPT\))(\s.*|)$/i or next;
        push @open, join(" ", $macro // (), split " ", $options) || "every port";
    }
    return (\@open, 0);
}
sub report {
    my ($id) = @_;
    my $firewall = needed("/etc/pve/firewall/$id.fw");
    my %option = map { lc =~ /^(\w+):\s*(\S+)$/ } lines_under("options", $firewall);
    my $config = join "", map { needed("/etc/pve/local/$_/$id.conf") =~ s/^\[.*//msr } qw(qemu-server lxc);
    return if !$option{enable} || $config !~ /^net\d+:.*\bfirewall=1/m || $config =~ /^template: 1/m;
    my $guest = join " ", "guest $id", map { "'$_'" } $config =~ /^(?:host)?name:\s*(\S+)/m;
    my ($open, $closed) = accepted($firewall);
    my ($policy) = ($option{policy_in} // "") =~ /^(accept|drop|reject)$/;
    return @$open || $policy ? () : "$guest\n" if $unconfigured;
    splice @$open, 4, @$open, (@$open - 4) . " more" if @$open > 4;
    my $kept = !$closed && ($policy // "") eq "accept" ? "all that no rule blocks" : join(" and ", @$open) || "nothing";
    return "$guest (open: $kept" . ($option{macfilter} // 1 ? "; its MAC filter drops other MAC addresses" : "") . ")\n";
}
print report($_) for sort { $a <=> $b } map { /^(\d+)\.fw$/ } entries("/etc/pve/firewall");
