# requires: sections members ./load
# Tries pveproxy's files, if they have changed since it loaded them. Arguments: the scope (see LoadScope.java), and the text of
# pveproxy-trial.pl.
my ($scope, $trial) = @ARGV;
my ($pid, @since) = running_unit("pveproxy.service") or finish("stopped");
my @changed = found(["/etc/default/pveproxy"], $scope eq "all" ? () : @since);
# The directory is the node's own, below /etc/pve/nodes.
my ($folder) = map { "/etc/pve/nodes/$_" } own_member_name(cluster_file(".members")) or give_up("/etc/pve hangs or is not mounted");
push @changed, found([map { ("$folder/$_-ssl.pem", "$folder/$_-ssl.key") } qw(pve pveproxy)], @since);
finish("loaded") if !@changed && $scope eq "changed";
section("changed", join "\n", @changed);
my @sockets = sockets_of($pid);
section("sockets", join "\n", @sockets);
my ($client, undef, $local) = map { s/%.*//r } split ' ', $ENV{SSH_CONNECTION} // "";
my ($own, @members) = members();
section("clients", join "\n", $local ? "controller\t$client\t$local" : (), (map { "local\t$_\t$_" } local_clients()), map { "member\t$_\t$own" } @members);
# pveproxy reads its files as this user.
print must_run(qw(setpriv --reuid www-data --regid www-data --clear-groups --reset-env perl -e), $trial, $folder);
finish("examined");

# Returns the loopback addresses that a reverse proxy or a tunnel uses. holdfast's own test requests the list of realms.
sub local_clients {
    my $loopback = qr/^(?:::ffff:|\[)?(127\.[\d.]+|::1)[ :\]]/;
    my %used = map { /$loopback/ ? ($1 => 1) : () } @sockets;
    for my $log (map { "/var/log/pveproxy/$_" } "access.log.1", "access.log") {
        open(my $in, "<", $log) or next;
        while (<$in>) { $used{$1} = 1 if /$loopback/ && index($_, "/access/domains ") < 0 }
        close($in);
    }
    my @addresses = sort keys %used;
    return @addresses;
}
