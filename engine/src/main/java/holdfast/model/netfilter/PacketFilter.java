package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.SshdService;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Determines which addresses can connect to a node, according to both iptables back ends, nftables, and the services'
 * own access lists.
 */
public final class PacketFilter {

    /** How many rules are tested for all queries together. A node could send chains that jump to each other in a loop. */
    private static final int RULE_BUDGET = 5_000_000;

    private final List<Netfilter> netfilters;
    private final Interfaces interfaces;
    private final List<ListeningSocket> sockets;
    private final ProxyAccess proxies;
    private final LoginAccess logins;
    private final List<String> unrecognized;

    PacketFilter(
            List<Netfilter> netfilters,
            List<ListeningSocket> sockets,
            ProxyAccess proxies,
            LoginAccess logins,
            List<String> unrecognized,
            boolean outsideLargeSets) {
        AtomicInteger budget = new AtomicInteger(RULE_BUDGET);
        this.netfilters = netfilters.stream()
                .map(netfilter -> netfilter.with(outsideLargeSets, budget))
                .toList();
        this.interfaces = netfilters.getFirst().routing().interfaces();
        this.sockets = List.copyOf(sockets);
        this.proxies = proxies;
        this.logins = logins;
        this.unrecognized = List.copyOf(unrecognized);
    }

    /** Returns a copy with a new budget. */
    PacketFilter withNewBudget() {
        return new PacketFilter(netfilters, sockets, proxies, logins, unrecognized, /* outsideLargeSets= */ false);
    }

    /** The same for clients that are in none of the sets that were too large to transfer. */
    public PacketFilter outsideLargeSets() {
        return new PacketFilter(netfilters, sockets, proxies, logins, unrecognized, /* outsideLargeSets= */ true);
    }

    /** An upper bound for the share of all addresses that is in those sets; 0 if there are none. */
    public double largeSetShare(boolean ipv6) {
        return netfilter(ipv6, Transport.TCP).largeSets().values().stream()
                .mapToDouble(Double::doubleValue)
                .sum();
    }

    /** Input that was not recognized and could open any port. While there is any, no port is known to be closed. */
    public List<String> unrecognized() {
        return unrecognized;
    }

    /** Whether pveproxy has an access list that its user cannot read. */
    public boolean ignoresProxyAccessList() {
        return proxies.isUnreadable();
    }

    /** Returns the access list of pveproxy, spiceproxy or sshd that refuses a part of a network, or may do so. */
    public Optional<RefusedClient> refusal(ListeningSocket socket, Cidr network) {
        if (proxies.isStale(socket)) {
            return Optional.of(new RefusedClient(
                    "an earlier version of /etc/default/pveproxy",
                    /* isCertain= */ false,
                    ProxyAccess.reload("load the present file")));
        }
        AddressSet clients = RefusedClient.hosts(network);
        Reachability arriving = new Reachability(clients, AddressSet.none(network.isIpv6()), List.of());
        Reachability served = logins.restrict(socket, proxies.restrict(socket, arriving));
        AddressSet refused = clients.minus(served.possible());
        Advice advice = admissionAdvice(socket, network);
        return served.rule(refused)
                .or(() -> served.cause(served.uncertain()))
                .map(list -> new RefusedClient(list, !refused.isEmpty(), advice));
    }

    private static Advice admissionAdvice(ListeningSocket socket, Cidr network) {
        if (socket.program().equals("sshd")) {
            String step = "if that client needs access, add USER@%s to AllowUsers, and restart sshd"
                    .formatted(network.shortest());
            return SshdService.testAndRestart(step);
        }
        return ProxyAccess.reload(
                "if that client needs access, add %s to ALLOW_FROM in /etc/default/pveproxy (with POLICY=deny, also remove it from DENY_FROM), and load the file"
                        .formatted(network.shortest()));
    }

    /** The sockets that other hosts can address directly. */
    public List<ListeningSocket> sockets() {
        return sockets.stream().filter(socket -> !socket.isLocal()).toList();
    }

    /** All sockets: a NAT rule can also lead to one on the loopback interface. */
    public List<ListeningSocket> allSockets() {
        return sockets;
    }

    /** The interfaces that have routes. */
    public Set<String> links() {
        Set<String> links = new TreeSet<>(interfaces.routedThrough(false).keySet());
        links.addAll(interfaces.routedThrough(true).keySet());
        return links;
    }

