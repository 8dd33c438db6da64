package holdfast.checks.network;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.Endpoint;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.MemberAccess;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.ProxyAccess;
import holdfast.model.netfilter.Reachability;
import holdfast.model.netfilter.Transport;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.remedy.ServiceLoads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Determines what the rules allow guests to reach, for each node interface on which their frames arrive. */
final class GuestAccess {

    /** How guests reach a service, the most serious first. */
    enum Path {
        /** No rule restricts the source address. */
        UNFILTERED,
        /** The service is another member's, and source NAT gives guests the address of this node. */
        NAT,
        /** A rule allows the network that the guests are attached to. */
        SHARED_NETWORK,
        /** Only the IPv6 link-local address is open. */
        LINK_LOCAL
    }

    /**
     * A service that guests can reach.
     *
     * @param detail the network or the NAT rule; otherwise empty
     */
    record Opening(Path path, String link, Service service, String detail) {
        FaultId id() {
            return FaultId.of("reachable", path, link, service.host(), service.port(), service.program(), detail);
        }
    }

    /** A service on this node or, if {@code host} is not empty, on that member. */
    record Service(String host, int port, String program) {
        String label() {
            if (!host.isEmpty()) {
                return "%s port %d".formatted(host, port);
            }
            return program.isEmpty()
                    ? Integer.toString(port)
                    : "%d (%s)".formatted(port, Clean.line(program, TextSize.NAME));
        }
    }

    /** NFS, iSCSI, SMB, Ceph's monitors, Gluster. */
    private static final Set<Integer> STORAGE = Set.of(445, 2049, 3260, 3300, 6789, 24007);

    private static final Set<String> PROGRAMS = Set.of("corosync", "glusterd", "pveproxy", "smbd", "sshd");

    /** A share of the internet that is larger than all networks of any single company. */
    private static final double LARGE_SHARE = 1 / 128.0;

    private static final Cidr INTERNET = Cidr.parse("0.0.0.0/0").orElseThrow();
    private static final Cidr INTERNET_IPV6 = Cidr.parse("2000::/3").orElseThrow();

    private final MemberAccess members;
    private final PacketFilter filter;
    private final Policy policy;
    private final List<Integer> publicPorts;
    private final List<Opening> openings = new ArrayList<>();
    private final List<String> uncertainties = new ArrayList<>();
    private ServiceLoads advised = ServiceLoads.NONE;
    private final SortedSet<String> assumableSources = new TreeSet<>();

    GuestAccess(MemberAccess members, Policy policy, Set<String> links) {
        this.members = members;
        this.filter = members.filter();
        this.policy = policy;
        this.publicPorts = policy.get(PolicyKeys.FIREWALL_PUBLIC_PORTS);
        links.forEach(this::examine);
    }

    List<Opening> openings() {
        return List.copyOf(openings);
    }

    List<String> uncertainties() {
        return List.copyOf(uncertainties);
    }

    /** Returns the addresses that a rule may allow and that a guest could assume. Without any opening, they are not the guests' own network. */
    List<String> assumableSources() {
        return List.copyOf(assumableSources);
    }

    private void examine(String link) {
        List<ListeningSocket> sockets = filter.allSockets().stream()
                .filter(socket -> isSensitive(socket) && !publicPorts.contains(socket.port()))
                .sorted(Comparator.comparingInt(ListeningSocket::port))
                .toList();
        for (ListeningSocket socket : sockets) {
            for (boolean ipv6 : List.of(false, true)) {
                filter.callers(socket, ipv6, link).ifPresent(sources -> examineOwnService(link, socket, sources));
            }
        }
        for (Endpoint member : members.services()) {
            if (!publicPorts.contains(member.port())) {
                examineMembersService(link, member);
            }
        }
    }

    /** Guests can reach another member's service if this node forwards their packets with its own address. */
    private void examineMembersService(String link, Endpoint member) {
        Reachability sources = members.routed(member, link);
        Service service = new Service(member.host(), member.port(), "");
        Optional<String> natRule = sources.allowed()
                .first()
                .map(guest -> sources.translation(guest).orElse(""));
        natRule.ifPresent(rule -> openings.add(new Opening(Path.NAT, link, service, rule)));
        if (!sources.uncertain().isEmpty()) {
            addUncertainty(link, service, sources);
        }
    }

