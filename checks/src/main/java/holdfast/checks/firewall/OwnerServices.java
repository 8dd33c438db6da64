package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.checks.firewall.ReachModel.Decision;
import holdfast.model.access.AccessLog;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.Reachability;
import holdfast.model.policy.InputPolicy;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Finds the added services and the API clients that reach a node now, and that the firewall fixes would block. */
public final class OwnerServices {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_CLIENT_LENGTH = 80;

    public static final int API = 8006;

    /** The kernel assigns the ports from here on to clients, and to RPC services without a fixed port. */
    private static final int DYNAMIC = 32_768;

    /** DHCP, VPNs and tunnels need other rules than a list of clients. The fix adds or names those. */
    private static final Set<Integer> NETWORK_UDP = Set.of(67, 68, 500, 546, 547, 1194, 4500, 4789);

    private static final int MAX_NETWORKS = 64;

    private static final Probe<List<String>> CLIENTS = Probe.command(
            "firewall.known-clients",
            KnownClient.QUERY,
            Duration.ofSeconds(30),
            output -> output.stdout().lines().toList());

    /**
     * A listening service.
     *
     * @param name its protocol, port and program
     * @param from the proposed sources; empty if only the operator can name them
     */
    public record Service(String protocol, int port, String name, List<Source> from) {}

    /** A network, and why it is proposed. */
    public record Source(Cidr network, String why) {}

    /** One day's use of the API by a user or token. */
    public record ApiClient(Cidr address, String user, LocalDate day) {}

    /** What a policy does not keep. */
    public record Closed(Reading<List<Service>> services, Reading<List<ApiClient>> api) {
        public static final Closed NONE = new Closed(Reading.known(List.of()), Reading.known(List.of()));
    }

    private final RequiredAccess access;
    private final PacketFilter filter;
    private final ReachModel reach;
    private final Policy policy;

    /** The rules that accept a connection before the Proxmox VE firewall sees it. */
    private final List<String> acceptedFirst;

    private OwnerServices(RequiredAccess access, PacketFilter filter, Enabled.Facts firewall) {
        InputPolicy configured = firewall.inputPolicy();
        this.acceptedFirst = firewall.kernel().stream()
                .flatMap(Reading::stream)
                .flatMap(chains -> chains.acceptedFirst().stream())
                .toList();
        this.access = access;
        this.filter = filter;
        this.policy = access.policy();
        InputPolicy wanted = policy.get(PolicyKeys.FIREWALL_INPUT_POLICY);
        this.reach = access.reach(Enabled.isWeaker(configured, wanted) ? wanted : configured);
    }

    /** Reads a node. The result takes the policy again, because {@code init} decides on the admin networks afterwards. */
    public static Probe<Function<Policy, Closed>> probe(Policy present) {
        return Probe.both(
                Probe.attempt(new Exposure().probe(present)),
                Probe.both(Probe.attempt(CLIENTS), Probe.attempt(AccessLog.PROBE), Map::entry),
                (facts, use) -> policy -> closed(facts, use.getKey(), use.getValue(), policy));
    }

    private static Closed closed(
            Reading<Exposure.Facts> read, Reading<List<String>> clients, Reading<AccessLog> log, Policy policy) {
        if (!policy.get(PolicyKeys.FIREWALL_ENABLED)) {
            return Closed.NONE;
        }
        Reading<OwnerServices> node = read.then(facts -> of(facts, policy));
        Reading<Traffic> connections = read.then(facts -> facts.firewall().traffic());
        return new Closed(
                node.then(one -> one.services(connections, clients)), node.then(one -> log.then(one::apiClients)));
    }

    private static Reading<OwnerServices> of(Exposure.Facts facts, Policy policy) {
        return RequiredAccess.of(facts.firewall(), policy)
                .then(access -> facts.filter().map(filter -> new OwnerServices(access, filter, facts.firewall())));
    }

    private Reading<List<Service>> services(Reading<Traffic> connections, Reading<List<String>> clients) {
        return connections.then(traffic -> clients.then(lines -> services(traffic, lines)));
    }

