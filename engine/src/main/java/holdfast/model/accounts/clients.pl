# requires: sections programs own-addresses
# Lists the open connections and the recent clients of the API, and looks for traces of Ansible.
$time_limit = 10;
section("own", join "\n", own_addresses());
section("controller", $ENV{SSH_CONNECTION});
section("ansible", (grep { -d } "/root/.ansible") ? "yes" : "");

my ($connections, $failed) = output(qw(ss -H -tn state established));
my %connected;
for (split /\n/, $connections) {
    my ($port, $address) = /:(\d+)\s+\[?(?:::ffff:)?([0-9a-f.:]+)\]?(?:%\S+)?:\d+\s*$/ or next;
    $connected{"$port\t$address"} = 1 if grep { $_ eq $port } @ARGV;
}
section("connections", join("\n", sort keys %connected), $failed);

my @logs = grep { -e } qw(/var/log/pveproxy/access.log.1 /var/log/pveproxy/access.log);
# Most requests have no user or repeat an earlier one, so each line is filtered as it is read.
sub print_uses {
    my %seen;
    for my $log (@logs) {
        open(my $in, "<", $log) or exit 1;
        while (<$in>) { print "$1\n" if m{^([0-9a-f.:]+ - [^ @]+@\S+ \[[^:]+):.*" 2\d\d } && !$seen{$1}++ }
        close($in);
    }
    return;
}
my ($requests, $unread) = @logs && @ARGV ? output(\&print_uses) : ("", 0);
my %days;
for (split /\n/, $requests) {
    my ($address, $user, $day) = m{^(?:::ffff:)?([0-9a-f.:]+) - (\S+@\S+) \[([^:]+)$} or next;
    $days{"$user\t$address"} = join "-", reverse split m{/}, $day;
}
section("api", join("\n", map { "$_\t$days{$_}" } sort keys %days), $unread);