    /** The addresses that are routed through an interface. */
    public AddressSet routedThrough(String link, boolean ipv6) {
        return interfaces.routedThrough(ipv6).getOrDefault(link, AddressSet.none(ipv6));
    }

    /** Whether a default route leads through an interface. */
    public boolean isUplink(String link) {
        return routedThrough(link, /* ipv6= */ false).isMajority()
                || routedThrough(link, /* ipv6= */ true).isMajority();
    }

    /** Whether the node has an address in an internal network on this interface. */
    public boolean isGateway(String link) {
        return !isUplink(link)
                && networks(link).stream()
                        .anyMatch(network -> !network.address().isLinkLocalAddress());
    }

    /** The node's addresses on an interface. */
    public List<InetAddress> addresses(String link, boolean ipv6) {
        return interfaces.addresses(link, ipv6);
    }

    /** The directly attached networks of an interface. */
    public List<Cidr> networks(String link) {
        return interfaces.networks(link);
    }

    /**
     * Returns the addresses that can connect to a socket through any port; empty if it cannot be addressed in this
     * family.
     */
    public Optional<Reachability> callers(ListeningSocket socket, boolean ipv6) {
        return callersByPort(socket, ipv6).values().stream().reduce(Reachability::or);
    }

    /**
     * Returns the addresses that can connect to a socket, by destination port: its own, or one that is redirected to
     * it.
     */
    public SortedMap<Integer, Reachability> callersByPort(ListeningSocket socket, boolean ipv6) {
        return fromAllLinks(ipv6, link -> fromLink(socket, ipv6, link, Optional.empty()));
    }

    /** Returns the addresses that reach a socket by connecting to this port. */
    public Optional<Reachability> callersOfPort(ListeningSocket socket, boolean ipv6, int port) {
        return Optional.ofNullable(fromAllLinks(ipv6, link -> fromLink(socket, ipv6, link, Optional.of(port)))
                .get(port));
    }

    /** Which source addresses the rules accept on one interface, regardless of the routes. */
    public Optional<Reachability> callers(ListeningSocket socket, boolean ipv6, String link) {
        return fromLink(socket, ipv6, link, Optional.empty()).values().stream().reduce(Reachability::or);
    }

    /** Returns the addresses whose connections to this port are forwarded to another host. */
    public Reachability forwarded(Transport transport, int port, boolean ipv6) {
        Netfilter netfilter = netfilter(ipv6, transport);
        SortedMap<Integer, Reachability> byPort = fromAllLinks(ipv6, link -> {
            BiFunction<InetAddress, Integer, Goal> goals =
                    (to, _) -> new Goal(new Endpoint(elsewhere(link, ipv6).orElse(to), port), Packet::isForwarded);
            return evaluate(netfilter, link, interfaces.own(link, ipv6), Optional.of(port), goals);
        });
        return byPort.getOrDefault(port, Reachability.none(ipv6));
    }

    /** An address that is not the node's, for a translation with an unknown target. */
    private Optional<InetAddress> elsewhere(String link, boolean ipv6) {
        return routedThrough(link, ipv6).first().filter(address -> !interfaces.isOwn(address));
    }

    /**
     * Returns the addresses that reach a socket through one interface, by destination port.
     *
     * @param onlyPort empty for the socket's own port and all ports that are redirected to it
     */
    private SortedMap<Integer, Reachability> fromLink(
            ListeningSocket socket, boolean ipv6, String link, Optional<Integer> onlyPort) {
        Netfilter netfilter = netfilter(ipv6, socket.transport());
        if (!socket.acceptsFamily(ipv6) || isBoundToOtherLink(socket, link)) {
            return new TreeMap<>();
        }
        List<InetAddress> own = interfaces.own(link, ipv6);
        // Without a routable address, a neighbor can still use the link-local one.
        List<InetAddress> usable = own.isEmpty() ? interfaces.addresses(link, ipv6) : own;
        List<InetAddress> bound = socket.address().map(List::of).orElse(usable);
        if (bound.isEmpty()) {
            return new TreeMap<>();
        }
        List<Netfilter.Translation> translations =
                netfilter.translationsTo(addresses -> leadsToSocket(addresses, socket, bound));
        Stream<InetAddress> direct = socket.isLocal() ? Stream.empty() : bound.stream();
        Stream<InetAddress> throughNat = translations.isEmpty() ? Stream.empty() : entries(own, translations);
        List<InetAddress> targets = Stream.concat(direct, throughNat).distinct().toList();

        // Without a redirect to the socket's port, a search through all other ports would find nothing.
        boolean isRedirected = translations.stream().anyMatch(nat -> nat.leadsTo(socket.port()));
        Optional<Integer> port = onlyPort.isPresent() || isRedirected ? onlyPort : Optional.of(socket.port());
        BiFunction<InetAddress, Integer, Goal> goals = (to, requested) ->
                goal(socket, bound.contains(to) ? to : bound.getFirst(), new Endpoint(to, requested));
        SortedMap<Integer, Reachability> results = evaluate(netfilter, link, targets, port, goals);
        results.replaceAll((_, reachability) -> logins.restrict(socket, proxies.restrict(socket, reachability)));
        return results;
    }

