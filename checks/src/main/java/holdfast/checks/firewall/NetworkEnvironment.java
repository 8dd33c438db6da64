package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.model.netfilter.KernelRules;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.proxmox.ServiceState;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The network environment of a node: which clients must keep access when the firewall is enabled, and on which ports.
 *
 * @param client the source address of this run, as the node sees it; empty if the node is this machine
 * @param clientPort the node's port that this run connected to
 * @param listeners the sockets that other hosts can connect to
 * @param clusterNetworks the migration and replication networks in datacenter.cfg
 * @param storageNetworks the networks of Ceph's servers and clients
 * @param insecureMigration whether guests migrate outside the SSH tunnel
 * @param ownAddresses the addresses that the node's own name resolves to; Proxmox VE uses the first
 * @param routes the networks in the routing tables, in order, without default routes
 * @param names the addresses that the names in corosync.conf resolve to
 * @param unitFiles each unit's UnitFileState, such as {@code enabled} or {@code masked}; empty if the unit does not
 *     exist
 * @param guestServices the DHCP and DNS servers that the node provides to guests
 */
record NetworkEnvironment(
        Optional<Cidr> client,
        Optional<Integer> clientPort,
        List<Listener> listeners,
        List<Cidr> clusterNetworks,
        List<Cidr> storageNetworks,
        boolean insecureMigration,
        List<Cidr> ownAddresses,
        List<Cidr> routes,
        Map<String, Cidr> names,
        Map<String, String> unitFiles,
        List<RequiredPath> guestServices) {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_PROGRAM_LENGTH = 20;

    /**
     * A socket that listens on an address which other hosts can reach.
     *
     * @param protocol {@code tcp} or {@code udp}
     * @param program empty if the kernel itself listens
     */
    record Listener(String protocol, int port, String program) {
        boolean isTcp() {
            return protocol.equals("tcp");
        }

        boolean isUdp() {
            return protocol.equals("udp");
        }

        boolean belongsToKernel() {
            return program.isEmpty();
        }

        boolean belongsToCeph() {
            return program.startsWith("ceph-");
        }

        /** With the well-known name of its port, if there is one. */
        String describe() {
            String name = (isTcp() ? TCP : UDP).getOrDefault(port, Clean.line(program, SAVED_PLAN_PROGRAM_LENGTH));
            return new Listener(protocol, port, name).toString();
        }

        /** Any program can use a well-known port. The kernel cuts a program's name off at 15 characters. */
        String describeByProgram() {
            return program.matches("|systemd|.{15,}")
                    ? describe()
                    : new Listener(protocol, port, Clean.line(program, SAVED_PLAN_PROGRAM_LENGTH)).toString();
        }

        /** Whether every node has it. */
        boolean isStandard() {
            return port == 111
                    || program.matches("sshd.*|pveproxy.*|spiceproxy.*|corosync|rpcbind|dhclient")
                    || (isTcp() && port == 22);
        }

        boolean isWellKnown() {
            return (isTcp() ? TCP : UDP).containsKey(port);
        }

        @Override
        public String toString() {
            String service = port == 0 ? "IP protocol " + protocol : protocol + " " + port;
            return program.isEmpty() ? service : service + " (" + program + ")";
        }
    }

    /** Well-known names of UDP ports. */
    private static final Map<Integer, String> UDP = Map.ofEntries(
            Map.entry(53, "DNS"),
            Map.entry(67, "DHCP"),
            Map.entry(69, "TFTP"),
            Map.entry(123, "NTP"),
            Map.entry(161, "SNMP"),
            Map.entry(500, "IPsec"),
            Map.entry(514, "syslog"),
            Map.entry(1194, "OpenVPN"),
            Map.entry(4789, "VXLAN"),
            Map.entry(51820, "WireGuard"));

    /** Well-known names of TCP ports. Other ports are described by their program's name. */
    private static final Map<Integer, String> TCP = Map.ofEntries(
            Map.entry(111, "portmapper"),
            Map.entry(179, "BGP"),
            Map.entry(2049, "NFS"),
            Map.entry(3260, "iSCSI"),
            Map.entry(3300, "Ceph"),
            Map.entry(5403, "QDevice"),
            Map.entry(6789, "Ceph"),
            Map.entry(8007, "Proxmox Backup Server"),
            Map.entry(9100, "node exporter"));

    private static final Pattern INSECURE = Pattern.compile("(?m)^migration:(.*type=|\\s*)insecure\\b");
    private static final Pattern NETWORK = Pattern.compile("[:,\\s]network=(?<network>[0-9a-fA-F.:/]+)");

    NetworkEnvironment {
        listeners = List.copyOf(listeners);
        clusterNetworks = List.copyOf(clusterNetworks);
        ownAddresses = List.copyOf(ownAddresses);
        storageNetworks = List.copyOf(storageNetworks);
        routes = List.copyOf(routes);
        names = Map.copyOf(names);
        unitFiles = Map.copyOf(unitFiles);
    }

    static Reading<NetworkEnvironment> parse(Sections sections, KernelRules rules, Map<String, ServiceState> services) {
        Reading<String> connection = sections.text("connection");
        Reading<List<ListeningSocket>> sockets = connection.then(_ -> rules.sockets());
        Reading<String> ipv4Routes = rules.sections().text("routes");
        Reading<Optional<String>> ipv6Routes = rules.sections().file("routes6");
        Reading<String> datacenter = sections.text("networks");
        for (Reading<?> required : List.of(sockets, ipv4Routes, ipv6Routes, datacenter)) {
            if (required instanceof Reading.Unknown(var why)) {
                return new Reading.Unknown<>(why);
            }
        }
        return Reading.known(new NetworkEnvironment(
                clientAddress(connection.orThrow()),
                serverPort(connection.orThrow()),
                listeners(sockets.orThrow()),
                networks(datacenter.orThrow()),
                storageNetworks(sections),
                INSECURE.matcher(datacenter.orThrow()).find(),
                ownAddresses(sections),
                routes(ipv4Routes.orThrow(), ipv6Routes.orThrow().orElse("")),
                names(sections),
                unitFiles(services),
                guestServices(sockets.orThrow(), rules)));
    }

    /** SSH_CONNECTION has the client's address and port, and then the server's. */
    private static Optional<Cidr> clientAddress(String connection) {
        return word(connection, 0).flatMap(NetworkEnvironment::address);
    }

    private static Optional<Integer> serverPort(String connection) {
        return word(connection, 3).filter(port -> port.matches("\\d{1,5}")).map(Integer::parseInt);
    }

    private static List<Cidr> storageNetworks(Sections sections) {
        String text = sections.section("storage").map(Sections.Section::text).orElse("");
        return Stream.of(text.split("[,\\s]+"))
                .flatMap(network -> Cidr.enclosing(network).stream())
                .distinct()
                .toList();
    }

    private static List<Cidr> ownAddresses(Sections sections) {
        return sections.section("self").stream()
                .flatMap(section -> section.text().lines())
                .flatMap(line -> word(line, 0).stream())
                .flatMap(address -> address(address).stream())
                .distinct()
                .toList();
    }

    private static List<RequiredPath> guestServices(List<ListeningSocket> sockets, KernelRules rules) {
        boolean hasDnsOrDhcp =
                sockets.stream().anyMatch(socket -> !socket.isLocal() && (socket.port() == 53 || socket.port() == 67));
        if (!hasDnsOrDhcp) {
            return List.of();
        }
        return rules.packetFilter().stream()
                .flatMap(filter -> RequiredPath.all(filter).stream())
                .filter(RequiredPath::forGuests)
                .toList();
    }

    /** Whether the node provides a service to guests on this port. */
    boolean servesGuests(int port) {
        return guestServices.stream().anyMatch(path -> path.connection().port() == port);
    }

    NetworkEnvironment withoutClient() {
        return new NetworkEnvironment(
                Optional.empty(),
                clientPort,
                listeners,
                clusterNetworks,
                storageNetworks,
                insecureMigration,
                ownAddresses,
                routes,
                names,
                unitFiles,
                guestServices);
    }

    /** Returns the address that the node's own name resolves to. */
    Optional<Cidr> self() {
        return ownAddresses.stream().findFirst();
    }

    /** Parses an address, or looks up a host name of corosync.conf. */
    Optional<Cidr> resolve(String host) {
        return Cidr.enclosing(host).or(() -> Optional.ofNullable(names.get(host)));
    }

    private static Optional<String> word(String text, int index) {
        String[] words = text.strip().split("\\s+");
        return words.length > index && !words[index].isEmpty() ? Optional.of(words[index]) : Optional.empty();
    }

    /** Drops the zone, which names a local interface and has no meaning in a rule. */
    private static Optional<Cidr> address(String text) {
        return Cidr.enclosing(text.replaceFirst("%.*", "")).filter(address -> !address.isLoopback());
    }

    private static List<Listener> listeners(List<ListeningSocket> sockets) {
        return sockets.stream()
                .filter(socket -> !socket.isLocal())
                .map(socket -> new Listener(socket.transport().word(), socket.port(), socket.program()))
                .distinct()
                .toList();
    }

    private static List<Cidr> networks(String text) {
        return NETWORK.matcher(text)
                .results()
                .flatMap(match -> Cidr.enclosing(match.group("network")).stream())
                .distinct()
                .toList();
    }

    /** The first columns of /proc/net/route. */
    private record Ipv4Route(
            String link,
            @FieldSyntax("[0-9A-Fa-f]{8}") String destination,
            String gateway,
            String flags,
            String references,
            String use,
            String metric,
            @FieldSyntax("[0-9A-Fa-f]{8}") String mask) {}

    /** The first columns of /proc/net/ipv6_route. */
    private record Ipv6Route(
            @FieldSyntax("[0-9A-Fa-f]{32}") String destination,
            @FieldSyntax("[0-9A-Fa-f]{2}") String prefix) {}

    private record NameRow(String name, String address) {}

    /** Returns the lines that start with these columns. */
    private static <T extends Record> List<T> table(String text, Class<T> type) {
        return text.lines()
                .flatMap(line ->
                        RowFormat.parseLeading(type, List.of(line.strip().split("\\s+"))).stream())
                .toList();
    }

    /** /proc/net/route uses host byte order, and /proc/net/ipv6_route uses network byte order (PVE::ProcFSTools). */
    private static List<Cidr> routes(String ipv4, String ipv6) {
        List<Cidr> routes = new ArrayList<>();
        for (Ipv4Route route : table(ipv4, Ipv4Route.class)) {
            int mask = Integer.reverseBytes(Integer.parseUnsignedInt(route.mask(), 16));
            int prefix = Integer.bitCount(mask);
            // Proxmox VE accepts masks from /8 to /32 for a local network.
            if (prefix >= 8 && Integer.numberOfTrailingZeros(mask) == 32 - prefix) {
                int network = Integer.reverseBytes(Integer.parseUnsignedInt(route.destination(), 16));
                Cidr.enclosing(dottedDecimal(network) + "/" + prefix).ifPresent(routes::add);
            }
        }
        for (Ipv6Route route : table(ipv6, Ipv6Route.class)) {
            int prefix = Integer.parseInt(route.prefix(), 16);
            if (prefix > 0) {
                Cidr.enclosing(route.destination().replaceAll("(.{4})(?!$)", "$1:") + "/" + prefix)
                        .ifPresent(routes::add);
            }
        }
        return routes;
    }

    private static String dottedDecimal(int address) {
        return "%d.%d.%d.%d".formatted(address >>> 24, address >>> 16 & 255, address >>> 8 & 255, address & 255);
    }

    private static Map<String, Cidr> names(Sections sections) {
        Map<String, Cidr> names = new HashMap<>();
        String text = sections.section("names").map(Sections.Section::text).orElse("");
        for (NameRow row : RowFormat.words(NameRow.class).recognized(text)) {
            address(row.address()).ifPresent(address -> names.put(row.name(), address));
        }
        return names;
    }

    private static Map<String, String> unitFiles(Map<String, ServiceState> services) {
        Map<String, String> states = new HashMap<>();
        services.forEach((id, service) -> states.put(id.replaceFirst("\\.service$", ""), service.unitFile()));
        return states;
    }

    /** Returns the ports that an SSH server listens on, including the one that this run uses. */
    List<Integer> sshPorts() {
        TreeSet<Integer> ports = new TreeSet<>();
        clientPort.ifPresent(ports::add);
        listeners.stream()
                .filter(Listener::isTcp)
                .filter(listener ->
                        listener.program().equals("sshd") || listener.program().equals("dropbear"))
                .forEach(listener -> ports.add(listener.port()));
        return List.copyOf(ports);
    }

    /**
     * Returns the network that pve-firewall treats as local: the first route that covers the node's address
     * (Firewall.pm: local_network).
     */
    Optional<Cidr> localNetwork(Cidr node) {
        return routes.stream().filter(route -> route.covers(node)).findFirst();
    }

    /** Adds a warning if this run's connection starts on the node itself, and so passes no firewall rule. */
    Remedy.Steps notingTunnel(Remedy.Steps steps) {
        return clientPort.isPresent() && client.map(ownAddresses::contains).orElse(true)
                ? steps.noting(
                        "holdfast's connection starts on the node itself, so its new login does not test the firewall")
                : steps;
    }
}
