package holdfast.checks.firewall;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.KernelRules;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.Reachability;
import holdfast.model.netfilter.Transport;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.MemberAddresses;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that the firewall admits the clients that need SSH, including one that was added after it was enabled. */
@CheckInfo(
        id = "firewall.admin-networks",
        since = 3,
        title = "The firewall allows SSH from admin networks, listed sources and migration networks",
        problem = "The firewall blocks SSH from a required network",
        severity = Severity.MEDIUM,
        tags = {"network", "availability"},
        references = {"Proxmox VE Administration Guide, Firewall, Standard IP set management"})
public final class AdminNetworks implements Check.OfNode<Exposure.Facts> {

    @Override
    public Probe<Exposure.Facts> probe(Policy policy) {
        return Probe.both(
                new Enabled().probe(policy),
                KernelRules.PROBE,
                (firewall, rules) -> new Exposure.Facts(firewall, rules.packetFilter()));
    }

    @Override
    public Verdict evaluate(Exposure.Facts facts, Policy policy) {
        if (!policy.firewall().enabled()
                || (policy.firewall().adminNetworks().isEmpty()
                        && policy.sshd().exceptions().sources().isEmpty()
                        && facts.firewall()
                                .environment()
                                .matches(known -> known.clusterNetworks().isEmpty()))) {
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
        Admission admission = new Admission(firewall, access.reach(firewall.configured()), filter, ports);
        List<Cidr> admins = access.policy().firewall().adminNetworks();
        List<Cidr> shared =
                access.membership().clustered() ? access.environment().clusterNetworks() : List.of();
        MemberAddresses others =
                firewall.members().without(access.ownAddress().stream().toList());
        Optional<String> unread = firewall.members().unread();
        List<FaultMessage> faults = new ArrayList<>();
        admins.stream()
                .filter(admission::blocksPartOf)
                .forEach(network ->
                        faults.add(fault("blocked-network", network, "%s, which firewall.admin_networks lists")));
        access.loginSources().stream()
                .filter(source -> !source.isWithin(admins) && admission.blocksPartOf(source))
                .forEach(source ->
                        faults.add(fault("blocked-source", source, "%s, which the policy lists for a login")));
        shared.stream()
                .filter(network -> others.within(List.of(network)).stream().anyMatch(admission::blocksPartOf)
                        || (unread.isPresent() && admission.blocksAllOf(network)))
                .forEach(network -> faults.add(
                        fault("blocked-members", network, "the members in %s, which breaks migration or replication")));
        if (!faults.isEmpty()) {
            return FaultId.addTo(
                            fail(
                                    "the firewall blocks SSH from %s",
                                    faults.stream().map(FaultMessage::text).collect(Collectors.joining("; from "))),
                            faults.stream().map(FaultMessage::id))
                    .expected("a rule, or an entry in the IP set 'management'")
                    .actual("none for "
                            + Plural.list(
                                    faults.stream()
                                            .map(fault -> fault.id().value())
                                            .toList(),
                                    5))
                    .remedy(EnableFirewall.remedy(firewall, access.policy()));
        }
        if (unread.isPresent() && shared.stream().anyMatch(admission::blocksPartOf)) {
            return unknown(
                    "the firewall allows only a part of %s, and the addresses of %s there could not be read: scan all members while they are reachable",
                    Cidr.list(shared), unread.get());
        }
        return !filter.unrecognized().isEmpty()
                ? Verdict.unrecognized(filter.unrecognized())
                : pass("the Proxmox VE firewall blocks SSH from no required network")
                        .evidence(
                                "networks",
                                Stream.of(admins, access.loginSources(), shared)
                                        .flatMap(List::stream)
                                        .map(Cidr::shortest)
                                        .distinct()
                                        .toList(),
                                "/etc/pve/firewall/cluster.fw; iptables-save; nft list ruleset");
    }

    private static FaultMessage fault(String key, Cidr network, String text) {
        return new FaultMessage(FaultId.of(key, network.shortest()), text.replace("%s", network.shortest()));
    }

    private record Admission(Enabled.Facts firewall, ReachModel configured, PacketFilter filter, List<Integer> ports) {

        boolean blocksPartOf(Cidr network) {
            return !blocked(network).isEmpty();
        }

        boolean blocksAllOf(Cidr network) {
            return blocked(network).equals(AddressSet.of(network));
        }

        /**
         * The kernel alone would also report an address that fail2ban has banned, and the files alone a rule for one
         * interface. A node that has no SSH server in the network's address family blocks nothing.
         */
        private AddressSet blocked(Cidr network) {
            if (!firewall.isClusterEnabled()
                    || ports.stream()
                            .anyMatch(port -> configured.tcp(network, port) instanceof ReachModel.Decision.Allowed)) {
                return AddressSet.none(network.isIpv6());
            }
            return filter.sockets().stream()
                    .filter(socket -> socket.transport() == Transport.TCP && ports.contains(socket.port()))
                    .flatMap(socket -> filter.callers(socket, network.isIpv6()).stream())
                    .reduce(Reachability::or)
                    .map(callers -> AddressSet.of(network).minus(callers.in()))
                    .orElse(AddressSet.none(network.isIpv6()));
        }
    }
}