    /** A device without routes of its own is a VRF, and its member interfaces are not known. */
    private boolean isBoundToOtherLink(ListeningSocket socket, String link) {
        return socket.link()
                .filter(bound -> !bound.equals(link) && (socket.isLocal() || links().contains(bound)))
                .isPresent();
    }

    /** A socket without an address of its own also receives what NAT sends to the loopback interface. */
    private static boolean leadsToSocket(AddressSet natTargets, ListeningSocket socket, List<InetAddress> bound) {
        boolean isLoopback =
                natTargets.first().filter(InetAddress::isLoopbackAddress).isPresent();
        return bound.stream().anyMatch(natTargets::contains)
                || (socket.address().isEmpty() && isLoopback);
    }

    /** The addresses that a client may connect to: a NAT rule can also name one that is only routed to the node. */
    static Stream<InetAddress> entries(List<InetAddress> own, List<Netfilter.Translation> translations) {
        Stream<InetAddress> routed = translations.stream()
                .flatMap(nat -> nat.conditions().stream())
                .flatMap(condition ->
                        condition instanceof RuleCondition.Destinations some ? Stream.of(some.where()) : Stream.empty())
                .filter(destinations -> own.stream().noneMatch(destinations::contains))
                .flatMap(destinations -> destinations.first().stream())
                .filter(address -> !address.isLoopbackAddress() && !address.isAnyLocalAddress());
        return Stream.concat(own.stream(), routed);
    }

    static Goal goal(ListeningSocket socket, InetAddress address, Endpoint requested) {
        boolean published = socket.publishesContainer() && socket.listensOn(requested);
        return new Goal(
                new Endpoint(address, socket.port()),
                packet -> packet.isForwarded() ? published : socket.listensOn(packet.destination()));
    }

    /**
     * Evaluates connections on one interface.
     *
     * @param port empty for the goal's own port and all ports that are redirected to it
     * @param goals the goal for an address and a port; the port is 0 for the search through all ports
     */
    static SortedMap<Integer, Reachability> evaluate(
            Netfilter netfilter,
            String link,
            List<InetAddress> targets,
            Optional<Integer> port,
            BiFunction<InetAddress, Integer, Goal> goals) {
        SortedMap<Integer, Reachability> results = new TreeMap<>();
        for (InetAddress to : netfilter.distinct(targets)) {
            Goal anyPort = goals.apply(to, 0);
            int requested = port.orElse(anyPort.endpoint().port());
            if (port.isEmpty()) {
                netfilter
                        .evaluateOtherPorts(to, link, anyPort)
                        .forEach((other, reachability) -> results.merge(other, reachability, Reachability::or));
            }
            // Last, so that it reports an exhausted budget.
            results.merge(
                    requested,
                    netfilter.evaluate(new ConnectionAttempt(to, requested, link), goals.apply(to, requested)),
                    Reachability::or);
        }
        return results;
    }

    /** A connection needs replies, so only the addresses that are routed through an interface count there. */
    SortedMap<Integer, Reachability> fromAllLinks(
            boolean ipv6, Function<String, SortedMap<Integer, Reachability>> query) {
        SortedMap<Integer, Reachability> all = new TreeMap<>();
        for (Map.Entry<String, AddressSet> link : new TreeMap<>(interfaces.routedThrough(ipv6)).entrySet()) {
            query.apply(link.getKey())
                    .forEach((port, reachability) ->
                            all.merge(port, reachability.of(link.getValue()), Reachability::or));
        }
        return all;
    }

    Netfilter netfilter(boolean ipv6, Transport transport) {
        return netfilters.stream()
                .filter(netfilter ->
                        netfilter.ipv6() == ipv6 && netfilter.packets().equals(transport.kind()))
                .findFirst()
                .orElseThrow();
    }
}
