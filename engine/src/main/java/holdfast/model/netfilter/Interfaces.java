package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The node's interfaces, with their addresses and the addresses routed through each. A connection needs replies, which
 * follow the routes, so no other address can open one through that interface.
 *
 * @param addresses the node's addresses, by interface
 * @param ipv4 the IPv4 addresses routed through each interface
 * @param ipv6 the same for IPv6
 * @param attached the routes without a gateway
 * @param unrecognized the lines that could not be parsed
 */
record Interfaces(
        Map<String, List<InetAddress>> addresses,
        Map<String, AddressSet> ipv4,
        Map<String, AddressSet> ipv6,
        List<Route> attached,
        List<String> unrecognized) {

    private static final Pattern ADDRESS =
            Pattern.compile("\\d+: (?<link>\\S+?)(?:@\\S+)?\\s+inet6?\\s+(?<address>[0-9a-fA-F.:]+)[/ ].*");

    private static final Pattern TABLE = Pattern.compile(" table (?<name>\\S+)");
    private static final Pattern LINK = Pattern.compile(" dev (?<name>\\S+)");

    record Route(Cidr network, String link) {}

    Interfaces {
        addresses = Map.copyOf(addresses);
        ipv4 = Map.copyOf(ipv4);
        ipv6 = Map.copyOf(ipv6);
        attached = List.copyOf(attached);
        unrecognized = List.copyOf(unrecognized);
    }

    /**
     * Parses addresses and routes.
     *
     * @param shown {@code ip -o addr show}
     * @param routes {@code ip -o -4 route show table all type unicast}
     * @param routes6 the same for IPv6
     */
    static Interfaces parse(String shown, String routes, String routes6) {
        Map<String, List<InetAddress>> addresses = new HashMap<>();
        List<String> unrecognized = new ArrayList<>();
        for (String text : shown.lines().toList()) {
            Matcher line = ADDRESS.matcher(text);
            Optional<InetAddress> address = line.matches() ? Cidr.address(line.group("address")) : Optional.empty();
            if (address.isPresent()) {
                addresses
                        .computeIfAbsent(line.group("link"), _ -> new ArrayList<>())
                        .add(address.get());
            } else {
                unrecognized.add("ip addr: " + text);
            }
        }
        List<Route> attached = new ArrayList<>();
        Map<String, AddressSet> ipv4 = routedThrough(/* ipv6= */ false, routes, attached, unrecognized);
        Map<String, AddressSet> ipv6 = routedThrough(/* ipv6= */ true, routes6, attached, unrecognized);
        List<InetAddress> external = addresses.values().stream()
                .flatMap(List::stream)
                .filter(address -> !address.isLoopbackAddress())
                .toList();
        if (external.isEmpty()) {
            unrecognized.add("ip addr lists no network address");
        }
        if (ipv4.isEmpty() && external.stream().anyMatch(address -> !isIpv6(address))) {
            unrecognized.add("ip route lists no route for the node's IPv4 addresses");
        }
        if (ipv6.isEmpty() && external.stream().anyMatch(Interfaces::isIpv6)) {
            unrecognized.add("ip route lists no route for the node's IPv6 addresses");
        }
        return new Interfaces(addresses, ipv4, ipv6, attached, unrecognized);
    }

    /** Policy routing is not evaluated: an address may come in by any interface that one of the tables routes it to. */
    private static Map<String, AddressSet> routedThrough(
            boolean ipv6, String text, List<Route> attached, List<String> unrecognized) {
        Map<String, List<Route>> tables = new HashMap<>();
        for (String line : text.lines().toList()) {
            String destination = line.strip().split(" ", 2)[0];
            boolean isDefault = destination.equals("default");
            Matcher table = TABLE.matcher(line);
            List<Route> routes = Cidr.enclosing(isDefault ? everything(ipv6) : destination)
                    .map(network -> routes(network, line))
                    .orElse(List.of());
            if (routes.isEmpty()) {
                unrecognized.add("ip route: " + line);
            }
            tables.computeIfAbsent(table.find() ? table.group("name") : "main", _ -> new ArrayList<>())
                    .addAll(routes);
            if (!line.contains(" via ") && !isDefault) {
                attached.addAll(routes);
            }
        }
        Map<String, AddressSet> routed = new HashMap<>();
        for (List<Route> table : tables.values()) {
            routedByTable(ipv6, table).forEach((link, addresses) -> routed.merge(link, addresses, AddressSet::or));
        }
        return routed;
    }

    private static String everything(boolean ipv6) {
        return ipv6 ? "::/0" : "0.0.0.0/0";
    }

    /** A line has several interfaces if the route has several next hops. */
    private static List<Route> routes(Cidr network, String line) {
        return LINK.matcher(line)
                .results()
                .map(link -> new Route(network, link.group("name")))
                .toList();
    }

    /** The longest prefix wins. If several routes are for the same network, each of them counts. */
    private static Map<String, AddressSet> routedByTable(boolean ipv6, List<Route> table) {
        Map<Integer, List<Route>> byPrefix = table.stream()
                .collect(Collectors.groupingBy(route -> route.network().prefix(), TreeMap::new, Collectors.toList()));
        Map<String, AddressSet> routed = new HashMap<>();
        for (List<Route> routes : byPrefix.values()) {
            AddressSet overridden = destinations(ipv6, routes);
            routed.replaceAll((_, addresses) -> addresses.minus(overridden));
            Map<String, List<Route>> byLink = routes.stream().collect(Collectors.groupingBy(Route::link));
            byLink.forEach((link, ofLink) -> routed.merge(link, destinations(ipv6, ofLink), AddressSet::or));
        }
        routed.remove("lo");
        routed.values().removeIf(AddressSet::isEmpty);
        return routed;
    }

    private static AddressSet destinations(boolean ipv6, List<Route> routes) {
        return AddressSet.of(ipv6, routes.stream().map(Route::network).toList());
    }

    Map<String, AddressSet> routedThrough(boolean wantsIpv6) {
        return wantsIpv6 ? ipv6 : ipv4;
    }

    /** The same if the node also had these addresses. */
    Interfaces with(List<InetAddress> more) {
        Map<String, List<InetAddress>> all = new HashMap<>(addresses);
        all.put(
                "lo",
                Stream.concat(addresses.getOrDefault("lo", List.of()).stream(), more.stream())
                        .toList());
        return new Interfaces(all, ipv4, ipv6, attached, unrecognized);
    }

    /** The type of a destination address. */
    PacketKind.Delivery delivery(InetAddress to) {
        if (to.isMulticastAddress()) {
            return PacketKind.Delivery.MULTICAST;
        }
        byte[] bytes = to.getAddress();
        int value = bytes.length == 4 ? ByteBuffer.wrap(bytes).getInt() : 0;
        boolean isLimitedBroadcast = value == -1;
        boolean isLastOfSubnet = attached.stream()
                .map(Route::network)
                .filter(network -> network.isIpv4() && network.prefix() < 31 && network.contains(to))
                .anyMatch(network -> (~value << network.prefix()) == 0);
        return isLimitedBroadcast || isLastOfSubnet ? PacketKind.Delivery.BROADCAST : PacketKind.Delivery.UNICAST;
    }

    boolean isOwn(InetAddress address) {
        return address.isLoopbackAddress() || addresses.values().stream().anyMatch(some -> some.contains(address));
    }

    /** The interfaces by which a packet for this address may leave. */
    List<String> exits(InetAddress to) {
        return routedThrough(isIpv6(to)).entrySet().stream()
                .filter(link -> link.getValue().contains(to))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** The directly attached networks of an interface. */
    List<Cidr> networks(String link) {
        return attached.stream()
                .filter(route -> route.link().equals(link))
                .map(Route::network)
                .distinct()
                .toList();
    }

    /** The address that masquerading uses: one in the destination's network if there is one. */
    Optional<InetAddress> source(String link, InetAddress to) {
        List<InetAddress> candidates = own(link, isIpv6(to));
        return candidates.stream()
                .filter(own ->
                        networks(link).stream().anyMatch(network -> network.contains(own) && network.contains(to)))
                .findFirst()
                .or(() -> candidates.stream().findFirst());
    }

    /** The addresses of one interface, the primary one first. */
    List<InetAddress> addresses(String link, boolean wantsIpv6) {
        return addresses.getOrDefault(link, List.of()).stream()
                .filter(address -> isIpv6(address) == wantsIpv6)
                .toList();
    }

    /**
     * Returns all routable addresses of the node, this interface's first: the kernel accepts each of them on every
     * interface.
     */
    List<InetAddress> own(String link, boolean wantsIpv6) {
        return routable(
                Stream.concat(Stream.of(link), addresses.keySet().stream().sorted()), wantsIpv6);
    }

    /** Returns all routable addresses of the node. */
    List<InetAddress> own(boolean wantsIpv6) {
        return routable(addresses.keySet().stream().sorted(), wantsIpv6);
    }

    private List<InetAddress> routable(Stream<String> links, boolean wantsIpv6) {
        return links.flatMap(name -> addresses(name, wantsIpv6).stream())
                .filter(address -> !address.isLinkLocalAddress() && !address.isLoopbackAddress())
                .distinct()
                .toList();
    }

    private static boolean isIpv6(InetAddress address) {
        return address.getAddress().length == 16;
    }
}
