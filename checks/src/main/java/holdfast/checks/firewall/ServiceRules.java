package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.remote.remedy.Change.Precondition;
import java.util.ArrayList;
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

    /** A rule to add. */
    private record Grant(String protocol, int port, Cidr source, String why) {
        boolean covers(Grant other) {
            return protocol.equals(other.protocol) && port == other.port && source.covers(other.source);
        }

        String rule() {
            return "IN ACCEPT -source %s -p %s -dport %d".formatted(source.shortest(), protocol, port);
        }
    }

    private final RequiredAccess callers;
    private final ReachModel reach;
    private final List<Listener> listeners;
    private final List<KnownClient> known;
    private final boolean queried;
    private final String node;
    private final List<Grant> grants = new ArrayList<>();

    private ServiceRules(RequiredAccess callers, ReachModel reach, List<KnownClient> known, boolean queried) {
        this.queried = queried;
        this.callers = callers;
        this.reach = reach;
        this.listeners = callers.environment().listeners();
        this.known = known.stream()
                .filter(client -> servesNfs() || !client.origin().equals(EXPORTS))
                .filter(client -> client.origin().equals("ACME")
                        || listeners.stream().anyMatch(listener -> isFor(client, listener)))
                .toList();
        this.node = callers.node();
    }

    /**
     * Plans the rules. Refuses if a service has clients that no rule can be derived for.
     *
     * @param clients the output of {@link KnownClient#QUERY}; empty before it has run
     */
    static ServiceRules of(RequiredAccess callers, ReachModel reach, Optional<List<String>> clients) throws Refusal {
        List<KnownClient> known = new ArrayList<>();
        for (String line : clients.orElse(List.of())) {
            known.add(KnownClient.parse(line));
        }
        ServiceRules rules = new ServiceRules(callers, reach, known, clients.isPresent());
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
        return Stream.concat(leases, grants.stream().map(grant -> grant.rule() + " # holdfast: " + grant.why()))
                .toList();
    }

    private void allowConfiguredClients() throws Refusal {
        for (KnownClient client : known.stream().filter(KnownClient::allowed).toList()) {
            if (client.network().isEmpty()) {
                if (needsDecision(client) && !reach.names(client.protocol(), client.port())) {
                    throw unknownClients(client);
                }
                continue;
            }
            for (Listener listener : listeners) {
                if (isFor(client, listener)) {
                    allow(listener, client.network().get(), "allowed by " + client.origin());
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

    private Refusal unknownClients(KnownClient client) {
        if (client.origin().equals("ACME")) {
            return new Refusal(
                    "the ACME service connects to TCP port 80 of %s to renew its certificate, and the firewall would block it"
                            .formatted(node),
                    "allow it under [RULES] in the node's host.fw, or use a DNS plugin: IN HTTP(ACCEPT)");
        }
        String port = "-p %s -dport %d".formatted(client.protocol(), client.port());
        return new Refusal(
                client.client().equals("any")
                        ? "the firewall would block the clients of %s on %s, which may have any address"
                                .formatted(client.origin(), node)
                        : "the firewall would block '%s', which is allowed by %s on %s and is not a specific network"
                                .formatted(client.client(), client.origin(), node),
                "allow the clients under [RULES] in the node's host.fw: IN ACCEPT -source NETWORK " + port,
                "or close the port there, if no other host needs it: IN DROP " + port);
    }

    private void allowMembers() throws Refusal {
        if (!callers.membership().clustered()) {
            return;
        }
        for (Map.Entry<Cidr, String> member : callers.memberAddresses().entrySet()) {
            for (Listener listener : listeners) {
                // The operator may close a port that is open to anyone. Only the query shows whether it is.
                boolean closed = ((undecidedPorts().contains(listener.port())
                                        && reach.names(listener.protocol(), listener.port()))
                                || known.stream().anyMatch(client -> isFor(client, listener) && needsDecision(client)))
                        && reach.decide(listener.protocol(), member.getKey(), listener.port())
                                instanceof ReachModel.Decision.Blocked;
                if (isAdded(listener) && !closed && !member.getValue().equals(node)) {
                    allow(listener, member.getKey(), "member " + Clean.line(member.getValue(), 64));
                }
            }
        }
    }

    private void allow(Listener listener, Cidr source, String why) throws Refusal {
        Grant grant = new Grant(listener.protocol(), listener.port(), source, why);
        switch (reach.decide(listener.protocol(), source, listener.port())) {
            case ReachModel.Decision.Allowed() -> {}
            case ReachModel.Decision.NoMatch() -> {
                if (grants.stream().noneMatch(other -> other.covers(grant))) {
                    grants.add(grant);
                }
            }
            case ReachModel.Decision.Blocked(var by, var surely) ->
                throw new Refusal(
                        "%s %s %s (%s) from %s on %s, and holdfast does not reorder rules"
                                .formatted(
                                        Clean.line(by),
                                        surely ? "blocks" : "may block",
                                        source.shortest(),
                                        why,
                                        listener.describe(),
                                        node),
                        "narrow or move that line, or insert this rule above it: " + grant.rule());
        }
    }

    /** A port that the configuration does not set changes whenever its service starts, so it gets no rule. */
    private void refuseRpcClients() throws Refusal {
        List<String> blocked = known.stream()
                .filter(KnownClient::needsRpc)
                .filter(client -> listeners.stream()
                        .filter(listener -> client.origin().equals("showmount")
                                ? listener.port() == PORTMAPPER
                                        || listener.program().equals("rpc.mountd")
                                : isRpc(listener))
                        .anyMatch(listener -> !keeps(client, listener)))
                .map(client -> client.client().replace("storage:", "storage "))
                .toList();
        if (!blocked.isEmpty()) {
            throw new Refusal(
                    Precondition.naming(
                            "the firewall would block mountd, statd or lockd on %s, which these NFS clients need"
                                    .formatted(node),
                            blocked),
                    "set a fixed 'port' under [mountd], [statd] and [lockd] in /etc/nfs.conf, name the clients' networks in /etc/exports, and restart nfs-server and rpc-statd",
                    "or use NFS version 4 ('options vers=4.2' for a storage), and remove former clients from /var/lib/nfs/rmtab");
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
                        .anyMatch(source -> grants.stream()
                                        .anyMatch(grant -> isFor(grant, listener)
                                                && grant.source().covers(source))
                                || !(reach.decide(listener.protocol(), source, listener.port())
                                        instanceof ReachModel.Decision.NoMatch));
    }

    private void refuseSeenClients() throws Refusal {
        List<Grant> missing = known.stream()
                .filter(client -> !client.allowed())
                .filter(client -> listeners.stream().anyMatch(listener -> isFor(client, listener) && isAdded(listener)))
                .flatMap(client -> client.network().stream()
                        .filter(address -> !(reach.decide(client.protocol(), address, client.port())
                                instanceof ReachModel.Decision.Allowed))
                        .map(address -> new Grant(client.protocol(), client.port(), address, client.origin())))
                .filter(wanted -> grants.stream().noneMatch(grant -> grant.covers(wanted)))
                .toList();
        if (!missing.isEmpty()) {
            throw new Refusal(
                    Precondition.naming(
                            "the firewall would block recent clients of " + node,
                            missing.stream()
                                    .map(grant -> "%s (%s %s)"
                                            .formatted(grant.source().shortest(), grant.protocol(), grant.port()))
                                    .toList()),
                    "allow their networks under [RULES] in cluster.fw: "
                            + missing.getFirst().rule(),
                    "or stop these clients and try again later. A client counts as recent for a minute after a TCP connection, and for a day after a time request");
        }
    }

    private void refuseUnknownPeers() throws Refusal {
        for (Listener listener : listeners) {
            String name = listener.protocol().equals("udp") ? ESSENTIAL_UDP.get(listener.port()) : null;
            if (name != null
                    && !reach.names("udp", listener.port())
                    && !undecidedPorts().contains(listener.port())
                    && known.stream().noneMatch(client -> client.allowed() && isFor(client, listener))) {
                throw new Refusal(
                        "%s listens on UDP port %d of %s, and the firewall would block %s"
                                .formatted(
                                        name,
                                        listener.port(),
                                        node,
                                        servesGuests(listener.port())
                                                ? "the guests that use it"
                                                : "its peers, which holdfast cannot determine"),
                        peerAdvice(listener.port()).toArray(String[]::new));
            }
        }
    }

    private boolean servesGuests(int port) {
        return callers.environment().guestServices().stream()
                .anyMatch(path -> path.connection().port() == port);
    }

    private List<String> peerAdvice(int port) {
        if (servesGuests(port)) {
            return callers.environment().guestServices().stream()
                    .filter(path -> !reach.names("udp", path.connection().port()))
                    .map(path -> Clean.line(path.advice(node)))
                    .distinct()
                    .toList();
        }
        return List.of("allow its peers under [RULES] in cluster.fw: "
                + switch (port) {
                    case DNS -> "IN DNS(ACCEPT) -source NETWORK";
                    case 67 -> "IN DHCPfwd(ACCEPT) -i INTERFACE";
                    case 500 -> "IN IPsecnat(ACCEPT) -source NETWORK";
                    default -> "IN ACCEPT -source NETWORK -p udp -dport " + port;
                });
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
                        && !callers.environment().storageNetworks().isEmpty()
                        && Macros.tcp("Ceph").orElseThrow().stream().anyMatch(ports -> ports.contains(port)));
    }

    private boolean servesNfs() {
        return listeners.stream().anyMatch(listener -> listener.port() == NFS);
    }

    private boolean isManagement(Listener listener) {
        return listener.protocol().equals("tcp")
                && (reach.managed(listener.port())
                        || callers.environment().sshPorts().contains(listener.port()));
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

    private static boolean isFor(Grant grant, Listener listener) {
        return grant.protocol().equals(listener.protocol()) && grant.port() == listener.port();
    }
}
