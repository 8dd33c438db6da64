package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the traffic that is addressed to the node, before and after a change to its firewall. It sends a packet from
 * all source addresses through both sets of rules, once for each address of the node and each interface.
 *
 * <p>For example, a service listens on UDP port 5000, and every address can reach it now. The new rules are:
 *
 * <pre>
 * IN ACCEPT -source 10.0.1.0/24 -p udp -dport 5000
 * IN ACCEPT -source 10.0.2.0/24 -p udp -dport 5000 -sport 5000
 * </pre>
 *
 * With the input policy DROP, the {@link Loss} has 10.0.1.0/24 as kept. It has 10.0.2.0/24 as possibly blocked, because
 * the result depends on the source port that those clients use. All other addresses are blocked.
 */
public final class IncomingPaths {

    /** The source ports of DHCP and DHCPv6, by destination port. */
    private static final Map<Integer, Integer> DHCP_SOURCE_PORTS = Map.of(67, 68, 68, 67, 546, 547, 547, 546);

    /** No host has a multicast or reserved address. */
    private static final List<Cidr> NO_HOSTS = Stream.of("224.0.0.0/3", "ff00::/8")
            .flatMap(text -> Cidr.parse(text).stream())
            .toList();

    private record Key(boolean ipv6, PacketKind packets) {}

    /**
     * The rules for one kind of packet.
     *
     * @param planned only the new chains of Proxmox VE, without the rules of other programs
     * @param representatives for each interface, the first one that no rule distinguishes from it
     */
    private record Rules(Netfilter before, Netfilter after, Netfilter planned, Map<String, String> representatives) {}

    /**
     * Everything that can make the kernel treat an interface differently from another.
     *
     * @param redirectTarget the interface's name, if a REDIRECT rule may lead to its address
     */
    private record LinkTreatment(
            List<RuleCondition.Link> matchingConditions,
            RuleCondition.Fit forwards,
            RuleCondition.Fit routesToLoopback,
            Optional<String> redirectTarget) {}

    /** The addresses that may get through with one source port, before and after the change. */
    private record Senders(AddressSet before, AddressSet after) {
        AddressSet blocked() {
            return before.minus(after);
        }
    }

    private final FirewallPreview preview;
    private final Interfaces interfaces;
    private final Map<Key, Rules> parsed = new HashMap<>();

    public IncomingPaths(FirewallPreview preview) {
        this.preview = preview;
        this.interfaces = preview.routing().interfaces();
    }

    /** Returns the results for each address of a socket, by port: its own, and those that are redirected to it. */
    public SortedMap<Integer, List<Loss>> toSocket(ListeningSocket socket) {
        SortedMap<Integer, List<Loss>> losses = new TreeMap<>();
        PacketKind.Delivery delivery =
                socket.address().map(interfaces::delivery).orElse(PacketKind.Delivery.UNICAST);
        PacketKind packets = socket.transport().kind().to(delivery);
        for (boolean ipv6 : List.of(false, true)) {
            for (int port : portsOf(socket, packets, ipv6)) {
                losses.computeIfAbsent(port, _ -> new ArrayList<>()).addAll(throughPort(socket, packets, ipv6, port));
            }
        }
        return losses;
    }

    private List<Loss> throughPort(ListeningSocket socket, PacketKind packets, boolean ipv6, int port) {
        Rules rules = rules(ipv6, packets);
        Map<String, AddressSet> sourcesByLink = sourcesByLink(rules, ipv6, routesTo(socket, ipv6));
        boolean isDirect = socket.port() == port && !socket.isLocal();
        List<InetAddress> addresses = isDirect && socket.address().isPresent()
                ? List.of(socket.address().get())
                : destinations(ipv6, rules);
        List<Loss> losses = new ArrayList<>();
        for (InetAddress to : addresses) {
            Endpoint requested = new Endpoint(to, port);
            Goal arrivesAtSocket = PacketFilter.goal(socket, socket.address().orElse(to), requested);
            compareOnAllLinks(rules, requested, arrivesAtSocket, sourcesByLink).ifPresent(losses::add);
        }
        return losses;
    }

    /** Returns the routes of the interface that a socket is bound to, or else those of all interfaces. */
    private Map<String, AddressSet> routesTo(ListeningSocket socket, boolean ipv6) {
        Map<String, AddressSet> routes = interfaces.routedThrough(ipv6);
        // A device without routes of its own is a VRF, and its member interfaces are not known.
        Optional<String> boundLink = socket.link().filter(routes::containsKey);
        return boundLink
                .map(link -> Map.of(link, Objects.requireNonNull(routes.get(link))))
                .orElse(routes);
    }

    private Set<Integer> portsOf(ListeningSocket socket, PacketKind packets, boolean ipv6) {
        boolean hasNat = !rules(ipv6, packets).before().translations().isEmpty();
        if (hasNat) {
            return preview.filter().withNewBudget().callersByPort(socket, ipv6).keySet();
        }
        return socket.isLocal() || !socket.acceptsFamily(ipv6) ? Set.of() : Set.of(socket.port());
    }

