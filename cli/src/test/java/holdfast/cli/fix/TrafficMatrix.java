package holdfast.cli.fix;

import holdfast.base.text.Shell;
import holdfast.lab.container.RealNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Sends real packets between the hosts that {@code traffic/network.sh} builds inside a node.
 *
 * @param sh runs a command as root on the node, and returns its output
 */
record TrafficMatrix(UnaryOperator<String> sh) {

    static final String POLICY = "firewall: { admin_networks: [203.0.113.0/24, '2001:db8:a::/64'] }";

    /** The node's addresses. */
    private static final Set<String> NODE =
            Set.of("198.51.100.10", "2001:db8:5::10", "fe80::10", "10.10.10.1", "10.20.0.1", "172.17.0.1");

    /**
     * One cell of the matrix.
     *
     * @param host the sender's namespace
     */
    record Path(String host, String source, String protocol, String to, int port) {
        boolean endsAtNode() {
            return NODE.contains(to);
        }

        @Override
        public String toString() {
            return "%s %s %s %s %d".formatted(host, source, protocol, to, port);
        }
    }

    static String resource(String name) {
        try (InputStream in = TrafficMatrix.class.getResourceAsStream("/traffic/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Builds the hosts of a set-up. */
    static TrafficMatrix on(RealNode node, String setup) {
        List.of("traffic.pl", "network.sh").forEach(name -> node.writeFile("/root/" + name, resource(name)));
        node.sh(FirewallInUseRealTest.WRITABLE_SETTINGS + " && sh /root/network.sh " + setup);
        return new TrafficMatrix(node::sh);
    }

    /**
     * Returns the paths that get a reply.
     *
     * @param round 1 or 2
     */
    List<Path> working(List<Path> paths, int round) {
        String script = paths.stream().collect(Collectors.groupingBy(Path::host)).entrySet().stream()
                .map(host -> "printf '%%s\\n' %s | ip netns exec %s perl /root/traffic.pl send %d &\n"
                        .formatted(
                                host.getValue().stream()
                                        .map(path -> Shell.quote(path.toString()))
                                        .collect(Collectors.joining(" ")),
                                host.getKey(),
                                round))
                .collect(Collectors.joining("", "", "wait"));
        Set<String> replies = sh.apply(script).lines().collect(Collectors.toSet());
        return paths.stream().filter(path -> replies.contains(path.toString())).toList();
    }

    static List<Path> paths(String setup) {
        List<Path> paths = new ArrayList<>();
        for (String source : List.of("203.0.113.9", "198.51.100.66", "192.0.2.77", "2001:db8:a::9", "2001:db8:f::77")) {
            String node = source.contains(":") ? "2001:db8:5::10" : "198.51.100.10";
            add(paths, "internet", source, node);
            List.of(22, 8006, 3128).forEach(port -> paths.add(new Path("internet", source, "tcp", node, port)));
        }
        paths.add(new Path("internet", "192.0.2.5", "ip", "198.51.100.10", 253));
        paths.add(new Path("internet", "fe80::5", "udp", "fe80::10", 546));
        for (String network : List.of("192.168.77.", "fd77::")) {
            List.of(100, 101, 102).forEach(id -> both(paths, "lan", network + 3, "guest" + id, network + id));
            both(paths, "guest100", network + 100, "guest101", network + 101);
        }
        switch (setup) {
            case "routed" -> routed(paths);
            case "sdn" -> {
                paths.add(new Path("guest107", "0.0.0.0", "dhcp", "255.255.255.255", 67));
                paths.add(new Path("guest108", "10.20.0.8", "udp", "10.20.0.1", 53));
                paths.add(new Path("guest108", "10.20.0.8", "tcp", "10.20.0.1", 53));
                add(paths, "guest108", "10.20.0.8", "10.20.0.1");
            }
            case "docker" -> {
                paths.add(new Path("internet", "192.0.2.77", "tcp", "198.51.100.10", 8080));
                add(paths, "container", "172.17.0.2", "192.0.2.77");
                paths.add(new Path("container", "172.17.0.2", "tcp", "172.17.0.1", 9000));
            }
            default -> {}
        }
        return paths;
    }

    private static void routed(List<Path> paths) {
        for (int id : List.of(103, 104)) {
            both(paths, "internet", "192.0.2.77", "guest" + id, "192.0.2." + id);
            both(paths, "internet", "2001:db8:f::77", "guest" + id, "2001:db8:6::" + id);
            add(paths, "guest" + id, "192.0.2." + id, "198.51.100.10");
        }
        for (int id : List.of(105, 106)) {
            add(paths, "guest" + id, "10.10.10." + id, "192.0.2.77");
            add(paths, "guest" + id, "10.10.10." + id, "10.10.10.1");
            paths.add(new Path("internet", "192.0.2.77", "tcp", "198.51.100.10", 2000 + id));
        }
        both(paths, "guest105", "10.10.10.105", "guest106", "10.10.10.106");
    }

    private static void both(List<Path> paths, String host, String address, String other, String otherAddress) {
        add(paths, host, address, otherAddress);
        add(paths, other, otherAddress, address);
    }

    private static void add(List<Path> paths, String host, String source, String to) {
        paths.add(new Path(host, source, "tcp", to, 9000));
        paths.add(new Path(host, source, "udp", to, 9001));
        paths.add(new Path(host, source, "ping", to, 0));
    }
}
