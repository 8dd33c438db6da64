package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.checks.firewall.ReachModel.Decision;
import holdfast.remote.remedy.Change.Precondition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules of host.fw that keep the services which an administrator added to a node reachable: for the clients that their
 * configuration allows, and for the other members, which have root access anyway. A connection never leads to a rule.
 */
final class ServiceRules {

    private static final int NFS = 2049;
    private static final int PORTMAPPER = 111;
    private static final int DNS = 53;

    /** The kernel assigns the ports from here on to clients, and to RPC services without a fixed port. */
    private static final int DYNAMIC = 32_768;

    private static final String EXPORTS = "the NFS exports";

    /** UDP has no connections that show use, and these services run only where they are needed. */
    private static final Map<Integer, String> ESSENTIAL_UDP =
            Map.of(DNS, "DNS", 67, "DHCP", 500, "IPsec", 1194, "OpenVPN", 4789, "VXLAN", 51820, "WireGuard");

    private final RequiredAccess access;
    private final ReachModel reach;
    private final List<Listener> listeners;
    private final List<KnownClient> known;
    private final boolean queried;
    private final String node;
    private final ServicesInUse inUse;
    private final FirewallObstacles obstacles;

    /** The rules to add, with their comments. */
    private final Map<Opening, String> grants = new LinkedHashMap<>();

    private ServiceRules(ServicesInUse inUse, List<KnownClient> known, boolean queried) {
        this.queried = queried;
        this.inUse = inUse;
        this.obstacles = inUse.obstacles();
        this.access = inUse.access();
        this.reach = inUse.reach();
        this.listeners = access.environment().listeners();
        this.known = known.stream()
                .filter(client -> servesNfs() || !client.origin().equals(EXPORTS))
                .filter(client -> client.origin().equals("ACME")
                        || listeners.stream().anyMatch(listener -> isFor(client, listener)))
                .toList();
        this.node = access.node();
    }

    /**
     * Plans the rules. Adds an obstacle if a service has clients that no rule can be derived for.
     *
     * @param clients the output of {@link KnownClient#QUERY}; empty before it has run
     */
    static ServiceRules of(ServicesInUse inUse, Optional<List<String>> clients) throws FirewallRefusal {
        List<KnownClient> known = new ArrayList<>();
        for (String line : clients.orElse(List.of())) {
            known.add(KnownClient.parse(line));
        }
        ServiceRules rules = new ServiceRules(inUse, known, clients.isPresent());
        rules.allowConfiguredClients();
        rules.allowMembers();
        rules.refuseRpcClients();
        rules.refuseSeenClients();
        rules.refuseUnknownPeers();
        return rules;
    }

    /** The ports whose rules depend on a query that has not run yet. */
    Set<Integer> undecidedPorts() {
        return listeners.stream()
                .filter(listener -> !queried)
                .filter(listener -> KnownClient.PORTS.contains(listener.port())
                        || (servesNfs()
                                && (isRpc(listener) || listener.program().isEmpty())))
                .map(Listener::port)
                .collect(Collectors.toSet());
    }

    List<String> lines() {
        Stream<String> leases = listeners.stream()
                .filter(listener -> listener.protocol().equals("udp"))
                .flatMap(listener -> Stream.ofNullable(RequiredPath.LEASES.get(listener.port())))
                .distinct()
                .sorted()
                .map(rule -> rule + " # holdfast: the node's lease");
        return Stream.concat(
                        leases,
                        grants.entrySet().stream()
                                .map(grant -> grant.getKey().rule() + " # holdfast: " + grant.getValue()))
                .toList();
    }

    private void allowConfiguredClients() throws FirewallRefusal {
        for (KnownClient client : known.stream().filter(KnownClient::allowed).toList()) {
            if (client.network().isEmpty()) {
                if (needsDecision(client) && !reach.names(client.protocol(), client.port())) {
                    refuseUnknownClients(client);
                }
                continue;
            }
            for (Listener listener : listeners) {
                if (isFor(client, listener)) {
                    allowConfigured(listener, client.network().get(), client.origin());
                }
            }
        }
    }

    /** A time server lists its clients whatever it allows, and NFS those that need more than its main port. */
    private static boolean needsDecision(KnownClient client) {
        return client.allowed()
                && client.network().isEmpty()
                && client.port() != 123
                && (!client.origin().equals(EXPORTS)
                        || (client.port() == NFS && client.protocol().equals("tcp")));
    }

    private void refuseUnknownClients(KnownClient client) {
        String protocol = client.protocol();
        int port = client.port();
        if (client.origin().equals("ACME")) {
            obstacles
                    .add(
                            Harm.SERVICE,
                            "the ACME service connects to TCP port %d of %s to renew a certificate, and the firewall would block it"
                                    .formatted(port, node))
                    .publishing(protocol, port)
                    .orDropping("IN DROP -p tcp -dport " + port);
            return;
        }
        unknownPeers(
                protocol,
                port,
                client.origin().equals("WireGuard"),
                client.client().equals("any")
                        ? "the firewall would block the clients of %s on %s, which may have any address"
                                .formatted(client.origin(), node)
                        : "the firewall would block '%s', which is allowed by %s on %s and is not a specific network"
                                .formatted(client.client(), client.origin(), node));
    }

