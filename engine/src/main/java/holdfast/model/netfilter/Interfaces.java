package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
            Pattern.compile("\\d+: (\\S+?)(?:@\\S+)?\\s+inet6?\\s+([0-9a-fA-F.:]+)[/ ].*");

    private static final Pattern TABLE = Pattern.compile(" table (\\S+)");
    private static final Pattern LINK = Pattern.compile(" dev (\\S+)");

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
            (line.matches() ? Cidr.address(line.group(2)) : Optional.<InetAddress>empty())
                    .ifPresentOrElse(
                            address -> addresses
                                    .computeIfAbsent(line.group(1), name -> new ArrayList<>())
                                    .add(address),
                            () -> unrecognized.add("ip addr: " + text));
        }
        List<Route> attached = new ArrayList<>();
        Map<String, AddressSet> ipv4 = routedThrough(false, routes, attached, unrecognized);
        Map<String, AddressSet> ipv6 = routedThrough(true, routes6, attached, unrecognized);
        if (addresses.values().stream().flatMap(List::stream).allMatch(InetAddress::isLoopbackAddress)) {
            unrecognized.add("ip addr lists no network address");
        }
        for (boolean six : List.of(false, true)) {
            if ((six ? ipv6 : ipv4).isEmpty()
                    && addresses.values().stream()
                            .flatMap(List::stream)
                            .anyMatch(address -> isIpv6(address) == six && !address.isLoopbackAddress())) {
                unrecognized.add(
                        "ip route lists no route for the node's %s addresses".formatted(six ? "IPv6" : "IPv4"));
            }
        }
        return new Interfaces(addresses, ipv4, ipv6, attached, unrecognized);
    }

    /** Policy routing is not evaluated: an address may come in by any interface that one of the tables routes it to. */
    private static Map<String, AddressSet> routedThrough(
            boolean ipv6, String text, List<Route> attached, List<String> unrecognized) {
        Map<String, List<Route>> tables = new HashMap<>();
        for (String line : text.lines().toList()) {
            String first = line.strip().split(" ", 2)[0];
            Matcher table = TABLE.matcher(line);
            List<Route> routes = Cidr.enclosing(first.equals("default") ? ipv6 ? "::/0" : "0.0.0.0/0" : first).stream()
                    .flatMap(network -> LINK.matcher(line).results().map(link -> new Route(network, link.group(1))))
                    .toList();
            if (routes.isEmpty()) {
                unrecognized.add("ip route: " + line);
            }
            tables.computeIfAbsent(table.find() ? table.group(1) : "main", key -> new ArrayList<>())
                    .addAll(routes);
            if (!line.contains(" via ") && !first.equals("default")) {
                attached.addAll(routes);
            }
        }
        Map<String, AddressSet> behind = new HashMap<>();
        tables.values()
                .forEach(routes ->
                        behindOne(ipv6, routes).forEach((link, who) -> behind.merge(link, who, AddressSet::or)));
        return behind;
    }

    private static Map<String, AddressSet> behindOne(boolean ipv6, List<Route> routes) {
        Map<String, List<Cidr>> links = new HashMap<>();
        Map<String, AddressSet> behind = new HashMap<>();
        List<Route> narrowLast = routes.stream()
                .sorted(Comparator.comparingInt(route -> route.network().prefix()))
                .toList();
        for (int start = 0; start < narrowLast.size(); ) {
            // Routes with the same prefix length overlap only if they are for the same network; each of those counts.
            int prefix = narrowLast.get(start).network().prefix();
            links.clear();
            List<Cidr> all = new ArrayList<>();
            int end = start;
            for (; end < narrowLast.size() && narrowLast.get(end).network().prefix() == prefix; end++) {
                Route route = narrowLast.get(end);
                links.computeIfAbsent(route.link(), name -> new ArrayList<>()).add(route.network());
                all.add(route.network());
            }
            AddressSet taken = AddressSet.of(ipv6, all);
            behind.replaceAll((link, who) -> who.minus(taken));
            links.forEach((link, networks) -> behind.merge(link, AddressSet.of(ipv6, networks), AddressSet::or));
            start = end;
        }
        behind.remove("lo");
        behind.values().removeIf(AddressSet::isEmpty);
        return behind;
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
        return value == -1
                        || attached.stream()
                                .map(Route::network)
                                .anyMatch(network -> network.isIpv4()
                                        && network.prefix() < 31
                                        && network.contains(to)
                                        && (~value << network.prefix()) == 0)
                ? PacketKind.Delivery.BROADCAST
                : PacketKind.Delivery.UNICAST;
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
        return Stream.concat(Stream.of(link), addresses.keySet().stream().sorted())
                .flatMap(name -> addresses(name, wantsIpv6).stream())
                .filter(address -> !address.isLinkLocalAddress() && !address.isLoopbackAddress())
                .distinct()
                .toList();
    }

    private static boolean isIpv6(InetAddress address) {
        return address.getAddress().length == 16;
    }
}
