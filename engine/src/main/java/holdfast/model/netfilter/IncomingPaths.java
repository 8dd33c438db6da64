package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
 * With the input policy DROP, the {@link Loss} has 10.0.1.0/24 in {@code kept}. It has 10.0.2.0/24 in {@code mayEnd},
 * because the result depends on the source port that those clients use. All other addresses are in {@code ends}.
 */
public final class IncomingPaths {

    /** The source ports of DHCP and DHCPv6, by destination port. */
    private static final Map<Integer, Integer> SOURCE_PORTS = Map.of(67, 68, 68, 67, 546, 547, 547, 546);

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
     * @param redirectTarget the interface's name if a REDIRECT rule may lead to its address; otherwise empty
     */
    private record LinkTreatment(
            List<RuleCondition.Link> matchingConditions,
            RuleCondition.Fit forwards,
            RuleCondition.Fit routesToLoopback,
            String redirectTarget) {}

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
        for (boolean ipv6 : List.of(false, true)) {
            PacketKind packets = socket.transport()
                    .kind()
                    .to(socket.address().map(interfaces::delivery).orElse(PacketKind.Delivery.UNICAST));
            for (int port : portsOf(socket, packets, ipv6)) {
                losses.computeIfAbsent(port, _ -> new ArrayList<>())
                        .addAll(compareAll(packets, ipv6, port, Optional.of(socket)));
            }
        }
        return losses;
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
        return rule.conditions().stream()
                .noneMatch(condition -> condition instanceof RuleCondition.Port tested
                        && tested.side() == RuleCondition.Side.SOURCE
                        && !tested.matches(port));
    }

    /** Returns the results for each address of the node. */
    public List<Loss> toNode(PacketKind packets, boolean ipv6, int port) {
        return compareAll(packets, ipv6, port, Optional.empty());
    }

    private List<Loss> compareAll(PacketKind packets, boolean ipv6, int port, Optional<ListeningSocket> socket) {
        Rules rules = rules(ipv6, packets);
        Map<String, AddressSet> sourcesByLink = sourcesByLink(rules, ipv6, socket);
        Optional<InetAddress> boundAddress =
                socket.filter(one -> one.port() == port && !one.isLocal()).flatMap(ListeningSocket::address);
        List<Loss> losses = new ArrayList<>();
        for (InetAddress to : boundAddress.map(List::of).orElseGet(() -> destinations(ipv6, rules))) {
            Goal goal = goal(new Endpoint(to, port), socket);
            AddressSet scope = ipv6 && to.isLinkLocalAddress() ? AddressSet.LINK_LOCAL : AddressSet.all(ipv6);
            List<Loss> perLink = new ArrayList<>();
            sourcesByLink.forEach((link, sources) ->
                    perLink.add(compare(rules, new ConnectionAttempt(to, port, link), goal, sources.and(scope))));
            perLink.stream().reduce(Loss::or).ifPresent(losses::add);
        }
        return losses;
    }

    /** Returns the hosts that are routed through each interface. Interfaces that the rules treat alike share an entry. */
    private Map<String, AddressSet> sourcesByLink(Rules rules, boolean ipv6, Optional<ListeningSocket> socket) {
        Map<String, AddressSet> routes = interfaces.routedThrough(ipv6);
        // A device without routes of its own is a VRF, and its member interfaces are not known.
        Optional<String> boundLink = socket.flatMap(ListeningSocket::link).filter(routes::containsKey);
        Map<String, AddressSet> sources = new TreeMap<>();
        routes.forEach((link, routed) -> {
            if (boundLink.orElse(link).equals(link)) {
                AddressSet hosts = routed.minus(AddressSet.of(ipv6, NO_HOSTS));
                sources.merge(rules.representatives().getOrDefault(link, link), hosts, AddressSet::or);
            }
        });
        return sources;
    }

    /** The packet must arrive at the socket. Without a socket, it must arrive at the node. */
    private static Goal goal(Endpoint requested, Optional<ListeningSocket> socket) {
        return socket.map(one -> PacketFilter.goal(one, one.address().orElse(requested.address()), requested))
                .orElseGet(() -> new Goal(requested, packet -> !packet.isForwarded()));
    }

    /** The routable addresses, those that NAT rules name, and one link-local address. */
    private List<InetAddress> destinations(boolean ipv6, Rules rules) {
        Stream<InetAddress> routable =
                PacketFilter.entries(interfaces.own("", ipv6), rules.before().translations());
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
        boolean isDhcp = isUdp && SOURCE_PORTS.containsKey(connection.port());
        int sourcePort = isUdp
                ? SOURCE_PORTS.getOrDefault(connection.port(), FirewallPreview.CLIENT_PORT)
                : FirewallPreview.CLIENT_PORT;
        AddressSet clientsBefore =
                rules.before().evaluate(connection, goal, sourcePort).possible();
        Reachability after =
                rules.after().evaluate(connection, goal, sourcePort).of(sources);
        AddressSet clientsAfter = after.possible();

        // The peers of a UDP service often send from the port that they send to.
        AddressSet peersBefore = clientsBefore;
        AddressSet peersAfter = clientsAfter;
        if (isUdp && !isDhcp) {
            peersBefore =
                    rules.before().evaluate(connection, goal, connection.port()).possible();
            peersAfter =
                    rules.after().evaluate(connection, goal, connection.port()).possible();
        }

        AddressSet uncertain = after.uncertain();
        if (!uncertain.isEmpty()) {
            // Another program's unrecognized rule does the same as before, so only the new chains can block a source.
            uncertain = uncertain.minus(allowedByNewChains(rules, connection, goal.endpoint(), sourcePort));
        }

        AddressSet hadAccess = clientsBefore.or(peersBefore).and(sources);
        AddressSet blocked = hadAccess.minus(clientsAfter).minus(peersAfter);
        AddressSet blockedAsClient = clientsBefore.minus(clientsAfter);
        AddressSet blockedAsPeer = peersBefore.minus(peersAfter);
        AddressSet possiblyBlocked =
                uncertain.or(blockedAsClient).or(blockedAsPeer).and(hadAccess).minus(blocked);
        AddressSet kept = hadAccess.minus(blocked).minus(possiblyBlocked);
        return new Loss(connection.to(), kept, blocked, possiblyBlocked, after);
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
                    hasRedirect && preview.filter().isUplink(link) ? link : "");
            representatives.put(link, firstLinks.computeIfAbsent(treatment, _ -> link));
        }
        return representatives;
    }
}