    private Reading<List<ApiClient>> apiClients(AccessLog log) {
        List<AddressSet> callers = callers("tcp", API);
        List<ApiClient> found = new ArrayList<>();
        try {
            List<Cidr> kept = access.sshClients();
            for (AccessLog.Use use : log.uses()) {
                Optional<Cidr> address = Cidr.address(use.address())
                        .map(Cidr::of)
                        .filter(one -> use.isAuthenticated() && reaches(one, callers) && !one.isWithin(kept));
                if (address.isPresent() && isBlockedByFix(new Opening("tcp", API, address.get()))) {
                    found.add(new ApiClient(address.get(), Clean.line(use.who(), SAVED_PLAN_CLIENT_LENGTH), use.day()));
                }
            }
        } catch (FirewallRefusal refusal) {
            return Reading.unknown("%s", String.valueOf(refusal.getMessage()));
        }
        return Reading.known(found);
    }

    private Reading<List<Service>> services(Traffic traffic, List<String> lines) {
        List<KnownClient> known = new ArrayList<>();
        for (Traffic.Client client : traffic.clients()) {
            known.add(new KnownClient(
                    /* allowed= */ false, "tcp", client.port(), client.address().shortest(), /* origin= */ ""));
        }
        List<Service> found = new ArrayList<>();
        try {
            known.addAll(KnownClient.parse(lines));
            for (Listener listener : access.environment().listeners()) {
                List<KnownClient> clients =
                        known.stream().filter(client -> client.isFor(listener)).toList();
                if (isAdded(listener) && clients.stream().noneMatch(KnownClient::isWireGuardPeer)) {
                    service(listener, clients).ifPresent(found::add);
                }
            }
        } catch (FirewallRefusal refusal) {
            return Reading.unknown("%s", String.valueOf(refusal.getMessage()));
        }
        return Reading.known(found);
    }

    private Optional<Service> service(Listener listener, List<KnownClient> clients) throws FirewallRefusal {
        List<AddressSet> callers = callers(listener.protocol(), listener.port());

        // The fix keeps the members, and the configured clients that need no approval.
        List<Cidr> kept = new ArrayList<>(access.memberAddresses());
        List<Source> from = new ArrayList<>();
        for (KnownClient client : clients) {
            Cidr network = client.network().orElse(null);
            if (network == null || !reaches(network, callers)) {
                continue;
            }
            if (client.allowed() && !access.needsApproval(opening(listener, network))) {
                kept.add(network);
            } else if (isBlockedByFix(opening(listener, network))) {
                from.add(new Source(network, client.allowed() ? "allowed by " + client.origin() : "recent client"));
            }
        }
        boolean losesOthers = false;
        if (!areClientsListed(listener, clients)) {
            for (AddressSet family : callers) {
                List<Cidr> lost = lostNetworks(listener, family, kept);
                losesOthers |= !lost.isEmpty();
                from.addAll(proposedSources(listener, family, lost));
            }
        }
        from.removeIf(source -> source.network().isWithin(kept));
        return from.isEmpty() && !losesOthers
                ? Optional.empty()
                : Optional.of(new Service(listener.protocol(), listener.port(), listener.describeByProgram(), from));
    }

    /** Whether the policy, or the service's own configuration, lists the networks of all its clients. */
    private boolean areClientsListed(Listener listener, List<KnownClient> clients) {
        boolean isInPolicy = policy.get(PolicyKeys.FIREWALL_PRIVATE_SERVICES).stream()
                .anyMatch(entry -> entry.isFor(listener.protocol(), listener.port()));
        List<KnownClient> configured =
                clients.stream().filter(KnownClient::allowed).toList();
        return isInPolicy
                || (!configured.isEmpty()
                        && configured.stream()
                                .allMatch(client -> client.network().isPresent()));
    }

    private List<Cidr> lostNetworks(Listener listener, AddressSet callers, List<Cidr> kept) throws FirewallRefusal {
        List<Cidr> lost = new ArrayList<>();
        for (Cidr network : callers.networks(MAX_NETWORKS)) {
            if (reaches(network, List.of(callers))
                    && !network.isWithin(kept)
                    && isBlockedByFix(opening(listener, network))) {
                lost.add(network);
            }
        }
        return lost;
    }

