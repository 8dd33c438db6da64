package holdfast.operation.fix.node;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.operation.fix.plan.Peers;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.remedy.Service;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One function of a node that a change must not break.
 *
 * @param what the function, as a noun phrase
 * @param arguments those of the method's shell function
 */
public record HealthItem(String what, Method method, List<String> arguments) {

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_LINE_LENGTH = 200;

    /** How an item is tested. */
    public enum Method {
        QUORUM,
        WRITABLE,
        CEPH,
        NAT,
        GUEST,
        PASSWORD,
        TCP,
        /** A proxied request. The arguments are the first member's name and socket, the second one's name, and the node's own name. */
        PROXY,
        /** Root's login to a member. The arguments are its name, its address, and the node's own name. */
        SSH,
        /** The arguments are the name and the address of each of the two members. */
        SSH_BOTH_DIRECTIONS,
        /** Root's login from another member. The arguments are those of {@link #SSH_BOTH_DIRECTIONS}. */
        SSH_FROM_PEER,
        /**
         * Root's login through a migration network. The arguments are the network, and the other member's name and
         * address. The node's own name and address follow if the login starts on the other member.
         */
        NETWORK,
        /** The controller connects to an SSH port itself. The arguments are the port of its session, and the port to test. */
        FROM_CONTROLLER;