    /** A VPN authenticates its peers, and they can be anywhere. */
    private FirewallObstacles.Reason unknownPeers(String protocol, int port, boolean isVpn, String why) {
        FirewallObstacles.Reason reason = obstacles
                .add(inUse.isEssential(protocol, port) ? Harm.CLUSTER : Harm.SERVICE, why)
                .about(protocol, port)
                .orDropping("IN DROP -p %s -dport %d".formatted(protocol, port));
        return isVpn ? reason.publishing(protocol, port) : reason.approving(protocol, port, access.neighbors());
    }

    /** A file on the node cannot approve a source. The next scan would fail on a rule that the policy lacks. */
    private void allowConfigured(Listener listener, Cidr source, String origin) throws FirewallRefusal {
        Opening opening = new Opening(listener.protocol(), listener.port(), source);
        boolean isStorage = origin.equals(EXPORTS);
        Decision decision = reach.decide(opening);
        if (inUse.isUnwanted(opening, isStorage) || decision instanceof Decision.Allowed) {
            return;
        }
        if (!needsApproval(opening)) {
            allow(listener, source, "allowed by " + origin);
            return;
        }
        grants.put(opening, origin);
        FirewallObstacles.Reason reason = obstacles
                .add(
                        isStorage ? Harm.CLUSTER : Harm.SERVICE,
                        "%s is allowed by %s on %s, but not by the policy".formatted(source.shortest(), origin, node))
                .approving(listener.protocol(), listener.port(), List.of(source));
        if (decision instanceof Decision.Blocked block && block.namesSource()) {
            reason.advising("narrow or remove " + block.by());
        } else if (!isStorage) {
            reason.orDropping(opening.rule());
        }
    }

    private boolean needsApproval(Opening opening) throws FirewallRefusal {
        return access.needsApproval(opening)
                && access.environment().guestServices().stream()
                        .noneMatch(path -> path.connection().port() == opening.first()
                                && path.sources().covers(opening.source()));
    }

    private boolean isGranted(Opening opening) {
        return grants.keySet().stream().anyMatch(grant -> grant.covers(opening));
    }

    private void allowMembers() throws FirewallRefusal {
        if (!access.membership().clustered()) {
            return;
        }
        for (Map.Entry<Cidr, String> member : access.memberAddresses().entrySet()) {
            for (Listener listener : listeners) {
                // The operator may close a port that is open to anyone. Only the query shows whether it is.
                boolean closed = ((undecidedPorts().contains(listener.port())
                                        && reach.names(listener.protocol(), listener.port()))
                                || known.stream().anyMatch(client -> isFor(client, listener) && needsDecision(client)))
                        && reach.decide(listener.protocol(), member.getKey(), listener.port())
                                instanceof ReachModel.Decision.Blocked;
                if (isAdded(listener) && !closed && !member.getValue().equals(node)) {
                    allow(listener, member.getKey(), Mark.MEMBER.label + " " + Clean.line(member.getValue(), 64));
                }
            }
        }
    }

    private void allow(Listener listener, Cidr source, String why) {
        Opening opening = new Opening(listener.protocol(), listener.port(), source);
        Decision decision = reach.decide(opening);
        if (decision instanceof Decision.Allowed || isGranted(opening)) {
            return;
        }
        grants.put(opening, why);
        if (decision instanceof Decision.Blocked block) {
            obstacles.blocked(
                    Harm.CLUSTER,
                    block,
                    "%s (%s) from %s on %s".formatted(source.shortest(), why, listener.describe(), node),
                    opening.rule());
        }
    }

    /** A port that the configuration does not set changes whenever its service starts, so it gets no rule. */
    private void refuseRpcClients() {
        List<KnownClient> blocked = known.stream()
                .filter(KnownClient::needsRpc)
                .filter(client -> listeners.stream()
                        .filter(listener -> client.origin().equals("showmount")
                                ? listener.port() == PORTMAPPER
                                        || listener.program().equals("rpc.mountd")
                                : isRpc(listener))
                        .anyMatch(listener -> !keeps(client, listener)))
                .toList();
        if (blocked.isEmpty()) {
            return;
        }
        FirewallObstacles.Reason reason = obstacles.add(
                Harm.CLUSTER,
                Precondition.naming(
                        "the firewall would block mountd, statd or lockd on %s, which these NFS clients need"
                                .formatted(node),
                        blocked.stream()
                                .map(client -> client.client().replace("storage:", "storage "))
                                .toList()));
        List<Cidr> named = Cidr.widest(known.stream()
                .filter(client -> client.origin().equals(EXPORTS) || blocked.contains(client))
                .flatMap(client -> client.network().stream())
                .toList());
        List<Integer> ports = new ArrayList<>(List.of(PORTMAPPER));
        List<String> changing = new ArrayList<>();
        for (Map.Entry<String, Integer> service : ChangingRpcPorts.FIXED) {
            boolean isKernel = service.getKey().equals("lockd");
            List<Integer> fixed = listeners.stream()
                    .filter(listener -> listener.program().equals(isKernel ? "" : "rpc." + service.getKey())
                            && listener.port() != NFS)
                    .filter(listener -> known.stream()
                            .anyMatch(client -> client.origin().equals(EXPORTS) && isFor(client, listener)))
                    .map(Listener::port)
                    .toList();
            ports.addAll(fixed.isEmpty() ? List.of(service.getValue()) : fixed);
            if (fixed.isEmpty()) {
                changing.add(service.getKey());
            }
        }
        for (int port : ports) {
            List.of("tcp", "udp")
                    .forEach(
                            protocol -> reason.approving(protocol, port, named.isEmpty() ? access.neighbors() : named));
        }
        if (!changing.isEmpty()) {
            reason.advising("give these services fixed ports on %s, which pauses NFS briefly: %s"
                    .formatted(node, ChangingRpcPorts.command(changing)));
        }
    }

