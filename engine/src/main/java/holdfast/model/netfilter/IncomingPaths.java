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

/** Compares the traffic that is addressed to the node, before and after a change to its firewall. */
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
     * @param links for each interface, the first one that no rule distinguishes from it
     */
    private record Rules(Netfilter before, Netfilter after, Netfilter planned, Map<String, String> links) {}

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
            boolean translated = !rules(ipv6, packets).before().translations().isEmpty();
            Set<Integer> ports = translated
                    ? preview.filter()
                            .withNewBudget()
                            .callersByPort(socket, ipv6)
                            .keySet()
                    : socket.isLocal() || !socket.acceptsFamily(ipv6) ? Set.of() : Set.of(socket.port());
            for (int port : ports) {
                losses.computeIfAbsent(port, key -> new ArrayList<>())
                        .addAll(compareAll(packets, ipv6, port, Optional.of(socket)));
            }
        }
        return losses;
    }

    /**
     * Returns the hosts whose replies to the node's own connections get blocked, by the rule that exempts them from
     * connection tracking.
     */
    public Map<String, AddressSet> untrackedReplies(boolean ipv6) {
        Map<String, AddressSet> lost = new TreeMap<>();
        for (Transport transport : Transport.values()) {
            Rules rules = rules(ipv6, transport.kind());
            for (Rule rule : rules.before()
                    .rules()
                    .filter(one -> one.action() instanceof Action.Untrack)
                    .toList()) {
                int server = IntStream.rangeClosed(1, RuleCondition.Ports.ALL.to())
                        .filter(port -> rule.conditions().stream()
                                .noneMatch(condition -> condition instanceof RuleCondition.Port tested
                                        && tested.side() == RuleCondition.Side.SOURCE
                                        && !tested.matches(port)))
                        .findFirst()
                        .orElse(1);
                AddressSet named = rule.sources().stream().reduce(AddressSet.all(ipv6), AddressSet::and);
                interfaces
                        .routedThrough(ipv6)
                        .forEach((link, behind) -> interfaces.own(link, ipv6).stream()
                                .limit(1)
                                .forEach(own -> {
                                    ConnectionAttempt reply =
                                            new ConnectionAttempt(own, FirewallPreview.CLIENT_PORT, link);
                                    Goal goal = new Goal(
                                            new Endpoint(own, reply.port()),
                                            packet -> !packet.isForwarded()
                                                    && packet.tracking() == Packet.Tracking.UNTRACKED);
                                    AddressSet hosts = rules.before()
                                            .evaluate(reply, goal, server)
                                            .allowed()
                                            .minus(rules.after()
                                                    .evaluate(reply, goal, server)
                                                    .allowed())
                                            .and(behind)
                                            .and(named);
                                    if (!hosts.isEmpty()) {
                                        lost.merge(rule.texts().getFirst().text(), hosts, AddressSet::or);
                                    }
                                }));
            }
        }
        return lost;
    }

    /** Returns the results for each address of the node. */
    public List<Loss> toNode(PacketKind packets, boolean ipv6, int port) {
        return compareAll(packets, ipv6, port, Optional.empty());
    }

    private List<Loss> compareAll(PacketKind packets, boolean ipv6, int port, Optional<ListeningSocket> socket) {
        Rules rules = rules(ipv6, packets);
        // A device without routes of its own is a VRF, and its member interfaces are not known.
        Optional<String> bound =
                socket.flatMap(ListeningSocket::link).filter(interfaces.routedThrough(ipv6)::containsKey);
        Map<String, AddressSet> sources = new TreeMap<>();
        interfaces.routedThrough(ipv6).forEach((link, behind) -> {
            if (bound.orElse(link).equals(link)) {
                sources.merge(
                        rules.links().getOrDefault(link, link),
                        behind.minus(AddressSet.of(ipv6, NO_HOSTS)),
                        AddressSet::or);
            }
        });
        Optional<InetAddress> only =
                socket.filter(one -> one.port() == port && !one.isLocal()).flatMap(ListeningSocket::address);
        List<Loss> losses = new ArrayList<>();
        for (InetAddress to : only.map(List::of).orElseGet(() -> destinations(ipv6, rules))) {
            Goal goal = socket.map(one -> PacketFilter.goal(one, one.address().orElse(to), new Endpoint(to, port)))
                    .orElseGet(() -> new Goal(new Endpoint(to, port), packet -> !packet.isForwarded()));
            AddressSet scope = ipv6 && to.isLinkLocalAddress() ? AddressSet.LINK_LOCAL : AddressSet.all(ipv6);
            sources.entrySet().stream()
                    .map(link -> compare(
                            rules,
                            new ConnectionAttempt(to, port, link.getKey()),
                            goal,
                            link.getValue().and(scope)))
                    .reduce(Loss::or)
                    .ifPresent(losses::add);
        }
        return losses;
    }

    /** The routable addresses, those that NAT rules name, and one link-local address. */
    private List<InetAddress> destinations(boolean ipv6, Rules rules) {
        Stream<InetAddress> linkLocal = new TreeSet<>(
                        interfaces.routedThrough(ipv6).keySet())
                .stream()
                        .flatMap(link -> interfaces.addresses(link, ipv6).stream())
                        .filter(InetAddress::isLinkLocalAddress)
                        .limit(1);
        return Stream.concat(
                        PacketFilter.entries(
                                interfaces.own("", ipv6), rules.before().translations()),
                        linkLocal)
                .distinct()
                .toList();
    }

    /** Returns the result for one connection, wherever NAT takes it. */
    public Loss compare(PacketKind packets, ConnectionAttempt connection, AddressSet sources) {
        return compare(
                rules(sources.isIpv6(), packets),
                connection,
                new Goal(new Endpoint(connection.to(), connection.port()), packet -> true),
                sources);
    }

    private static Loss compare(Rules rules, ConnectionAttempt connection, Goal goal, AddressSet sources) {
        boolean udp = rules.after().packets().protocol() == PacketKind.UDP.protocol();
        boolean fixed = udp && SOURCE_PORTS.containsKey(connection.port());
        int sourcePort = udp
                ? SOURCE_PORTS.getOrDefault(connection.port(), FirewallPreview.CLIENT_PORT)
                : FirewallPreview.CLIENT_PORT;
        Reachability ordinary = rules.before().evaluate(connection, goal, sourcePort);
        Reachability after =
                rules.after().evaluate(connection, goal, sourcePort).of(sources);
        // The peers of a UDP service often send from the same port.
        boolean symmetric = udp && !fixed;
        AddressSet peersBefore = symmetric
                ? rules.before().evaluate(connection, goal, connection.port()).possible()
                : ordinary.possible();
        AddressSet peersAfter = symmetric
                ? rules.after().evaluate(connection, goal, connection.port()).possible()
                : after.possible();
        AddressSet before = ordinary.possible().or(peersBefore).and(sources);
        AddressSet ends = before.minus(after.possible()).minus(peersAfter);
        AddressSet doubtful = after.uncertain();
        if (!doubtful.isEmpty()) {
            // Another program's unrecognized rule does the same as before, so only the new chains can end a path.
            doubtful = doubtful.minus(rules.planned()
                    .evaluate(
                            new ConnectionAttempt(
                                    connection.to(), goal.endpoint().port(), connection.arrival()),
                            new Goal(goal.endpoint(), packet -> true),
                            sourcePort)
                    .allowed());
        }
        AddressSet mayEnd = doubtful.or(ordinary.possible().minus(after.possible()))
                .or(peersBefore.minus(peersAfter))
                .and(before)
                .minus(ends);
        return new Loss(connection.to(), before.minus(ends).minus(mayEnd), ends, mayEnd, after);
    }

    private Rules rules(boolean ipv6, PacketKind packets) {
        return parsed.computeIfAbsent(new Key(ipv6, packets), key -> {
            Netfilter before = preview.netfilter(
                    ipv6, packets, preview.before(ipv6, packets).values());
            Netfilter after = preview.netfilter(
                    ipv6, packets, preview.after(ipv6, packets).values());
            List<RuleCondition.Link> tested = Stream.concat(before.linkConditions(), after.linkConditions())
                    .distinct()
                    .toList();
            Map<List<Object>, String> first = new HashMap<>();
            Map<String, String> links = new HashMap<>();
            for (String link : new TreeSet<>(interfaces.routedThrough(ipv6).keySet())) {
                List<Object> treatment = List.of(
                        tested.stream()
                                .filter(condition -> condition.matches(link))
                                .toList(),
                        preview.routing().forwards(link, ipv6),
                        preview.routing().routesToLoopback(link, ipv6),
                        // REDIRECT leads to the address of the interface.
                        before.translations().stream()
                                                .anyMatch(nat -> nat.target().redirect())
                                        && preview.filter().isUplink(link)
                                ? link
                                : "");
                links.put(link, first.computeIfAbsent(treatment, same -> link));
            }
            return new Rules(
                    before, after, preview.netfilter(ipv6, packets, List.of(preview.planned(ipv6, packets))), links);
        });
    }
}