    /**
     * Returns the hosts whose replies to the node's own connections get blocked, by the rule that exempts them from
     * connection tracking.
     */
    public Map<String, AddressSet> untrackedReplies(boolean ipv6) {
        Map<String, AddressSet> blockedByRule = new TreeMap<>();
        for (Transport transport : Transport.values()) {
            Rules rules = rules(ipv6, transport.kind());
            List<Rule> exemptions = rules.before()
                    .rules()
                    .filter(rule -> rule.action() instanceof Action.Untrack)
                    .toList();
            for (Rule exemption : exemptions) {
                AddressSet hosts = blockedServers(rules, exemption, ipv6);
                if (!hosts.isEmpty()) {
                    blockedByRule.merge(exemption.texts().getFirst().text(), hosts, AddressSet::or);
                }
            }
        }
        return blockedByRule;
    }

    /** Returns the servers whose replies a NOTRACK rule matches, and that pass only before the change. */
    private AddressSet blockedServers(Rules rules, Rule exemption, boolean ipv6) {
        int serverPort = firstSourcePort(exemption);
        AddressSet exempted = exemption.sources().stream().reduce(AddressSet.all(ipv6), AddressSet::and);
        AddressSet blocked = AddressSet.none(ipv6);
        for (Map.Entry<String, AddressSet> route :
                interfaces.routedThrough(ipv6).entrySet()) {
            List<InetAddress> ownAddresses = interfaces.own(route.getKey(), ipv6);
            if (!ownAddresses.isEmpty()) {
                ConnectionAttempt reply =
                        new ConnectionAttempt(ownAddresses.getFirst(), FirewallPreview.CLIENT_PORT, route.getKey());
                AddressSet senders = blockedSenders(rules, reply, serverPort);
                blocked = blocked.or(senders.and(route.getValue()).and(exempted));
            }
        }
        return blocked;
    }

    private static AddressSet blockedSenders(Rules rules, ConnectionAttempt reply, int serverPort) {
        Goal arrivesUntracked = new Goal(
                new Endpoint(reply.to(), reply.port()),
                packet -> !packet.isForwarded() && packet.tracking() == Packet.Tracking.UNTRACKED);
        AddressSet allowedBefore =
                rules.before().evaluate(reply, arrivesUntracked, serverPort).allowed();
        AddressSet allowedAfter =
                rules.after().evaluate(reply, arrivesUntracked, serverPort).allowed();
        return allowedBefore.minus(allowedAfter);
    }

    private static int firstSourcePort(Rule rule) {
        return IntStream.rangeClosed(1, RuleCondition.Ports.ALL.to())
                .filter(port -> matchesSourcePort(rule, port))
                .findFirst()
                .orElse(1);
    }

    private static boolean matchesSourcePort(Rule rule, int port) {
        return rule.conditions(RuleCondition.Port.class)
                .filter(condition -> condition.side() == RuleCondition.Side.SOURCE)
                .allMatch(condition -> condition.matches(port));
    }

    /** Returns the results for each address of the node. */
    public List<Loss> toNode(PacketKind packets, boolean ipv6, int port) {
        Rules rules = rules(ipv6, packets);
        Map<String, AddressSet> sourcesByLink = sourcesByLink(rules, ipv6, interfaces.routedThrough(ipv6));
        List<Loss> losses = new ArrayList<>();
        for (InetAddress to : destinations(ipv6, rules)) {
            Endpoint requested = new Endpoint(to, port);
            Goal arrivesAtNode = new Goal(requested, packet -> !packet.isForwarded());
            compareOnAllLinks(rules, requested, arrivesAtNode, sourcesByLink).ifPresent(losses::add);
        }
        return losses;
    }

    /** Returns the combined result for one address of the node; empty if there is no interface. */
    private static Optional<Loss> compareOnAllLinks(
            Rules rules, Endpoint to, Goal goal, Map<String, AddressSet> sourcesByLink) {
        boolean ipv6 = rules.before().ipv6();
        AddressSet scope = ipv6 && to.address().isLinkLocalAddress() ? AddressSet.LINK_LOCAL : AddressSet.all(ipv6);
        List<Loss> losses = new ArrayList<>();
        for (Map.Entry<String, AddressSet> link : sourcesByLink.entrySet()) {
            ConnectionAttempt connection = new ConnectionAttempt(to.address(), to.port(), link.getKey());
            losses.add(compare(rules, connection, goal, link.getValue().and(scope)));
        }
        return losses.stream().reduce(Loss::or);
    }

    /** Returns the hosts that are routed through each interface. Interfaces that the rules treat alike share an entry. */
    private static Map<String, AddressSet> sourcesByLink(Rules rules, boolean ipv6, Map<String, AddressSet> routes) {
        Map<String, AddressSet> sources = new TreeMap<>();
        routes.forEach((link, routed) -> {
            AddressSet hosts = routed.minus(AddressSet.of(ipv6, NO_HOSTS));
            sources.merge(rules.representatives().getOrDefault(link, link), hosts, AddressSet::or);
        });
        return sources;
    }

