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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the services that unapproved addresses reach, or may reach. */
final class ExposedPorts {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_PROGRAM_LENGTH = 20;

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
    private record Service(Transport transport, int port, String owner, boolean direct, boolean loopback) {
        static Service of(ListeningSocket socket) {
            return new Service(
                    socket.transport(),
                    socket.port(),
                    Clean.line(socket.program(), FINGERPRINT_PROGRAM_LENGTH),
                    /* direct= */ true,
                    socket.isLocal());
        }

        static Service ofMember(Endpoint member) {
            return new Service(
                    Transport.TCP,
                    member.port(),
                    "member " + member.host(),
                    /* direct= */ false,
                    /* loopback= */ false);
        }
    }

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
                Service service = Service.of(socket);
                for (boolean ipv6 : List.of(false, true)) {
                    examine(service, ipv6, rules -> rules.callersByPort(socket, ipv6));
                }
            }
        }
        for (Endpoint member : members.services()) {
            if (!publicPorts.contains(member.port())) {
                examine(
                        Service.ofMember(member),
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
        boolean ipv6 = sources.isIpv6();
        List<Cidr> own = filter.links().stream()
                .flatMap(link -> filter.addresses(link, ipv6).stream())
                .map(Cidr::of)
                .toList();
        return sources.minus(AddressSet.of(ipv6, own));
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

    /**
     * One route to a service.
     *
     * @param through the port that a NAT rule redirects to the service; empty if it is reached directly
     * @param accepted the sources that are no finding on this route
     */
    private record Route(Service service, Optional<Integer> through, AddressSet accepted) {
        boolean isDirect() {
            return through.isEmpty();
        }

        /** Returns the unapproved sources that certainly get through. */
        OpenPort certainlyOpen(Reachability access) {
            AddressSet sources = access.allowed().minus(accepted);
            return openTo(
                    sources, isDirect() ? access.rule(sources) : sources.first().flatMap(access::translation));
        }

        OpenPort openTo(AddressSet sources, Optional<String> rule) {
            return new OpenPort(
                    service.transport(),
                    service.port(),
                    service.owner(),
                    through,
                    sources,
                    isLargeShare(sources),
                    rule);
        }
    }

    private void examine(
            Service service, boolean ipv6, Function<PacketFilter, SortedMap<Integer, Reachability>> query) {
        SortedMap<Integer, Reachability> accessByPort = query.apply(filter);
        AddressSet listed = approvedSources(service, ipv6);
        // The guests may use the node's resolver without an entry in the policy.
        AddressSet intended = service.port() == DNS ? listed.or(internalNetworks(ipv6)) : listed;
        // The hosts of the node's public subnet are a finding only if most of them have access.
        AddressSet publicSubnets = AddressSet.of(ipv6, neighbors);
        AddressSet unchosen = publicSubnets.minus(intended).minus(AddressSet.of(ipv6, management));
        AddressSet trusted = intended.or(publicSubnets);
        // A redirect is no further finding for a source that also reaches the service's own port.
        Reachability direct = service.direct() ? accessByPort.get(service.port()) : null;
        AddressSet trustedOrDirect = direct == null ? trusted : trusted.or(direct.allowed());

        accessByPort.forEach((port, access) -> {
            admitted.add(access.allowed());
            internalDns |= access.allowed().overlaps(intended.minus(listed));
            Route route = service.direct() && port == service.port()
                    ? new Route(service, Optional.empty(), trusted)
                    : new Route(service, Optional.of(port), trustedOrDirect);
            addEvidence(route, access.allowed());
            classify(
                    route, access, unchosen, () -> query.apply(outsideLargeSets).getOrDefault(port, access));
        });
    }

    /** Whether the policy lists all clients of a service. Otherwise only a large part of the internet is a finding. */
    private boolean isStrict(Service service) {
        return hasAdminNetworks || isPrivate(policy, service.transport().word(), service.port());
    }

    private AddressSet approvedSources(Service service, boolean ipv6) {
        List<Cidr> sources = new ArrayList<>(approved);
        boolean isManagementPort = service.transport() == Transport.TCP
                && (ReachModel.isManagementPort(service.port(), /* nftables= */ false)
                        || sshPorts.contains(service.port()));
        if (isManagementPort && isStrict(service) && !hasAdminNetworks) {
            sources.addAll(management);
        }
        openings.stream()
                .filter(opening -> opening.isFor(service.transport().word(), service.port()))
                .forEach(opening -> sources.add(opening.source()));
        return AddressSet.of(ipv6, sources);
    }

    private void addEvidence(Route route, AddressSet allowed) {
        Service service = route.service();
        if ((route.isDirect() && !service.loopback()) || !allowed.isEmpty()) {
            String through =
                    route.through().map(port -> " through port " + port).orElse("");
            String family = allowed.isIpv6() ? "IPv6" : "IPv4";
            evidence.add("%s %d%s over %s: %s"
                    .formatted(service.transport().word(), service.port(), through, family, describe(allowed)));
        }
    }

    /**
     * Adds a route to the open or the uncertain ports, unless only accepted sources can use it.
     *
     * @param unchosen the hosts in the node's public subnet that neither the policy nor the firewall lists
     * @param withoutLargeSets the result for the sources that are in none of the large IP sets
     */
    private void classify(
            Route route, Reachability access, AddressSet unchosen, Supplier<Reachability> withoutLargeSets) {
        OpenPort certain = route.certainlyOpen(access);
        AddressSet fromNeighbors = withoutOwn(access.allowed().and(unchosen), filter);
        if (isFinding(route.service(), certain.untrusted())) {
            open.add(certain);
        } else if (isFinding(route.service(), access.possible().minus(route.accepted()))) {
            classifyUncertain(route, access, withoutLargeSets);
        } else if (route.isDirect() && isMostOfASubnet(fromNeighbors)) {
            open.add(route.openTo(fromNeighbors, access.rule(fromNeighbors)));
        }
    }

    /** The members of large IP sets are not known, but their number limits their effect. */
    private void classifyUncertain(Route route, Reachability access, Supplier<Reachability> withoutLargeSets) {
        AddressSet accepted = route.accepted();
        boolean ipv6 = accepted.isIpv6();
        // The IPv6 internet is an eighth of all IPv6 addresses.
        double shareInSets = filter.largeSetShare(ipv6) * (ipv6 ? 8 : 1);
        Reachability outsideSets = shareInSets == 0 ? access : withoutLargeSets.get();
        double leastShare = share(outsideSets.allowed().minus(accepted)) - shareInSets;
        double greatestShare = share(outsideSets.possible().minus(accepted)) + shareInSets;
        if (leastShare > largeShare(ipv6)) {
            open.add(route.certainlyOpen(outsideSets));
        } else if (isStrict(route.service()) || greatestShare > largeShare(ipv6)) {
            Optional<String> cause = access.cause(access.uncertain().minus(accepted));
            uncertain.add(route.openTo(access.possible().minus(accepted), cause));
        }
    }

    /** A rule for single hosts of a subnet is the administrator's choice. */
    private boolean isMostOfASubnet(AddressSet sources) {
        return !sources.isIpv6() && neighbors.stream().anyMatch(subnet -> sources.share(subnet) > 0.5);
    }

    /** The networks of guests, which use the node as their resolver: private or on a bridge of Proxmox VE, and not on the uplink. */
    private AddressSet internalNetworks(boolean ipv6) {
        List<Cidr> networks = filter.links().stream()
                .filter(link -> !filter.isUplink(link))
                .flatMap(this::guestNetworks)
                .filter(network -> !isLargeShare(AddressSet.of(network)))
                .toList();
        return AddressSet.of(ipv6, networks);
    }

    private Stream<Cidr> guestNetworks(String link) {
        return filter.networks(link).stream()
                .filter(network -> network.isPrivate() || link.startsWith("vmbr") || servesDhcp(link));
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

    /** Whether it is a finding under the policy that these unapproved addresses reach a service. */
    private boolean isFinding(Service service, AddressSet untrusted) {
        return isStrict(service)
                ? !untrusted.isEmpty() && !withoutOwn(untrusted, filter).isEmpty()
                : isLargeShare(untrusted);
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
