package holdfast.checks.firewall;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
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
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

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

    private static final int WEB_PORT = 8006;

    /** A fix without an offline member must still be verifiable on the others. */
    private enum Phase {
        SCAN,
        AFTER_FIX
    }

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
        Verdict verdict = evaluateFirewall(facts, policy, Phase.SCAN);
        boolean isEvaluated = verdict instanceof Verdict.Pass || verdict instanceof Verdict.Fail;
        if (!isEvaluated) {
            return verdict;
        }
        RequiredAccess access = RequiredAccess.of(facts.firewall(), policy).orThrow();
        Optional<Verdict> refusedByService =
                ServiceLists.evaluate(access, facts.filter().orThrow(), facts.wrappers());
        if (refusedByService.isEmpty()) {
            return verdict;
        }
        return verdict instanceof Verdict.Fail
                ? FaultId.withFurther(verdict, refusedByService.get())
                : refusedByService.get();
    }

    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return evaluateFirewall(facts, policy, Phase.AFTER_FIX);
    }

    private static Verdict evaluateFirewall(Facts facts, Policy policy, Phase phase) {
        Enabled.Facts firewall = facts.firewall();
        if (!policy.get(PolicyKeys.FIREWALL_ENABLED) || !hasRequiredClients(firewall, policy)) {
            return notConfigured("the policy lists no firewall.admin_networks, or does not require the firewall");
        }
        if (firewall.rejection().isPresent()) {
            String problem = firewall.usesNftables()
                    ? "proxmox-firewall rejects its configuration"
                    : "pve-firewall cannot load its rules";
            return unknown("%s: %s", problem, firewall.rejection().get());
        }
        Reading<RequiredAccess> access = RequiredAccess.of(firewall, policy);
        Reading<?> members = firewall.membership().then(Membership::members);
        for (Reading<?> required : List.of(facts.filter(), access, members)) {
            if (required instanceof Reading.Unknown(var why)) {
                return unknown("the firewall's state could not be read: %s", why);
            }
        }
        return evaluate(firewall, facts.filter().orThrow(), access.orThrow(), phase);
    }

    private static boolean hasRequiredClients(Enabled.Facts firewall, Policy policy) {
        boolean listsClients = !policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).isEmpty()
                || !policy.loginExceptions().sources().isEmpty()
                || !policy.get(PolicyKeys.FIREWALL_PRIVATE_SERVICES).isEmpty();
        boolean mayHaveClusterNetwork = firewall.environment()
                .map(known -> !known.clusterNetworks().isEmpty())
                .orElse(true);
        return listsClients || lacksMarkedLines(firewall, policy) || mayHaveClusterNetwork;
    }

    /** A new member needs its lines even if the policy lists nothing. */
    private static boolean lacksMarkedLines(Enabled.Facts firewall, Policy policy) {
        if (!(RequiredAccess.of(firewall, policy) instanceof Reading.Known(var access))) {
            return false;
        }
        try {
            return !missingLines(firewall, access).isEmpty();
        } catch (FirewallRefusal _) {
            // The evaluation then reports why the lines could not be compared.
            return true;
        }
    }

    private static List<BlockedClient> missingLines(Enabled.Facts firewall, RequiredAccess access)
            throws FirewallRefusal {
        if (!firewall.isEnabledForNode()) {
            return List.of();
        }
        return new MissingLines(access, access.reach(firewall.inputPolicy())).faults();
    }

    private static Verdict evaluate(Enabled.Facts firewall, PacketFilter filter, RequiredAccess access, Phase phase) {
        List<Integer> sshPorts = access.environment().sshPorts();
        if (sshPorts.isEmpty()) {
            return unknown("no listening SSH server was found");
        }
        Admission admission = new Admission(firewall, access.reach(firewall.inputPolicy()), filter, sshPorts);
        List<BlockedClient> blocked = blockedClients(admission, access, firewall.members());
        try {
            // The fix for a blocked client adds the missing lines too, so they do not change its fingerprint.
            List<BlockedClient> faults = blocked.isEmpty() ? missingLines(firewall, access) : blocked;
            if (!faults.isEmpty()) {
                return failure(faults).remedy(EnableFirewall.remedy(firewall, access.policy()));
            }
        } catch (FirewallRefusal refusal) {
            return unknown(
                    "holdfast's lines in the firewall could not be compared: %s",
                    refusal.refused().why());
        }
        Optional<String> unreadMembers = firewall.members().unread();
        boolean lacksMemberAddresses = phase == Phase.SCAN && unreadMembers.isPresent();
        if (lacksMemberAddresses && clusterNetworks(access).stream().anyMatch(admission::blocksSshFromPartOf)) {
            return unknown(
                    "the firewall allows only a part of %s, and the addresses of %s there could not be read: scan all members while they are reachable",
                    Cidr.list(clusterNetworks(access)), unreadMembers.get());
        }
        return filter.unrecognized().isEmpty()
                ? passed(access, admission)
                : Verdict.unrecognized(filter.unrecognized());
    }

    private static List<BlockedClient> blockedClients(
            Admission admission, RequiredAccess access, MemberAddresses members) {
        List<BlockedClient> faults = new ArrayList<>();
        for (Cidr network : access.adminNetworks()) {
            if (admission.blocksSshFromPartOf(network)) {
                faults.add(new BlockedClient.AdminNetwork(network));
            }
        }
        for (Opening opening : access.openings()) {
            boolean isBlocked =
                    access.isSsh(opening) ? admission.blocksSshFromPartOf(opening.source()) : admission.blocks(opening);
            if (isBlocked) {
                faults.add(new BlockedClient.ApprovedService(opening));
            }
        }
        MemberAddresses otherMembers =
                members.without(access.ownAddress().stream().toList());
        for (Cidr network : clusterNetworks(access)) {
            boolean blocksKnownMember =
                    otherMembers.within(List.of(network)).stream().anyMatch(admission::blocksSshFromPartOf);
            if (blocksKnownMember || (members.unread().isPresent() && admission.blocksSshFromAllOf(network))) {
                faults.add(new BlockedClient.ClusterNetwork(network));
            }
        }
        return faults;
    }

    /** The migration and replication networks. A standalone node does not use them. */
    private static List<Cidr> clusterNetworks(RequiredAccess access) {
        return access.membership().clustered() ? access.environment().clusterNetworks() : List.of();
    }

    private static Verdict.Fail failure(List<BlockedClient> faults) {
        String texts = faults.stream().map(BlockedClient::text).collect(Collectors.joining("; "));
        List<FaultId> ids = faults.stream().map(BlockedClient::id).toList();
        List<String> clients = ids.stream().map(FaultId::value).toList();
        Verdict.Fail failure = FaultId.addTo(fail("the firewall blocks %s", texts), ids.stream())
                .expected("a rule, or an entry in the IP set 'management'")
                .actual("none for " + Plural.list(clients, 5));
        boolean onlyLacksPing = faults.stream().allMatch(BlockedClient.Ping.class::isInstance);
        return onlyLacksPing ? failure.severity(Severity.LOW) : failure;
    }

    private static Verdict passed(RequiredAccess access, Admission admission) {
        List<Cidr> networks = new ArrayList<>(access.adminNetworks());
        access.openings().forEach(opening -> networks.add(opening.source()));
        networks.addAll(clusterNetworks(access));
        List<String> names = networks.stream().map(Cidr::shortest).distinct().toList();
        Verdict.Pass passed = pass("the Proxmox VE firewall blocks no required network or service")
                .evidence("networks", names, "/etc/pve/firewall/cluster.fw; iptables-save; nft list ruleset");
        // This is no failure, because some administrators reach the web interface only through an SSH tunnel.
        List<Cidr> withoutWeb = access.adminNetworks().stream()
                .filter(admission::blocksWebInterfaceFrom)
                .toList();
        return withoutWeb.isEmpty()
                ? passed
                : passed.noting(
                        "the firewall blocks the web interface (port 8006) for %s; unless that is intended, add it to [IPSET management] in /etc/pve/firewall/cluster.fw"
                                .formatted(Cidr.list(withoutWeb)));
    }

    /**
     * Determines which clients both the firewall's files and the kernel block. The kernel alone would also report an
     * address that fail2ban has banned, and the files alone a rule for one interface.
     */
    private record Admission(Enabled.Facts firewall, ReachModel files, PacketFilter kernel, List<Integer> sshPorts) {

        boolean blocksSshFromPartOf(Cidr network) {
            return !blockedFromSsh(network).isEmpty();
        }

        boolean blocksSshFromAllOf(Cidr network) {
            return blockedFromSsh(network).equals(AddressSet.of(network));
        }

        /** A pveproxy that the network could not reach anyway is not blocked by the firewall. */
        boolean blocksWebInterfaceFrom(Cidr network) {
            return !blocked(network, List.of(WEB_PORT)).isEmpty();
        }

        /** Without a listening socket, only the files can be evaluated. */
        boolean blocks(Opening opening) {
            if (!firewall.isEnabledForNode() || files.allows(opening)) {
                return false;
            }
            return !isAllowedInKernel(opening);
        }

        private boolean isAllowedInKernel(Opening opening) {
            Cidr source = opening.source();
            return kernel.sockets().stream()
                    .filter(socket ->
                            opening.equals(new Opening(socket.transport().word(), socket.port(), source)))
                    .flatMap(socket -> kernel.callers(socket, source.isIpv6()).stream())
                    .anyMatch(callers -> callers.allowed().covers(AddressSet.of(source)));
        }

        /** A node that has no SSH server in the network's address family blocks nothing. */
        private AddressSet blockedFromSsh(Cidr network) {
            return blocked(network, sshPorts);
        }

        private AddressSet blocked(Cidr network, List<Integer> ports) {
            AddressSet none = AddressSet.none(network.isIpv6());
            if (!firewall.isClusterEnabled() || ports.stream().anyMatch(port -> files.allowsTcp(network, port))) {
                return none;
            }
            return kernel.sockets().stream()
                    .filter(socket -> socket.transport() == Transport.TCP && ports.contains(socket.port()))
                    .flatMap(socket -> kernel.callers(socket, network.isIpv6()).stream())
                    .reduce(Reachability::or)
                    .map(callers -> AddressSet.of(network).minus(callers.allowed()))
                    .orElse(none);
        }
    }
}