    /** The routable addresses, those that NAT rules name, and one link-local address. */
    private List<InetAddress> destinations(boolean ipv6, Rules rules) {
        Stream<InetAddress> routable =
                PacketFilter.entries(interfaces.own(ipv6), rules.before().translations());
        Stream<InetAddress> linkLocal = sortedLinks(ipv6).stream()
                .flatMap(link -> interfaces.addresses(link, ipv6).stream())
                .filter(InetAddress::isLinkLocalAddress)
                .limit(1);
        return Stream.concat(routable, linkLocal).distinct().toList();
    }

    private Set<String> sortedLinks(boolean ipv6) {
        return new TreeSet<>(interfaces.routedThrough(ipv6).keySet());
    }

    /** Returns the result for one connection, wherever NAT takes it. */
    public Loss compare(PacketKind packets, ConnectionAttempt connection, AddressSet sources) {
        return compare(
                rules(sources.isIpv6(), packets),
                connection,
                new Goal(new Endpoint(connection.to(), connection.port()), _ -> true),
                sources);
    }

    private static Loss compare(Rules rules, ConnectionAttempt connection, Goal goal, AddressSet sources) {
        boolean isUdp = rules.after().packets().protocol() == PacketKind.UDP.protocol();
        boolean isDhcp = isUdp && DHCP_SOURCE_PORTS.containsKey(connection.port());
        int sourcePort = isDhcp ? dhcpSourcePort(connection) : FirewallPreview.CLIENT_PORT;
        Reachability before = rules.before().evaluate(connection, goal, sourcePort);
        Reachability after =
                rules.after().evaluate(connection, goal, sourcePort).of(sources);
        Senders clients = new Senders(before.possible(), after.possible());
        Senders peers = isUdp && !isDhcp ? udpPeers(rules, connection, goal) : clients;

        AddressSet uncertain = after.uncertain();
        if (!uncertain.isEmpty()) {
            // Another program's unrecognized rule does the same as before, so only the new chains can block a source.
            uncertain = uncertain.minus(allowedByNewChains(rules, connection, goal.endpoint(), sourcePort));
        }

        AddressSet hadAccess = clients.before().or(peers.before()).and(sources);
        AddressSet blocked = hadAccess.minus(clients.after()).minus(peers.after());
        AddressSet inDoubt = uncertain.or(clients.blocked()).or(peers.blocked());
        AddressSet possiblyBlocked = hadAccess.and(inDoubt).minus(blocked);
        AddressSet kept = hadAccess.minus(blocked).minus(possiblyBlocked);
        return new Loss(connection.to(), kept, blocked, possiblyBlocked, after);
    }

    private static int dhcpSourcePort(ConnectionAttempt connection) {
        return Objects.requireNonNull(DHCP_SOURCE_PORTS.get(connection.port()));
    }

    /** The peers of a UDP service often send from the port that they send to. */
    private static Senders udpPeers(Rules rules, ConnectionAttempt connection, Goal goal) {
        return new Senders(
                rules.before().evaluate(connection, goal, connection.port()).possible(),
                rules.after().evaluate(connection, goal, connection.port()).possible());
    }

    /** The new chains have no NAT rules, so the packet is addressed to the port that it would be redirected to. */
    private static AddressSet allowedByNewChains(
            Rules rules, ConnectionAttempt connection, Endpoint target, int sourcePort) {
        ConnectionAttempt translated = new ConnectionAttempt(connection.to(), target.port(), connection.arrival());
        return rules.planned()
                .evaluate(translated, new Goal(target, _ -> true), sourcePort)
                .allowed();
    }

    private Rules rules(boolean ipv6, PacketKind packets) {
        return parsed.computeIfAbsent(new Key(ipv6, packets), _ -> parse(ipv6, packets));
    }

    private Rules parse(boolean ipv6, PacketKind packets) {
        Netfilter before =
                preview.netfilter(ipv6, packets, preview.before(ipv6, packets).values());
        Netfilter after =
                preview.netfilter(ipv6, packets, preview.after(ipv6, packets).values());
        Map<String, String> representatives = representatives(before, after, ipv6);
        Netfilter planned = preview.netfilter(ipv6, packets, List.of(preview.planned(ipv6, packets)));
        return new Rules(before, after, planned, representatives);
    }

    private Map<String, String> representatives(Netfilter before, Netfilter after, boolean ipv6) {
        List<RuleCondition.Link> conditions = Stream.concat(before.linkConditions(), after.linkConditions())
                .distinct()
                .toList();
        boolean hasRedirect =
                before.translations().stream().anyMatch(nat -> nat.target().redirect());
        Map<LinkTreatment, String> firstLinks = new HashMap<>();
        Map<String, String> representatives = new HashMap<>();
        for (String link : sortedLinks(ipv6)) {
            LinkTreatment treatment = new LinkTreatment(
                    conditions.stream()
                            .filter(condition -> condition.matches(link))
                            .toList(),
                    preview.routing().forwards(link, ipv6),
                    preview.routing().routesToLoopback(link, ipv6),
                    hasRedirect && preview.filter().isUplink(link) ? Optional.of(link) : Optional.empty());
            representatives.put(link, firstLinks.computeIfAbsent(treatment, _ -> link));
        }
        return representatives;
    }
}