    /** Compares the source addresses that the rules allow on this interface with those that the policy approves. */
    private void examineOwnService(String link, ListeningSocket socket, Reachability sources) {
        Service service = service(socket);
        boolean ipv6 = sources.allowed().isIpv6();
        AddressSet approved = AddressSet.of(ipv6, approvedSources(socket));
        opening(link, service, sources.allowed().minus(approved)).ifPresent(openings::add);

        AddressSet allowedOrUncertain = sources.possible();
        boolean mayBeOpen =
                opening(link, service, allowedOrUncertain.minus(approved)).isPresent();
        if (mayBeOpen) {
            addUncertainty(link, service, sources);
        }
        AddressSet usableByGuests = allowedOrUncertain.and(filter.routedThrough(link, ipv6));
        usableByGuests
                .networks(GuestSeparation.MAX_LISTED)
                .forEach(network -> assumableSources.add(network.shortest()));
    }

    private List<Cidr> approvedSources(ListeningSocket socket) {
        return Stream.concat(
                        policy.get(PolicyKeys.FIREWALL_PRIVATE_SERVICES).stream()
                                .filter(service ->
                                        service.isFor(socket.transport().word(), socket.port()))
                                .flatMap(service -> service.from().stream()),
                        policy.loginExceptions().sources().stream()
                                .filter(source ->
                                        socket.port() == 22 || socket.program().equals("sshd")))
                .toList();
    }

    /** A guest can assume any address that the node routes to this interface. */
    private Optional<Opening> opening(String link, Service service, AddressSet allowed) {
        boolean ipv6 = allowed.isIpv6();
        AddressSet usable = allowed.and(filter.routedThrough(link, ipv6));
        boolean hasRoutableSource = !(ipv6 ? usable.minus(AddressSet.LINK_LOCAL) : usable).isEmpty();
        boolean allowsAnyAddress = allowed.share(ipv6 ? INTERNET_IPV6 : INTERNET) > LARGE_SHARE;
        if (allowsAnyAddress && hasRoutableSource) {
            return Optional.of(new Opening(Path.UNFILTERED, link, service, ""));
        }
        Optional<Opening> linkLocal = Optional.empty();
        for (Cidr network : filter.networks(link)) {
            boolean allowsMostOfIt = network.isIpv6() == ipv6 && usable.share(network) >= 0.5;
            if (allowsMostOfIt && ipv6 && AddressSet.LINK_LOCAL.contains(network.address())) {
                linkLocal = Optional.of(new Opening(Path.LINK_LOCAL, link, service, ""));
            } else if (allowsMostOfIt) {
                return Optional.of(new Opening(Path.SHARED_NETWORK, link, service, network.shortest()));
            }
        }
        return linkLocal;
    }

    /** Returns the reload of pveproxy that the message of the first uncertainty recommends, if any. */
    ServiceLoads advised() {
        return advised;
    }

    private void addUncertainty(String link, Service service, Reachability sources) {
        Optional<String> rule = sources.cause(sources.uncertain());
        if (uncertainties.isEmpty()) {
            advised = ProxyAccess.advisedBy(rule);
        }
        String cause = rule.map(text -> Clean.line(text, TextSize.VALUE)).orElse("more rules than can be evaluated");
        uncertainties.add("%s on %s depends on %s".formatted(service.label(), Clean.line(link, TextSize.NAME), cause));
    }

    private static boolean isSensitive(ListeningSocket socket) {
        return socket.port() == 22
                || socket.port() == 8006
                || PROGRAMS.contains(socket.program())
                || socket.program().startsWith("ceph-")
                || (socket.transport() == Transport.TCP && STORAGE.contains(socket.port()));
    }

    private static Service service(ListeningSocket socket) {
        return new Service("", socket.port(), socket.program());
    }
}
