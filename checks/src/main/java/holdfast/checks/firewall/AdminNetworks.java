package holdfast.checks.firewall;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.Reachability;
import holdfast.model.netfilter.Transport;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.List;

/** Checks that the firewall admits the admin networks, including one that was added after it was enabled. */
@CheckInfo(
        id = "firewall.admin-networks",
        since = 3,
        title = "The firewall allows SSH from every admin network",
        problem = "The firewall blocks SSH from an admin network",
        severity = Severity.MEDIUM,
        tags = {"network", "availability"},
        references = {"Proxmox VE Administration Guide, Firewall, Standard IP set management"})
public final class AdminNetworks implements Check.OfNode<Exposure.Facts> {

    @Override
    public Probe<Exposure.Facts> probe(Policy policy) {
        return new Exposure().probe(policy);
    }

    @Override
    public Verdict evaluate(Exposure.Facts facts, Policy policy) {
        if (!policy.firewall().enabled() || policy.firewall().adminNetworks().isEmpty()) {
            return notConfigured("the policy lists no firewall.admin_networks, or does not require the firewall");
        }
        Enabled.Facts firewall = facts.firewall();
        Reading<Verdict> verdict = facts.filter()
                .then(filter -> firewall.environment()
                        .then(environment -> firewall.membership()
                                .then(membership -> membership.members().map(members -> membership))
                                .map(membership -> evaluate(
                                        firewall,
                                        filter,
                                        new RequiredAccess(
                                                policy,
                                                environment,
                                                membership,
                                                firewall.cluster()
                                                        .orElse(FirewallFile.empty(FirewallLines.Kind.CLUSTER)),
                                                firewall.host().orElse(FirewallFile.empty(FirewallLines.Kind.HOST)),
                                                firewall.usesNftables())))));
        return switch (verdict) {
            case Reading.Known<Verdict>(var known) -> known;
            case Reading.Unknown<Verdict>(var why) -> unknown("the firewall's state could not be read: %s", why);
        };
    }

    private static Verdict evaluate(Enabled.Facts firewall, PacketFilter filter, RequiredAccess access) {
        List<Integer> ports = access.environment().sshPorts();
        if (ports.isEmpty()) {
            return unknown("no listening SSH server was found");
        }
        List<Cidr> networks = access.policy().firewall().adminNetworks();
        ReachModel configured = access.reach(firewall.configured());
        // The kernel alone would also report an address that fail2ban has banned, and the files alone a rule for one
        // interface.
        List<String> blocked = networks.stream()
                .filter(network -> firewall.isClusterEnabled())
                .filter(network -> ports.stream()
                        .noneMatch(port -> configured.tcp(network, port) instanceof ReachModel.Decision.Allowed))
                .filter(network -> isBlocked(network, ports, filter))
                .map(Cidr::shortest)
                .toList();
        if (!blocked.isEmpty()) {
            return fail("the firewall blocks SSH from %s, which firewall.admin_networks lists", Plural.list(blocked, 5))
                    .comparedOn("blocked-network", blocked)
                    .expected("a rule, or an entry in the IP set 'management'")
                    .actual("none for " + Plural.list(blocked, 5))
                    .remedy(EnableFirewall.remedy(firewall, access.policy()));
        }
        return !filter.unrecognized().isEmpty()
                ? Verdict.unrecognized(filter.unrecognized())
                : pass("the Proxmox VE firewall blocks SSH from no admin network")
                        .evidence(
                                "networks",
                                networks.stream().map(Cidr::shortest).toList(),
                                "/etc/pve/firewall/cluster.fw; iptables-save; nft list ruleset");
    }

    /** A node that has no SSH server in the network's address family blocks nothing. */
    private static boolean isBlocked(Cidr network, List<Integer> ports, PacketFilter filter) {
        return filter.sockets().stream()
                .filter(socket -> socket.transport() == Transport.TCP && ports.contains(socket.port()))
                .flatMap(socket -> filter.callers(socket, network.isIpv6()).stream())
                .reduce(Reachability::or)
                .filter(callers -> !AddressSet.of(network.isIpv6(), List.of(network))
                        .minus(callers.in())
                        .isEmpty())
                .isPresent();
    }
}
