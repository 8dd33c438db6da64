package holdfast.checks.firewall;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.KernelRules;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.Reachability;
import holdfast.model.netfilter.TcpWrappers;
import holdfast.model.netfilter.Transport;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.MemberAddresses;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that the firewall admits the required clients, including one that was added after it was enabled. */
@CheckInfo(
        id = "firewall.admin-networks",
        since = 3,
        title = "The firewall allows admin networks, migration networks and private services",
        problem = "The firewall blocks a required network or service",
        severity = Severity.MEDIUM,
        tags = {"network", "availability"},
        references = {"Proxmox VE Administration Guide, Firewall, Standard IP set management"},
        headlines = {
            @Headline(subject = "blocked-members", text = "The firewall blocks cluster members"),
            @Headline(subject = "blocked-network", text = "The firewall blocks an admin network"),
            @Headline(subject = "blocked-service", text = "The firewall blocks an approved client"),
            @Headline(subject = "refused-client", text = "A service's access list refuses an approved client")
        })
public final class AdminNetworks implements Check.OfNode<AdminNetworks.Facts> {

    private static final String NO_PING = "blocked-ping";

    record Facts(Enabled.Facts firewall, Reading<PacketFilter> filter, TcpWrappers wrappers) {}

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                new Enabled().probe(policy),
                KernelRules.PROBE,
                (firewall, rules) -> new Facts(firewall, rules.packetFilter(), TcpWrappers.of(rules.sections())));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict verdict = evaluateFirewall(facts, policy, /* isAfterFix= */ false);
        if (!(verdict instanceof Verdict.Pass || verdict instanceof Verdict.Fail)) {
            return verdict;
        }
        return ServiceLists.evaluate(
                        RequiredAccess.of(facts.firewall(), policy).orThrow(),
                        facts.filter().orThrow(),
                        facts.wrappers())
                .map(lists -> verdict instanceof Verdict.Fail ? FaultId.withFurther(verdict, lists) : lists)
                .orElse(verdict);
    }

    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return evaluateFirewall(facts, policy, /* isAfterFix= */ true);
    }

    private static Verdict evaluateFirewall(Facts facts, Policy policy, boolean isAfterFix) {
        if (!policy.get(PolicyKeys.FIREWALL_ENABLED)
                || (policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).isEmpty()
                        && policy.loginExceptions().sources().isEmpty()
                        && policy.get(PolicyKeys.FIREWALL_PRIVATE_SERVICES).isEmpty()
                        && !lacksMarkedLines(facts.firewall(), policy)
                        && facts.firewall()
                                .environment()
                                .matches(known -> known.clusterNetworks().isEmpty()))) {
            return notConfigured("the policy lists no firewall.admin_networks, or does not require the firewall");
        }
        Enabled.Facts firewall = facts.firewall();
        if (firewall.rejection().isPresent()) {
            return unknown(
                    "%s: %s",
                    firewall.usesNftables()
                            ? "proxmox-firewall rejects its configuration"
                            : "pve-firewall cannot load its rules",
                    firewall.rejection().get());
        }
        Reading<Verdict> verdict = facts.filter()
                .then(filter -> RequiredAccess.of(firewall, policy)
                        .then(access -> access.membership()
                                .members()
                                .map(members -> evaluate(firewall, filter, access, isAfterFix))));
        return switch (verdict) {
            case Reading.Known<Verdict>(var known) -> known;
            case Reading.Unknown<Verdict>(var why) -> unknown("the firewall's state could not be read: %s", why);
        };
    }

    /** A new member needs its lines even if the policy lists nothing. */
    private static boolean lacksMarkedLines(Enabled.Facts firewall, Policy policy) {
        return RequiredAccess.of(firewall, policy).matches(access -> {
            try {
                return !missingLines(firewall, access).isEmpty();
            } catch (FirewallRefusal refusal) {
                return true;
            }
        });
    }

    private static List<FaultMessage> missingLines(Enabled.Facts firewall, RequiredAccess access)
            throws FirewallRefusal {
        if (!firewall.isClusterEnabled() || firewall.isHostDisabled()) {
            return List.of();
        }
        MissingLines missing = new MissingLines(access, access.reach(firewall.configured()));
        List<FaultMessage> faults = new ArrayList<>(missing.faults());
        for (Cidr source : missing.withoutPing()) {
            faults.add(new FaultMessage(FaultId.of(NO_PING, source.shortest()), "ping from " + source.shortest()));
        }
        return faults;
    }

    private static Verdict evaluate(
            Enabled.Facts firewall, PacketFilter filter, RequiredAccess access, boolean isAfterFix) {
        List<Integer> ports = access.environment().sshPorts();
        if (ports.isEmpty()) {
            return unknown("no listening SSH server was found");
        }
        Admission admission = new Admission(firewall, access.reach(firewall.configured()), filter, ports);
        List<Cidr> admins = access.policy().get(PolicyKeys.FIREWALL_ADMIN_NETWORKS);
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
        access.openings().stream()
                .filter(opening ->
                        access.isSsh(opening) ? admission.blocksPartOf(opening.source()) : admission.blocks(opening))
                .forEach(opening -> faults.add(new FaultMessage(
                        FaultId.of("blocked-service", opening), opening + ", which the policy approves")));
        shared.stream()
                .filter(network -> others.within(List.of(network)).stream().anyMatch(admission::blocksPartOf)
                        || (unread.isPresent() && admission.blocksAllOf(network)))
                .forEach(network -> faults.add(
                        fault("blocked-members", network, "the members in %s, which breaks migration or replication")));
        try {
            // The fix of another fault adds these too, so they do not change its fingerprint.
            faults.addAll(faults.isEmpty() ? missingLines(firewall, access) : List.of());
        } catch (FirewallRefusal refusal) {
            return unknown(
                    "holdfast's lines in the firewall could not be compared: %s",
                    refusal.refused().why());
        }
        if (!faults.isEmpty()) {
            Verdict.Fail failure = FaultId.addTo(
                            fail(
                                    "the firewall blocks %s",
                                    faults.stream().map(FaultMessage::text).collect(Collectors.joining("; "))),
                            faults.stream().map(FaultMessage::id))
                    .expected("a rule, or an entry in the IP set 'management'")
                    .actual("none for "
                            + Plural.list(
                                    faults.stream()
                                            .map(fault -> fault.id().value())
                                            .toList(),
                                    5))
                    .remedy(EnableFirewall.remedy(firewall, access.policy()));
            boolean onlyLacksPing =
                    faults.stream().allMatch(fault -> fault.id().key().equals(NO_PING));
            return onlyLacksPing ? failure.severity(Severity.LOW) : failure;
        }
        // A fix without an offline member must still be verifiable on the others.
        if (!isAfterFix && unread.isPresent() && shared.stream().anyMatch(admission::blocksPartOf)) {
            return unknown(
                    "the firewall allows only a part of %s, and the addresses of %s there could not be read: scan all members while they are reachable",
                    Cidr.list(shared), unread.get());
        }
        return !filter.unrecognized().isEmpty()
                ? Verdict.unrecognized(filter.unrecognized())
                : pass("the Proxmox VE firewall blocks no required network or service")
                        .evidence(
                                "networks",
                                Stream.of(
                                                admins,
                                                access.openings().stream()
                                                        .map(Opening::source)
                                                        .toList(),
                                                shared)
                                        .flatMap(List::stream)
                                        .map(Cidr::shortest)
                                        .distinct()
                                        .toList(),
                                "/etc/pve/firewall/cluster.fw; iptables-save; nft list ruleset");
    }

    private static FaultMessage fault(String key, Cidr network, String text) {
        return new FaultMessage(
                FaultId.of(key, network.shortest()), "SSH from " + text.replace("%s", network.shortest()));
    }

    private record Admission(Enabled.Facts firewall, ReachModel configured, PacketFilter filter, List<Integer> ports) {

        boolean blocksPartOf(Cidr network) {
            return !blocked(network).isEmpty();
        }

        /** Without a listening socket, only the files can be evaluated. */
        boolean blocks(Opening opening) {
            return firewall.isClusterEnabled()
                    && !firewall.isHostDisabled()
                    && !(configured.decide(opening) instanceof ReachModel.Decision.Allowed)
                    && filter.sockets().stream()
                            .filter(socket -> opening.equals(
                                    new Opening(socket.transport().word(), socket.port(), opening.source())))
                            .flatMap(socket ->
                                    filter.callers(socket, opening.source().isIpv6()).stream())
                            .noneMatch(callers -> AddressSet.of(opening.source())
                                    .minus(callers.allowed())
                                    .isEmpty());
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
                    .map(callers -> AddressSet.of(network).minus(callers.allowed()))
                    .orElse(AddressSet.none(network.isIpv6()));
        }
    }
}