        /** Returns the shell function that runs the test on the node. */
        public String function() {
            return "test_" + name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int MAX_CONNECTIONS = 8;
    private static final int MAX_GUESTS = 3;
    private static final Pattern SOCKET = Pattern.compile("\\[?(?:::ffff:)?([^\\]%]+)]?(?:%[^:]+)?:(\\d{1,5})");

    public HealthItem {
        arguments = List.copyOf(arguments);
    }

    /** Whether it tests a client of this service. */
    public boolean needs(Service service) {
        return switch (method) {
            case SSH, SSH_BOTH_DIRECTIONS, SSH_FROM_PEER, NETWORK, FROM_CONTROLLER -> service == Service.SSHD;
            case PROXY -> service == Service.PVEPROXY;
            default -> false;
        };
    }

    /** Returns the member at which a test of the methods for SSH or for the proxy starts. */
    public String from() {
        return arguments.get(namesItsStartFirst() ? 0 : 2);
    }

    /** Returns the member that such a test reaches. */
    public String to() {
        return arguments.get(namesItsStartFirst() ? 2 : 0);
    }

    private boolean namesItsStartFirst() {
        return method == Method.PROXY || method == Method.SSH_FROM_PEER;
    }

    /** A login to the node, as the other member tests it by itself. */
    record OnPeer(String peer, HealthItem item) {}

    /** Returns empty unless this is a login that starts on another member. */
    Optional<OnPeer> onPeer() {
        if (method == Method.SSH_FROM_PEER) {
            return Optional.of(new OnPeer(from(), of(what, Method.SSH, to(), arguments.getLast(), from())));
        }
        if (method == Method.NETWORK && arguments.size() == 5) {
            HealthItem toNode = of(what, Method.NETWORK, arguments.getFirst(), arguments.get(3), arguments.getLast());
            return Optional.of(new OnPeer(arguments.get(1), toNode));
        }
        return Optional.empty();
    }

    /** Whether it tests only a login from the node to another member. */
    boolean isOutgoingLogin() {
        return switch (method) {
            case SSH -> !from().equals(to());
            case NETWORK -> onPeer().isEmpty();
            default -> false;
        };
    }

    /** Returns the two directions of an item of {@link Method#SSH_BOTH_DIRECTIONS} as separate items. */
    List<HealthItem> directions() {
        Peers.Peer peer = new Peers.Peer(to(), arguments.get(1));
        String incoming = "root login from %s to %s".formatted(to(), from());
        return List.of(loginTo(peer, from()), new HealthItem(incoming, Method.SSH_FROM_PEER, arguments));
    }

    private static HealthItem loginTo(Peers.Peer peer, String self) {
        String what = "root login from %s to %s".formatted(self, peer.name());
        return of(what, Method.SSH, peer.name(), peer.address(), self);
    }

    /** Whether the node connects to its own API for this test. */
    boolean usesOwnApi() {
        return method == Method.PROXY && from().equals(arguments.get(3));
    }

    private static HealthItem of(String what, Method method, String... arguments) {
        return new HealthItem(what, method, List.of(arguments));
    }

    /**
     * Returns the items of one node.
     *
     * @param discovered the untrusted output of the discovery in {@code health.sh}
     * @param bothDirections whether to also test from the other members, because they are not tested themselves
     */
    public static List<HealthItem> all(String node, Peers peers, String discovered, boolean bothDirections) {
        List<HealthItem> items = new ArrayList<>();
        peers.address().ifPresent(own -> cluster(items, peers, own, bothDirections));
        lines(discovered, "network")
                .flatMap(words -> Cidr.enclosing(String.join(" ", words)).stream())
                .distinct()
                .limit(2)
                .forEach(network -> items.addAll(throughNetwork(network.text(), peers)));
        items.add(of("writing to /etc/pve on " + node, Method.WRITABLE));
        if (lines(discovered, "ceph").findAny().isPresent()) {
            items.add(of("a new Ceph connection from " + node, Method.CEPH));
        }
        items.addAll(connections(node, peers, discovered));
        String sessionPort = NodeScript.value(discovered, "came-in-by").orElse("");
        rows(discovered, "listens", ListenRow.class)
                .filter(row -> row.program().equals("sshd"))
                .flatMap(row -> Socket.parse(row.socket()).stream())
                .filter(socket -> !socket.isLoopback() && !socket.port().equals(sessionPort))
                .map(socket -> of(
                        "a connection from this machine to SSH port %s of %s".formatted(socket.port(), node),
                        Method.FROM_CONTROLLER,
                        sessionPort,
                        socket.port()))
                .distinct()
                .limit(MAX_CONNECTIONS)
                .forEach(items::add);
        if (lines(discovered, "nat").findAny().isPresent()) {
            items.add(of("NAT for guests on " + node, Method.NAT));
        }
        rows(discovered, "guest", GuestRow.class)
                .map(GuestRow::link)
                .filter(link -> link.matches("veth\\d{1,9}i\\d{1,3}"))
                .limit(MAX_GUESTS)
                .forEach(link -> items.add(of(
                        "the outbound connection of the guest at %s on %s".formatted(link, node), Method.GUEST, link)));
        return items;
    }

    private static void cluster(List<HealthItem> items, Peers peers, String own, boolean bothDirections) {
        String self = peers.name();
        items.add(of("quorum on " + self, Method.QUORUM));
        for (Peers.Peer peer : peers.others()) {
            items.add(
                    bothDirections
                            ? of(
                                    "root login between %s and %s".formatted(self, peer.name()),
                                    Method.SSH_BOTH_DIRECTIONS,
                                    peer.name(),
                                    peer.address(),
                                    self,
                                    own)
                            : loginTo(peer, self));
        }
        if (!peers.others().isEmpty()) {
            items.add(loginToItself(peers));
        }
        for (Peers.Peer peer : peers.others()) {
            items.add(proxy(self, own, peer.name(), self));
            if (bothDirections) {
                items.add(proxy(peer.name(), peer.address(), self, self));
            }
        }
    }

    /** Tests the next member in the ring, in each direction. More logins at once would exceed sshd's MaxStartups. */
    private static List<HealthItem> throughNetwork(String network, Peers peers) {
        if (peers.others().isEmpty() || peers.address().isEmpty()) {
            return List.of();
        }
        Peers.Peer next = peers.others().getFirst();
        return List.of(
                of(
                        "root login from %s through %s".formatted(peers.name(), network),
                        Method.NETWORK,
                        network,
                        next.name(),
                        next.address()),
                of(
                        "root login to %s through %s".formatted(peers.name(), network),
                        Method.NETWORK,
                        network,
                        next.name(),
                        next.address(),
                        peers.name(),
                        peers.address().get()));
    }

    /** {@code pvecm qdevice setup} logs in to every member, including the one that it runs on. */
    public static HealthItem loginToItself(Peers peers) {
        return of(
                "root login from %s to itself".formatted(peers.name()),
                Method.SSH,
                peers.name(),
                peers.address().orElse(""),
                peers.name());
    }

    private static HealthItem proxy(String from, String address, String to, String self) {
        return of(
                "API proxying from %s to %s".formatted(from, to),
                Method.PROXY,
                from,
                (address.contains(":") ? "[" + address + "]" : address) + ":8006",
                to,
                self);
    }

    /** New connections from other members: to Ceph's daemons on each address, and to services that a member is using. */
    private static List<HealthItem> connections(String node, Peers peers, String discovered) {
        List<HealthItem> items = new ArrayList<>();
        if (peers.others().isEmpty()) {
            return items;
        }
        Set<String> covered = new HashSet<>();
        Set<String> cephPorts = new HashSet<>();
        rows(discovered, "listens", ListenRow.class)
                .filter(row -> row.program().matches("ceph-(mon|osd|mds)"))
                .forEach(row -> Socket.parse(row.socket())
                        .filter(socket -> !socket.isLoopback())
                        .ifPresent(socket -> {
                            cephPorts.add(socket.port());
                            if (covered.add(row.program() + socket.address())) {
                                Peers.Peer from = peers.others()
                                        .get(items.size() % peers.others().size());
                                items.add(tcp(from, row.program(), node, socket.on(peers)));
                            }
                        }));
        rows(discovered, "client", ClientRow.class).forEach(row -> {
            Optional<String> client = Socket.parse(row.address() + ":0").map(Socket::address);
            Socket.parse(row.socket())
                    .filter(socket -> !socket.isManaged() && !cephPorts.contains(socket.port()))
                    .ifPresent(socket -> peers.others().stream()
                            .filter(peer ->
                                    client.filter(peer.address()::equals).isPresent())
                            .filter(peer -> covered.add(socket.port()))
                            .forEach(peer -> items.add(tcp(peer, "the service", node, socket))));
        });
        return items.subList(0, Math.min(items.size(), MAX_CONNECTIONS));
    }

    private static HealthItem tcp(Peers.Peer from, String service, String node, Socket socket) {
        return of(
                "a connection from %s to %s on %s (%s, port %s)"
                        .formatted(from.name(), service, node, socket.address(), socket.port()),
                Method.TCP,
                from.name(),
                from.address(),
                socket.address(),
                socket.port());
    }

    private record ListenRow(String socket, String program) {}

    private record ClientRow(String socket, String address) {}

    private record GuestRow(String link) {}

    /** Leaves out a line with another number of words. */
    private static <T extends Record> Stream<T> rows(String discovered, String keyword, Class<T> type) {
        return lines(discovered, keyword)
                .flatMap(words -> RowFormat.tabs(type).parse(String.join("\t", words)).stream());
    }

    private static Stream<List<String>> lines(String output, String key) {
        return output.lines()
                .map(line -> List.of(Clean.line(line, STORED_LINE_LENGTH).split(" ")))
                .filter(words -> !words.isEmpty() && words.getFirst().equals("@" + key))
                .map(words -> words.subList(1, words.size()));
    }

    /** An address and port as {@code ss} prints them. The address is an IP literal, or empty for all addresses. */
    private record Socket(String address, String port) {

        static Optional<Socket> parse(String text) {
            Matcher match = SOCKET.matcher(text);
            if (!match.matches()) {
                return Optional.empty();
            }
            String address = match.group(1);
            if (List.of("*", "0.0.0.0", "::").contains(address)) {
                return Optional.of(new Socket("", match.group(2)));
            }
            return address.matches("[0-9a-fA-F.:]+") && Cidr.address(address).isPresent()
                    ? Optional.of(new Socket(address, match.group(2)))
                    : Optional.empty();
        }

        Socket on(Peers peers) {
            return address.isEmpty() ? new Socket(peers.address().orElse(""), port) : this;
        }

        boolean isLoopback() {
            return address.startsWith("127.") || address.equals("::1");
        }

        /** SSH and the API have tests of their own. Consoles and migrations accept one connection only. */
        boolean isManaged() {
            int number = Integer.parseInt(port);
            return number == 22
                    || number == 8006
                    || (5900 <= number && number <= 5999)
                    || (60_000 <= number && number <= 60_050);
        }
    }
}
