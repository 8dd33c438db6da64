package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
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
    private static final int DHCP = 67;
    private static final int NTP = 123;
    private static final int IPSEC = 500;
    private static final int IPSEC_NAT_TRAVERSAL = 4500;
    private static final int OPENVPN = 1194;
    private static final int VXLAN = 4789;
    private static final int WIREGUARD = 51_820;

    /** The IP protocol that carries the payload of IPsec. */
    private static final String ESP = "50";

    /** The kernel assigns the ports from here on to clients, and to RPC services without a fixed port. */
    private static final int DYNAMIC = 32_768;

    /** UDP has no connections that show use, and these services run only where they are needed. */
    private static final Map<Integer, String> ESSENTIAL_UDP = Map.of(
            DNS, "DNS", DHCP, "DHCP", IPSEC, "IPsec", OPENVPN, "OpenVPN", VXLAN, "VXLAN", WIREGUARD, "WireGuard");

    private final RequiredAccess access;
    private final ReachModel reach;
    private final List<Listener> listeners;
    private final List<KnownClient> clients;
    private final boolean isQueried;
    private final String node;
    private final ServicesInUse inUse;
    private final FirewallObstacles obstacles;

    /** The rules to add, with their comments. */
    private final Map<Opening, String> grants = new LinkedHashMap<>();

    private ServiceRules(ServicesInUse inUse, KnownClient.QueryResult query) throws FirewallRefusal {
        this.isQueried = query.hasRun();
        this.inUse = inUse;
        this.obstacles = inUse.obstacles();
        this.access = inUse.access();
        this.reach = inUse.reach();
        this.listeners = access.environment().listeners();
        this.node = access.node();
        this.clients = KnownClient.parse(query.lines()).stream()
                .filter(this::hasService)
                .toList();
    }

    private boolean hasService(KnownClient client) {
        if (client.isFromNfsExports() && !servesNfs()) {
            return false;
        }
        return client.isAcmeService() || listeners.stream().anyMatch(client::isFor);
    }

    /** Plans the rules. Adds an obstacle if a service has clients that no rule can be derived for. */
    static ServiceRules plan(ServicesInUse inUse, KnownClient.QueryResult query) throws FirewallRefusal {
        ServiceRules rules = new ServiceRules(inUse, query);
        rules.allowConfiguredClients();
        rules.allowMembers();
        rules.refuseRpcClients();
        rules.refuseSeenClients();
        rules.refuseUnknownPeers();
        return rules;
    }

    /** The ports whose rules depend on a query that has not run yet. */
    Set<Integer> undecidedPorts() {
        if (isQueried) {
            return Set.of();
        }
        return listeners.stream()
                .filter(listener -> KnownClient.PORTS.contains(listener.port()) || mayBelongToNfs(listener))
                .map(Listener::port)
                .collect(Collectors.toSet());
    }

    private boolean mayBelongToNfs(Listener listener) {
        return servesNfs() && (isRpc(listener) || listener.belongsToKernel());
    }

    List<String> lines() {
        Stream<String> leases = listeners.stream()
                .filter(Listener::isUdp)
                .flatMap(listener -> Stream.ofNullable(RequiredPath.LEASES.get(listener.port())))
                .distinct()
                .sorted()
                .map(rule -> rule + " # holdfast: the node's lease");
        Stream<String> granted =
                grants.entrySet().stream().map(grant -> grant.getKey().rule() + " # holdfast: " + grant.getValue());
        return Stream.concat(leases, granted).toList();
    }

    private void allowConfiguredClients() throws FirewallRefusal {
        for (KnownClient client : clients.stream().filter(KnownClient::allowed).toList()) {
            Optional<Cidr> network = client.network();
            if (network.isPresent()) {
                for (Listener listener : listenersOf(client)) {
                    allowConfigured(listener, network.get(), client);
                }
            } else if (needsDecision(client) && !reach.decidesOn(client.protocol(), client.port())) {
                refuseUnknownClients(client);
            }
        }
    }

    private List<Listener> listenersOf(KnownClient client) {
        return listeners.stream().filter(client::isFor).toList();
    }

    /** Whether a service allows clients whose addresses are unknown, so that only the operator can decide on its port. */
    private static boolean needsDecision(KnownClient client) {
        if (!client.allowed() || client.network().isPresent()) {
            return false;
        }
        // NFS lists the clients that need more than its main port, and a time server lists all of its clients.
        if (client.isFromNfsExports()) {
            return client.port() == NFS && client.protocol().equals("tcp");
        }
        return client.port() != NTP;
    }

    private void refuseUnknownClients(KnownClient client) {
        String protocol = client.protocol();
        int port = client.port();
        if (client.isAcmeService()) {
            String why =
                    "the ACME service connects to TCP port %d of %s to renew a certificate, and the firewall would block it"
                            .formatted(port, node);
            obstacles.add(Harm.SERVICE, why).publishing(protocol, port).orDropping("IN DROP -p tcp -dport " + port);
            return;
        }
        FirewallObstacles.Reason reason = addUnknownPeers(protocol, port, describeUnknown(client));
        if (client.isWireGuardPeer()) {
            reason.publishing(protocol, port);
        } else {
            reason.approving(protocol, port, access.privateNetworks());
        }
    }

    private String describeUnknown(KnownClient client) {
        if (client.isAnyAddress()) {
            return "the firewall would block the clients of %s on %s, which may have any address"
                    .formatted(client.origin(), node);
        }
        return "the firewall would block '%s', which is allowed by %s on %s and is not a specific network"
                .formatted(client.client(), client.origin(), node);
    }

    private FirewallObstacles.Reason addUnknownPeers(String protocol, int port, String why) {
        return obstacles
                .add(inUse.isEssential(protocol, port) ? Harm.CLUSTER : Harm.SERVICE, why)
                .about(protocol, port)
                .orDropping("IN DROP -p %s -dport %d".formatted(protocol, port));
    }

    /** A file on the node cannot approve a source. The next scan would fail on a rule that the policy lacks. */
    private void allowConfigured(Listener listener, Cidr source, KnownClient client) throws FirewallRefusal {
        Opening opening = new Opening(listener.protocol(), listener.port(), source);
        String origin = client.origin();
        boolean isStorage = client.isFromNfsExports();
        Decision decision = reach.decide(opening);
        if (inUse.isUnwanted(opening, isStorage) || decision instanceof Decision.Allowed) {
            return;
        }
        if (!needsApproval(opening)) {
            allow(listener, source, "allowed by " + origin);
            return;
        }
        grants.put(opening, origin);
        String why = "%s is allowed by %s on %s, but not by the policy".formatted(source.shortest(), origin, node);
        FirewallObstacles.Reason reason = obstacles
                .add(isStorage ? Harm.CLUSTER : Harm.SERVICE, why)
                .approving(listener.protocol(), listener.port(), List.of(source));
        if (decision instanceof Decision.Blocked block && block.namesSource()) {
            reason.advising("narrow or remove " + block.by());
        } else if (!isStorage) {
            reason.orDropping(opening.rule());
        }
    }

    private boolean needsApproval(Opening opening) throws FirewallRefusal {
        return access.needsApproval(opening) && !isGuestService(opening);
    }

    private boolean isGuestService(Opening opening) {
        return access.environment().guestServices().stream()
                .anyMatch(path -> path.connection().port() == opening.first()
                        && path.sources().covers(opening.source()));
    }

    private boolean isGranted(Opening opening) {
        return grants.keySet().stream().anyMatch(grant -> grant.covers(opening));
    }

    private void allowMembers() throws FirewallRefusal {
        if (!access.membership().clustered()) {
            return;
        }
        for (Map.Entry<Cidr, String> member : access.memberNamesByAddress().entrySet()) {
            Cidr address = member.getKey();
            String name = member.getValue();
            if (name.equals(node)) {
                continue;
            }
            for (Listener listener : listeners) {
                if (isAdded(listener) && !isClosedOnPurpose(listener, address)) {
                    allow(listener, address, Mark.MEMBER.label + " " + Clean.line(name, TextSize.NAME));
                }
            }
        }
    }

    /** The operator may close a port that is open to anyone. Only the query shows whether it is. */
    private boolean isClosedOnPurpose(Listener listener, Cidr source) {
        boolean mayBeOpenToAll =
                undecidedPorts().contains(listener.port()) && reach.decidesOn(listener.protocol(), listener.port());
        boolean isOpenToAll = clients.stream().anyMatch(client -> client.isFor(listener) && needsDecision(client));
        return (mayBeOpenToAll || isOpenToAll)
                && reach.decide(listener.protocol(), source, listener.port()) instanceof Decision.Blocked;
    }

    private void allow(Listener listener, Cidr source, String why) {
        Opening opening = new Opening(listener.protocol(), listener.port(), source);
        Decision decision = reach.decide(opening);
        if (decision instanceof Decision.Allowed || isGranted(opening)) {
            return;
        }
        grants.put(opening, why);
        if (decision instanceof Decision.Blocked block) {
            obstacles.addBlocked(
                    Harm.CLUSTER,
                    block,
                    "%s (%s) from %s on %s".formatted(source.shortest(), why, listener.describe(), node),
                    opening.rule());
        }
    }

    /** A port that the configuration does not set changes whenever its service starts, so it gets no rule. */
    private void refuseRpcClients() {
        List<KnownClient> blocked = clients.stream()
                .filter(client -> client.needsRpc() && losesRpc(client))
                .toList();
        if (blocked.isEmpty()) {
            return;
        }
        String why =
                "the firewall would block mountd, statd or lockd on %s, which these NFS clients need".formatted(node);
        List<String> names = blocked.stream()
                .map(client -> client.client().replace("storage:", "storage "))
                .toList();
        FirewallObstacles.Reason reason = obstacles.add(Harm.CLUSTER, Precondition.naming(why, names));

        List<Integer> ports = new ArrayList<>(List.of(PORTMAPPER));
        List<String> withoutFixedPort = new ArrayList<>();
        for (Map.Entry<String, Integer> service : ChangingRpcPorts.FIXED) {
            List<Integer> configured = configuredRpcPorts(service.getKey());
            ports.addAll(configured);
            if (configured.isEmpty()) {
                ports.add(service.getValue());
                withoutFixedPort.add(service.getKey());
            }
        }
        List<Cidr> sources = proposedNfsClients(blocked);
        for (int port : ports) {
            reason.approving("tcp", port, sources).approving("udp", port, sources);
        }
        if (!withoutFixedPort.isEmpty()) {
            reason.advising("give these services fixed ports on %s, which pauses NFS briefly: %s"
                    .formatted(node, ChangingRpcPorts.command(withoutFixedPort)));
        }
    }

    private boolean losesRpc(KnownClient client) {
        return listeners.stream()
                .anyMatch(listener -> usesRpcService(client, listener) && !keepsAccess(client, listener));
    }

    private static boolean usesRpcService(KnownClient client, Listener listener) {
        if (client.runsShowmount()) {
            return listener.port() == PORTMAPPER || listener.program().equals("rpc.mountd");
        }
        return isRpc(listener);
    }

    /** Returns the ports that the NFS configuration sets for lockd, mountd or statd. The kernel itself runs lockd. */
    private List<Integer> configuredRpcPorts(String service) {
        String program = service.equals("lockd") ? "" : "rpc." + service;
        return listeners.stream()
                .filter(listener -> listener.program().equals(program) && listener.port() != NFS)
                .filter(listener -> exports().anyMatch(client -> client.isFor(listener)))
                .map(Listener::port)
                .toList();
    }

    private List<Cidr> proposedNfsClients(List<KnownClient> blocked) {
        List<Cidr> networks = clients.stream()
                .filter(client -> client.isFromNfsExports() || blocked.contains(client))
                .flatMap(client -> client.network().stream())
                .toList();
        return networks.isEmpty() ? access.privateNetworks() : Cidr.widest(networks);
    }

    private Stream<KnownClient> exports() {
        return clients.stream().filter(KnownClient::isFromNfsExports);
    }

    /** A storage connects from an unknown address that the exports allow. */
    private boolean keepsAccess(KnownClient client, Listener listener) {
        List<Cidr> exported =
                exports().flatMap(export -> export.network().stream()).toList();
        List<Cidr> sources = client.network().map(List::of).orElse(exported);
        if (sources.isEmpty()) {
            return reach.decidesOn(listener.protocol(), listener.port());
        }
        return sources.stream().anyMatch(source -> hasRule(listener, source));
    }

    private boolean hasRule(Listener listener, Cidr source) {
        boolean matchesNoRule = reach.decide(listener.protocol(), source, listener.port()) instanceof Decision.NoMatch;
        return !matchesNoRule || isGranted(new Opening(listener.protocol(), listener.port(), source));
    }

    private void refuseSeenClients() throws FirewallRefusal {
        List<Opening> seen = new ArrayList<>();
        for (KnownClient client : clients) {
            boolean usesAddedService = listenersOf(client).stream().anyMatch(this::isAdded);
            if (!client.allowed() && usesAddedService) {
                client.network().ifPresent(address -> seen.add(new Opening(client.protocol(), client.port(), address)));
            }
        }
        seen.removeIf(this::isGranted);
        inUse.refuseClients(seen, "recently used", "recently used");
    }

    private void refuseUnknownPeers() {
        for (Listener listener : listeners) {
            int port = listener.port();
            String name = listener.isUdp() ? ESSENTIAL_UDP.get(port) : null;
            if (name == null || reach.decidesOn("udp", port) || mayHaveConfiguredClients(listener)) {
                continue;
            }
            String why = "%s listens on UDP port %d of %s, and the firewall would block ".formatted(name, port, node);
            if (access.environment().servesGuests(port)) {
                refuseBlockedGuests(port, why + "the guests that use it");
            } else {
                proposeUdpRules(addUnknownPeers("udp", port, why + "its peers, which holdfast cannot determine"), port);
            }
        }
    }

    private boolean mayHaveConfiguredClients(Listener listener) {
        return undecidedPorts().contains(listener.port())
                || clients.stream().anyMatch(client -> client.allowed() && client.isFor(listener));
    }

    private void refuseBlockedGuests(int port, String why) {
        FirewallObstacles.Reason reason = obstacles.add(Harm.GUESTS, why).about("udp", port);
        access.environment().guestServices().stream()
                .filter(path -> !reach.decidesOn("udp", path.connection().port()))
                .forEach(path -> path.proposeRule(reason, node));
    }

    private void proposeUdpRules(FirewallObstacles.Reason reason, int port) {
        List<Cidr> proposed = access.privateNetworks();
        switch (port) {
            case DNS -> reason.approving("udp", port, proposed).approving("tcp", port, proposed);
            // A client without a lease has no address.
            case DHCP ->
                reason.approving("udp", port, proposed)
                        .approving("udp", port, Cidr.parse("0.0.0.0").stream().toList());
            // A VPN authenticates its peers, and they can be anywhere. IPsec also needs NAT traversal and ESP.
            case IPSEC ->
                reason.publishing("udp", port)
                        .publishing("udp", IPSEC_NAT_TRAVERSAL)
                        .publishing(ESP, /* port= */ 0);
            case OPENVPN, WIREGUARD -> reason.publishing("udp", port);
            default -> reason.approving("udp", port, proposed);
        }
    }

    /** Whether it is a server with a fixed port that the administrator has added to Proxmox VE. */
    private boolean isAdded(Listener listener) {
        boolean isDhcpClient = listener.isUdp() && RequiredPath.LEASES.containsKey(listener.port());
        boolean isServer = listener.port() < DYNAMIC && !isDhcpClient;
        return isServer && listener.port() != PORTMAPPER && !hasOwnRules(listener);
    }

    /** Whether Proxmox VE has rules for it, or another part of the fix adds them. */
    private boolean hasOwnRules(Listener listener) {
        return isManagement(listener) || listener.program().equals("corosync") || isCoveredByCephRule(listener);
    }

    private boolean isCoveredByCephRule(Listener listener) {
        return listener.belongsToCeph()
                && !access.environment().storageNetworks().isEmpty()
                && Macros.tcp("Ceph").orElseThrow().stream().anyMatch(ports -> ports.contains(listener.port()));
    }

    private boolean servesNfs() {
        return listeners.stream().anyMatch(listener -> listener.port() == NFS);
    }

    private boolean isManagement(Listener listener) {
        return listener.isTcp()
                && (reach.isManagementPort(listener.port())
                        || access.environment().sshPorts().contains(listener.port()));
    }

    /** NFS version 3 and showmount also need the portmapper, mountd, statd and the kernel's lock manager. */
    private static boolean isRpc(Listener listener) {
        boolean isLockManager = listener.belongsToKernel() && listener.isTcp() && listener.port() >= DYNAMIC;
        return listener.port() == PORTMAPPER || listener.program().matches("rpc\\.(mountd|statd)") || isLockManager;
    }
}
