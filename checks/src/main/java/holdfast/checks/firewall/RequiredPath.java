package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.ConnectionAttempt;
import holdfast.model.netfilter.IncomingPaths;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.Loss;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.PacketKind;
import holdfast.model.netfilter.PacketKind.Delivery;
import holdfast.model.netfilter.Transport;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Traffic to the node without which it loses its addresses, or its guests lose their network.
 *
 * @param rule the rule that keeps it
 * @param forGuests whether the node provides it to guests, so that the operator may close it on purpose
 */
record RequiredPath(
        String service,
        PacketKind packets,
        ConnectionAttempt connection,
        Cidr sources,
        String rule,
        boolean forGuests) {

    private static final int DNS = 53;
    private static final int DHCP_SERVER = 67;
    private static final int DHCP_CLIENT = 68;
    private static final int DHCPV6_CLIENT = 546;
    private static final int DHCPV6_SERVER = 547;

    /**
     * The rules for the node's own leases, by the client's port. Connection tracking does not match the reply to a
     * broadcast or multicast request. A DHCPv6 reply goes to the link-local address, whatever its source.
     */
    static final Map<Integer, String> LEASES = Map.of(
            DHCP_CLIENT, "IN ACCEPT -p udp -sport 67 -dport 68",
            DHCPV6_CLIENT, "IN ACCEPT -dest fe80::/10 -p udp -dport 546");

    private static final Cidr NEIGHBORS = network("fe80::/64");

    static boolean isLeaseRule(String rule) {
        return LEASES.values().stream().anyMatch(rule::startsWith);
    }

    static List<RequiredPath> all(PacketFilter filter) {
        List<RequiredPath> paths = new ArrayList<>();
        for (String link : filter.links()) {
            if (hasRoutableAddress(filter, link, /* ipv6= */ true)) {
                paths.add(neighborDiscovery(PacketKind.NEIGHBOR_SOLICITATION, link));
                paths.add(neighborDiscovery(PacketKind.ROUTER_ADVERTISEMENT, link));
            }
        }
        for (ListeningSocket socket : filter.sockets()) {
            if (socket.transport() == Transport.UDP) {
                filter.links().stream()
                        .flatMap(link -> toSocket(filter, socket, link))
                        .forEach(paths::add);
            }
        }
        return paths;
    }

    private static Stream<RequiredPath> toSocket(PacketFilter filter, ListeningSocket socket, String link) {
        boolean isBoundToOtherLink =
                socket.link().isPresent() && !socket.link().get().equals(link);
        if (isBoundToOtherLink) {
            return Stream.empty();
        }
        return switch (socket.port()) {
            case DHCP_CLIENT, DHCPV6_CLIENT -> lease(filter, socket.port(), link);
            case DHCP_SERVER -> serves(filter, socket, link) ? Stream.of(dhcp(link)) : Stream.empty();
            case DHCPV6_SERVER -> serves(filter, socket, link) ? Stream.of(dhcpv6(link)) : Stream.empty();
            case DNS -> filter.isUplink(link) ? Stream.empty() : resolver(filter, socket, link).stream();
            default -> Stream.empty();
        };
    }

    private static RequiredPath neighborDiscovery(PacketKind packets, String link) {
        return new RequiredPath(
                "IPv6 neighbor discovery",
                packets,
                to("ff02::1", /* port= */ 0, link),
                NEIGHBORS,
                "IN NeighborDiscovery(ACCEPT)",
                /* forGuests= */ false);
    }

    private static Stream<RequiredPath> lease(PacketFilter filter, int port, String link) {
        boolean ipv6 = port == DHCPV6_CLIENT;
        String service = ipv6 ? "the node's DHCPv6 lease" : "the node's DHCP lease";
        Cidr servers = ipv6 ? NEIGHBORS : network("0.0.0.0/0");
        String rule = LEASES.getOrDefault(port, "");
        // A DHCPv6 reply goes to the link-local address, and a DHCP reply to the leased one.
        return filter.addresses(link, ipv6).stream()
                .filter(own -> Cidr.of(own).isLinkLocal() == ipv6)
                .limit(1)
                .map(own -> new ConnectionAttempt(own, port, link))
                .map(reply -> new RequiredPath(service, PacketKind.UDP, reply, servers, rule, /* forGuests= */ false));
    }

    /** A client without a lease has no address. */
    private static RequiredPath dhcp(String link) {
        return new RequiredPath(
                "DHCP",
                PacketKind.UDP.to(Delivery.BROADCAST),
                to("255.255.255.255", DHCP_SERVER, link),
                network("0.0.0.0"),
                "IN DHCPfwd(ACCEPT)" + interfaceOption(link),
                /* forGuests= */ true);
    }

    private static RequiredPath dhcpv6(String link) {
        return new RequiredPath(
                "DHCPv6",
                PacketKind.UDP.to(Delivery.MULTICAST),
                to("ff02::1:2", DHCPV6_SERVER, link),
                NEIGHBORS,
                "IN DHCPv6(ACCEPT)" + interfaceOption(link),
                /* forGuests= */ true);
    }

    private static RequiredPath dns(ConnectionAttempt query, Cidr clients) {
        return new RequiredPath(
                "DNS",
                PacketKind.UDP,
                query,
                clients,
                "IN DNS(ACCEPT) -source " + clients.shortest(),
                /* forGuests= */ true);
    }

    private static boolean hasRoutableAddress(PacketFilter filter, String link, boolean ipv6) {
        return filter.addresses(link, ipv6).stream()
                .anyMatch(own -> !Cidr.of(own).isLinkLocal());
    }

    /** Proxmox VE rejects a rule with an interface such as br-lan (JSONSchema.pm: pve_verify_iface). */
    private static String interfaceOption(String link) {
        return link.matches("(?i)[a-z]\\w{1,20}([:.]\\d+)?") ? " -i " + link : "";
    }

    /** A DNS server is meant for an internal network if it is bound to it, or if the node also serves DHCP there. */
    private static List<RequiredPath> resolver(PacketFilter filter, ListeningSocket socket, String link) {
        List<RequiredPath> paths = new ArrayList<>();
        for (Cidr network : filter.networks(link)) {
            if (NEIGHBORS.covers(network) || !socket.acceptsFamily(network.isIpv6())) {
                continue;
            }
            Optional<InetAddress> server = filter.addresses(link, network.isIpv6()).stream()
                    .filter(network::contains)
                    .filter(own -> resolvesAt(filter, socket, link, Cidr.of(own)))
                    .findFirst();
            server.ifPresent(own -> paths.add(dns(new ConnectionAttempt(own, DNS, link), network)));
        }
        return paths;
    }

    private static boolean resolvesAt(PacketFilter filter, ListeningSocket socket, String link, Cidr own) {
        if (socket.address().isPresent()) {
            return own.equals(Cidr.of(socket.address().get()));
        }
        return filter.sockets().stream().anyMatch(other -> other.port() == DHCP_SERVER && serves(filter, other, link));
    }

    /**
     * Whether a DHCP server is meant for an interface. A server for several interfaces is bound to none. The addresses of
     * its program's other sockets then show them, and otherwise it is assumed to serve the internal ones.
     */
    private static boolean serves(PacketFilter filter, ListeningSocket server, String link) {
        if (server.link().isPresent()) {
            return server.link().get().equals(link);
        }
        boolean ipv6 = server.port() == DHCPV6_SERVER;
        Set<InetAddress> programAddresses = filter.sockets().stream()
                .filter(socket -> socket.program().equals(server.program()))
                .flatMap(socket -> socket.address().stream())
                .collect(Collectors.toSet());
        List<String> withAddress = filter.links().stream()
                .filter(one -> hasRoutableAddress(filter, one, ipv6))
                .toList();
        List<String> usedByProgram =
                matchingOrAll(withAddress, one -> !Collections.disjoint(filter.addresses(one, ipv6), programAddresses));
        return matchingOrAll(usedByProgram, one -> !filter.isUplink(one)).contains(link);
    }

    /** Returns the preferred interfaces, or all if none is preferred. */
    private static List<String> matchingOrAll(List<String> links, Predicate<String> isPreferred) {
        List<String> preferred = links.stream().filter(isPreferred).toList();
        return preferred.isEmpty() ? links : preferred;
    }

    /** Adds an obstacle or a loss if the new rules block this traffic from all of its sources. */
    void verify(IncomingPaths paths, String node, TrafficFindings findings) {
        Loss loss = paths.compare(packets, connection, AddressSet.of(sources));
        findings.obstacles().withdraw("udp", connection.port());
        boolean isCutOff = loss.kept().isEmpty() && !loss.lost().isEmpty();
        if (!isCutOff) {
            return;
        }
        String link = connection.arrival();
        if (!forGuests) {
            String why = "the firewall would block %s on %s".formatted(service, node);
            proposeRule(findings.obstacles().add(Harm.LOCKOUT, why), node);
        } else if (loss.isDeliberate()) {
            findings.addLoss("%s of %s for the hosts on %s".formatted(service, node, link));
        } else {
            String why = "guests on %s of %s would lose %s".formatted(link, node, service);
            proposeRule(findings.obstacles().add(Harm.GUESTS, why).orDropping(rule), node);
        }
    }

    /** A rule without a source is a step of its own, so that it is not pasted unread. */
    void proposeRule(FirewallObstacles.Reason reason, String node) {
        if (rule.contains(" -source ")) {
            reason.allowing(rule);
        } else {
            reason.advising("on %s, allow %s, whose packets have no fixed source: %s"
                    .formatted(node, service, FirewallObstacles.command(FirewallObstacles.LOCAL_NODE, rule)));
        }
    }

    private static ConnectionAttempt to(String address, int port, String link) {
        return new ConnectionAttempt(network(address).address(), port, link);
    }

    private static Cidr network(String text) {
        return Cidr.parse(text).orElseThrow();
    }
}
