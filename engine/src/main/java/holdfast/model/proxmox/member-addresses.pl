# requires: sections programs interfaces
# A member's configured and present addresses.
my (@configured, @present);
if (-e "/etc/corosync/corosync.conf") {
    @configured = interface_lines("/etc/network/interfaces", 0) =~ /^address ([0-9a-fA-F.:]+)/mg;
    my ($listing, $failed) = output(qw(ip -o addr show));
    give_up("ip addr: $listing") if $failed;
    # A failover service adds its address after the member's own, or as a deprecated one.
    @present = map { /\binet6? (\S+)/ } grep { !/ (?:secondary|temporary|deprecated|scope link|scope host) / } split /\n/, $listing;
}
section("configured", join "\n", @configured);
section("present", join "\n", @present);
section("finished");
