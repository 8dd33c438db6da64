package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.Endpoint;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.MemberAccess;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.Reachability;
import holdfast.model.netfilter.Transport;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the services that unapproved addresses reach, or may reach. */
final class ExposedPorts {

    /** UDP services that respond without authentication. */
    private static final Set<Integer> UNPROTECTED = Set.of(53, 69, 111, 161, 514, 4789);

    private static final int DNS = 53;

    /** A share of the internet that is larger than all networks of any single company. */
    private static final double LARGE_SHARE = 1 / 128.0;

    private static final double LARGE_SHARE_IPV6 = 1 / 8192.0;

    private static final Cidr INTERNET = Cidr.parse("0.0.0.0/0").orElseThrow();
    private static final Cidr INTERNET_IPV6 = Cidr.parse("2000::/3").orElseThrow();

    /**
     * A service to examine.
     *
     * @param direct whether it runs on this node
     */
    private record Service(Transport transport, int port, String owner, boolean direct, boolean loopback) {}

    private final PacketFilter filter;
    private final PacketFilter outsideLargeSets;
    private final List<Cidr> approved;
    private final List<Cidr> neighbors;
    private final List<Opening> openings;
    private final Policy policy;
    private final List<Cidr> management;
    private final List<Integer> sshPorts;
    private final boolean hasAdminNetworks;
    private final Set<AddressSet> admitted = new HashSet<>();
    private boolean internalDns;
    private final List<OpenPort> open = new ArrayList<>();
    private final List<OpenPort> uncertain = new ArrayList<>();
    private final SortedSet<String> evidence = new TreeSet<>();