    /** A storage connects from an unknown address that the exports allow. */
    private boolean keeps(KnownClient client, Listener listener) {
        List<Cidr> sources = client.network()
                .map(List::of)
                .orElseGet(() -> known.stream()
                        .filter(other -> other.origin().equals(EXPORTS))
                        .flatMap(other -> other.network().stream())
                        .toList());
        return sources.isEmpty()
                ? reach.names(listener.protocol(), listener.port())
                : sources.stream()
                        .anyMatch(source -> isGranted(new Opening(listener.protocol(), listener.port(), source))
                                || !(reach.decide(listener.protocol(), source, listener.port())
                                        instanceof ReachModel.Decision.NoMatch));
    }

    private void refuseSeenClients() throws FirewallRefusal {
        inUse.refuseClients(
                known.stream()
                        .filter(client -> !client.allowed())
                        .filter(client ->
                                listeners.stream().anyMatch(listener -> isFor(client, listener) && isAdded(listener)))
                        .flatMap(
                                client -> client
                                        .network()
                                        .map(address -> new Opening(client.protocol(), client.port(), address))
                                        .stream())
                        .filter(wanted -> !isGranted(wanted))
                        .toList(),
                "recently used",
                "recently used");
    }

    private void refuseUnknownPeers() {
        for (Listener listener : listeners) {
            int port = listener.port();
            String name = listener.protocol().equals("udp") ? ESSENTIAL_UDP.get(port) : null;
            if (name == null
                    || reach.names("udp", port)
                    || undecidedPorts().contains(port)
                    || known.stream().anyMatch(client -> client.allowed() && isFor(client, listener))) {
                continue;
            }
            String why = "%s listens on UDP port %d of %s, and the firewall would block ".formatted(name, port, node);
            if (servesGuests(port)) {
                FirewallObstacles.Reason reason = obstacles
                        .add(Harm.GUESTS, why + "the guests that use it")
                        .about("udp", port);
                access.environment().guestServices().stream()
                        .filter(path -> !reach.names("udp", path.connection().port()))
                        .forEach(path -> path.resolve(reason, node));
                continue;
            }
            FirewallObstacles.Reason reason = unknownPeers(
                    "udp",
                    port,
                    Set.of(500, 1194, 51_820).contains(port),
                    why + "its peers, which holdfast cannot determine");
            switch (port) {
                case DNS -> reason.approving("tcp", DNS, access.neighbors());
                // A client without a lease has no address.
                case 67 ->
                    reason.approving("udp", port, Cidr.parse("0.0.0.0").stream().toList());
                case 500 -> reason.publishing("udp", 4500).publishing("50", 0);
                default -> {}
            }
        }
    }

    private boolean servesGuests(int port) {
        return access.environment().guestServices().stream()
                .anyMatch(path -> path.connection().port() == port);
    }

    /** Whether it is a server that is not part of Proxmox VE, whose own services have their rules. */
    private boolean isAdded(Listener listener) {
        int port = listener.port();
        return port < DYNAMIC
                && port != PORTMAPPER
                && !isManagement(listener)
                && !listener.program().equals("corosync")
                && !(listener.protocol().equals("udp") && RequiredPath.LEASES.containsKey(port))
                && !(listener.program().startsWith("ceph-")
                        && !access.environment().storageNetworks().isEmpty()
                        && Macros.tcp("Ceph").orElseThrow().stream().anyMatch(ports -> ports.contains(port)));
    }

    private boolean servesNfs() {
        return listeners.stream().anyMatch(listener -> listener.port() == NFS);
    }

    private boolean isManagement(Listener listener) {
        return listener.protocol().equals("tcp")
                && (reach.managed(listener.port())
                        || access.environment().sshPorts().contains(listener.port()));
    }

    /** NFS version 3 and showmount also need the portmapper, mountd, statd and the kernel's lock manager. */
    private static boolean isRpc(Listener listener) {
        return listener.port() == PORTMAPPER
                || listener.program().matches("rpc\\.(mountd|statd)")
                || (listener.program().isEmpty() && listener.protocol().equals("tcp") && listener.port() >= DYNAMIC);
    }

    private static boolean isFor(KnownClient client, Listener listener) {
        return client.protocol().equals(listener.protocol()) && client.port() == listener.port();
    }
}