    /** If most addresses reach a service, its clients are unknown, so the administrators are proposed. */
    private List<Source> proposedSources(Listener listener, AddressSet callers, List<Cidr> lost) {
        if (!ExposedPorts.isLargeShare(callers)) {
            return lost.stream()
                    .map(network -> new Source(network, "has access now"))
                    .toList();
        }
        if (lost.isEmpty() || isEssential(listener)) {
            return List.of();
        }
        return access.administrators().stream()
                .filter(network -> reaches(network, List.of(callers)))
                .filter(network -> !ExposedPorts.isLargeShare(AddressSet.of(network)))
                .map(network -> new Source(network, "administrators"))
                .toList();
    }

    /** Storage and the QDevice serve other hosts than the administrators, and any entry ends the fix's refusal. */
    private boolean isEssential(Listener listener) {
        return new ServicesInUse(access, reach, new FirewallObstacles(access))
                .isEssential(listener.protocol(), listener.port());
    }

    /** Whether the owner added it, and a rule for its port can keep it. */
    private boolean isAdded(Listener listener) {
        NetworkEnvironment environment = access.environment();
        int port = listener.port();
        boolean hasCephRule =
                listener.belongsToCeph() && !environment.storageNetworks().isEmpty();
        if (listener.isStandard() || hasCephRule || environment.servesGuests(port)) {
            return false;
        }
        if (listener.isUdp()) {
            return port < DYNAMIC && !NETWORK_UDP.contains(port);
        }
        boolean isManagement =
                reach.isManagementPort(port) || environment.sshPorts().contains(port);
        boolean hasChangingPort = port >= DYNAMIC
                && (listener.belongsToKernel() || listener.program().matches("kvm|rpc\\..*"));
        return !isManagement && !hasChangingPort;
    }

    /** Returns who reaches a port now and would meet the firewall, for each address family. A container's port is forwarded, and stays open. */
    private List<AddressSet> callers(String protocol, int port) {
        List<ListeningSocket> sockets = filter.sockets().stream()
                .filter(socket -> socket.transport().word().equals(protocol))
                .filter(socket -> socket.port() == port && !socket.publishesContainer())
                .toList();
        return List.of(callers(sockets, /* ipv6= */ false), callers(sockets, /* ipv6= */ true));
    }

    private AddressSet callers(List<ListeningSocket> sockets, boolean ipv6) {
        return sockets.stream()
                .flatMap(socket -> filter.callers(socket, ipv6).stream())
                .map(this::subjectToFirewall)
                .reduce(AddressSet.none(ipv6), AddressSet::or);
    }

    private AddressSet subjectToFirewall(Reachability callers) {
        AddressSet rest = callers.possible();
        for (Reachability.Decision decision : callers.decisions()) {
            boolean isFirst = acceptedFirst.containsAll(decision.texts());
            if (isFirst && decision.effect() == Reachability.Effect.ACCEPTED) {
                rest = rest.minus(decision.addresses());
            }
        }
        return rest;
    }

    private boolean reaches(Cidr source, List<AddressSet> callers) {
        if (source.isLoopback() || source.isLinkLocal()) {
            return false;
        }
        return callers.stream()
                .filter(family -> family.isIpv6() == source.isIpv6())
                .map(family -> family.and(AddressSet.of(source)))
                .anyMatch(hosts -> !ExposedPorts.withoutOwn(hosts, filter).isEmpty());
    }

    /** A rule that blocks this port or source is the owner's decision. One that allows too much is disabled by a fix. */
    private boolean isBlockedByFix(Opening opening) throws FirewallRefusal {
        if (access.openings().stream().anyMatch(approved -> approved.covers(opening))) {
            return false;
        }
        return switch (reach.decide(opening)) {
            case Decision.Allowed() -> access.needsApproval(opening);
            case Decision.Blocked block -> !isOwnersDecision(block);
            case Decision.NoMatch() -> true;
        };
    }

    private static boolean isOwnersDecision(Decision.Blocked block) {
        return block.definite() && (block.namesPort() || block.namesSource());
    }

    private static Opening opening(Listener listener, Cidr source) {
        return new Opening(listener.protocol(), listener.port(), source);
    }
}