    /**
     * Examines the node's services.
     *
     * @param neighbors public subnets that are a finding even if the policy lists no admin networks
     * @param management the IP set 'management', which represents the administrators if the policy does not list them
     */
    ExposedPorts(
            MemberAccess members,
            List<Cidr> approved,
            List<Cidr> neighbors,
            List<Cidr> management,
            Policy policy,
            List<Integer> sshPorts) {
        this.neighbors = neighbors;
        this.policy = policy;
        this.management = management;
        this.sshPorts = sshPorts;
        this.openings = Opening.of(policy, sshPorts);
        this.filter = members.filter();
        this.outsideLargeSets = filter.outsideLargeSets();
        this.approved = approved;
        this.hasAdminNetworks = !policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).isEmpty();
        List<Integer> publicPorts = policy.get(PolicyKeys.FIREWALL_PUBLIC_PORTS);
        for (ListeningSocket socket : filter.allSockets()) {
            if (!publicPorts.contains(socket.port())
                    && examines(policy, socket.transport().word(), socket.port())) {
                Service service = new Service(
                        socket.transport(), socket.port(), Clean.line(socket.program(), 20), true, socket.isLocal());
                for (boolean ipv6 : List.of(false, true)) {
                    examine(service, ipv6, rules -> rules.callersByPort(socket, ipv6));
                }
            }
        }
        for (Endpoint member : members.services()) {
            if (!publicPorts.contains(member.port())) {
                examine(
                        new Service(Transport.TCP, member.port(), "member " + member.host(), false, false),
                        member.isIpv6(),
                        rules -> new MemberAccess(rules, members.members()).forwarded(member));
            }
        }
    }

    static boolean examines(Policy policy, String protocol, int port) {
        return protocol.equals("tcp")
                || (protocol.equals("udp") && (UNPROTECTED.contains(port) || isPrivate(policy, protocol, port)));
    }

    /** Whether the policy lists the sources of this port. */
    static boolean isPrivate(Policy policy, String protocol, int port) {
        return policy.get(PolicyKeys.FIREWALL_PRIVATE_SERVICES).stream()
                .anyMatch(service -> service.isFor(protocol, port));
    }

    /** The kernel drops a packet from outside that has one of the node's own addresses as its source. */
    static AddressSet withoutOwn(AddressSet sources, PacketFilter filter) {
        return sources.minus(AddressSet.of(
                sources.isIpv6(),
                filter.links().stream()
                        .flatMap(link -> filter.addresses(link, sources.isIpv6()).stream())
                        .map(Cidr::of)
                        .toList()));
    }

    /** Returns the open ports, in an order that does not depend on the order of the sockets. */
    List<OpenPort> open() {
        return sorted(open);
    }

    List<OpenPort> uncertain() {
        return sorted(uncertain);
    }

    List<String> evidence() {
        return List.copyOf(evidence);
    }

    private static List<OpenPort> sorted(List<OpenPort> ports) {
        return ports.stream()
                .sorted(Comparator.comparing((OpenPort port) -> !port.isPublic())
                        .thenComparing(OpenPort::transport)
                        .thenComparingInt(OpenPort::port)
                        .thenComparing(port -> port.untrusted().isIpv6())
                        .thenComparing(OpenPort::service))
                .toList();
    }

    private void examine(
            Service service, boolean ipv6, Function<PacketFilter, SortedMap<Integer, Reachability>> query) {
        SortedMap<Integer, Reachability> accessByPort = query.apply(filter);
        boolean isStrict =
                hasAdminNetworks || isPrivate(policy, service.transport().word(), service.port());
        boolean isForManagement = isStrict
                && !hasAdminNetworks
                && service.transport() == Transport.TCP
                && (ReachModel.managed(service.port(), false) || sshPorts.contains(service.port()));
        AddressSet named = AddressSet.of(ipv6, approved)
                .or(AddressSet.of(ipv6, isForManagement ? management : List.of()))
                .or(AddressSet.of(
                        ipv6,
                        openings.stream()
                                .filter(opening ->
                                        opening.isFor(service.transport().word(), service.port()))
                                .map(Opening::source)
                                .toList()));
        AddressSet intended = service.port() == DNS ? named.or(internalNetworks(ipv6)) : named;
        AddressSet unchosen = AddressSet.of(ipv6, neighbors).minus(intended).minus(AddressSet.of(ipv6, management));
        AddressSet trusted = intended.or(AddressSet.of(ipv6, neighbors));
        for (Reachability access : accessByPort.values()) {
            admitted.add(access.allowed());
            internalDns |= !access.allowed().and(intended).minus(named).isEmpty();
        }
        Optional<Reachability> direct =
                Optional.ofNullable(accessByPort.get(service.port())).filter(access -> service.direct());
        accessByPort.forEach((port, access) -> {
            Optional<Integer> through = Optional.of(port).filter(other -> other != service.port() || !service.direct());
            AddressSet covered = through.isEmpty()
                    ? trusted
                    : direct.map(Reachability::allowed).map(trusted::or).orElse(trusted);
            Function<Reachability, OpenPort> certain = known -> {
                AddressSet sources = known.allowed().minus(covered);
                return found(
                        service,
                        through,
                        sources,
                        through.isEmpty()
                                ? known.rule(sources)
                                : sources.first().flatMap(known::translation));
            };
            OpenPort sure = certain.apply(access);
            if ((through.isEmpty() && !service.loopback()) || !access.allowed().isEmpty()) {
                evidence.add("%s %d%s over %s: %s"
                        .formatted(
                                service.transport().word(),
                                service.port(),
                                through.map(other -> " through port " + other).orElse(""),
                                ipv6 ? "IPv6" : "IPv4",
                                describe(access.allowed())));
            }
            AddressSet possible = access.possible().minus(covered);
            AddressSet fromNeighbors = withoutOwn(access.allowed().and(unchosen), filter);
            if (counts(sure.untrusted(), 0, isStrict)) {
                open.add(sure);
            } else if (through.isEmpty() && isMostOfASubnet(fromNeighbors) && !counts(possible, 0, isStrict)) {
                open.add(found(service, through, fromNeighbors, access.rule(fromNeighbors)));
            } else if (counts(possible, 0, isStrict)) {
                // The members of large sets are not known, but their number limits their effect.
                double listed = filter.largeSetShare(ipv6) * (ipv6 ? 8 : 1);
                Reachability unlisted =
                        listed == 0 ? access : query.apply(outsideLargeSets).getOrDefault(port, access);
                if (share(unlisted.allowed().minus(covered)) - listed > largeShare(ipv6)) {
                    open.add(certain.apply(unlisted));
                } else if (isStrict || counts(unlisted.possible().minus(covered), listed, false)) {
                    uncertain.add(found(
                            service,
                            through,
                            possible,
                            access.cause(access.uncertain().minus(covered))));
                }
            }
        });
    }

    /** A rule for single hosts of a subnet is the administrator's choice. */
    private boolean isMostOfASubnet(AddressSet sources) {
        return !sources.isIpv6() && neighbors.stream().anyMatch(subnet -> sources.share(subnet) > 0.5);
    }

    /** The networks of guests, which use the node as their resolver: private or on a bridge of Proxmox VE, and not on the uplink. */
    private AddressSet internalNetworks(boolean ipv6) {
        return AddressSet.of(
                ipv6,
                filter.links().stream()
                        .filter(link -> !filter.isUplink(link))
                        .flatMap(link -> filter.networks(link).stream()
                                .filter(network -> network.isPrivate() || link.startsWith("vmbr") || servesDhcp(link)))
                        .filter(network -> !isLargeShare(AddressSet.of(network)))
                        .toList());
    }

    private boolean servesDhcp(String link) {
        return RequiredPath.all(filter).stream()
                .anyMatch(path -> path.forGuests()
                        && path.connection().port() != DNS
                        && path.connection().arrival().equals(link));
    }

    boolean servesInternalDns() {
        return internalDns;
    }

    /** Whether most hosts of a network reach a service. */
    boolean isReachedFrom(Cidr network) {
        return !network.equals(Cidr.of(network.address()))
                && admitted.stream()
                        .anyMatch(sources -> sources.isIpv6() == network.isIpv6() && sources.share(network) > 0.5);
    }

    private static OpenPort found(
            Service service, Optional<Integer> through, AddressSet sources, Optional<String> rule) {
        return new OpenPort(
                service.transport(), service.port(), service.owner(), through, sources, isLargeShare(sources), rule);
    }

    /**
     * Whether these addresses are a finding under the policy.
     *
     * @param more a share of the internet that is added to these addresses
     * @param isStrict whether the policy lists all clients of the port
     */
    private boolean counts(AddressSet untrusted, double more, boolean isStrict) {
        return isStrict
                ? !untrusted.isEmpty() && !withoutOwn(untrusted, filter).isEmpty()
                : share(untrusted) + more > largeShare(untrusted.isIpv6());
    }

    static boolean isLargeShare(AddressSet sources) {
        return share(sources) > largeShare(sources.isIpv6());
    }

    private static double share(AddressSet sources) {
        return sources.share(sources.isIpv6() ? INTERNET_IPV6 : INTERNET);
    }

    private static double largeShare(boolean ipv6) {
        return ipv6 ? LARGE_SHARE_IPV6 : LARGE_SHARE;
    }

    private static String describe(AddressSet sources) {
        if (sources.isEmpty()) {
            return "not reachable";
        }
        List<Cidr> networks = sources.networks(7);
        return (isLargeShare(sources) ? "most of the internet, such as " : "")
                + networks.stream().limit(6).map(Cidr::shortest).collect(Collectors.joining(", "))
                + (networks.size() > 6 ? ", …" : "");
    }
}
