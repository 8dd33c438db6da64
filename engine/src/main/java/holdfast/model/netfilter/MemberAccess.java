package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Reading;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Determines which addresses reach SSH and the API of other cluster members through this node's source NAT. Those
 * connections arrive with this node's address, which the other members trust.
 *
 * @param members the addresses of all members, including this node
 */
public record MemberAccess(PacketFilter filter, List<InetAddress> members) {

    private static final List<Integer> PORTS = List.of(22, 8006);

    public MemberAccess {
        members = List.copyOf(members);
    }

    public static Reading<MemberAccess> of(PacketFilter filter, Membership membership) {
        return membership.members().map(_ -> new MemberAccess(filter, addresses(membership)));
    }

    private static List<InetAddress> addresses(Membership membership) {
        return membership.memberAddresses().values().stream()
                .flatMap(List::stream)
                .sorted()
                .flatMap(address -> Cidr.address(address).stream())
                .distinct()
                .toList();
    }

    /** The services of the other members; empty if this node has no source NAT. */
    public List<Endpoint> services() {
        return members.stream()
                .flatMap(member -> PORTS.stream().map(port -> new Endpoint(member, port)))
                .filter(service -> netfilter(service).hasSourceNat()
                        && !netfilter(service).routing().interfaces().isOwn(service.address()))
                .toList();
    }

    /** Returns the addresses behind an interface that reach the service with this node as their gateway. */
    public Reachability routed(Endpoint service, String link) {
        return netfilter(service)
                .evaluate(new ConnectionAttempt(service.address(), service.port(), link), goal(service))
                .of(filter.routedThrough(link, service.isIpv6())
                        .minus(AddressSet.LINK_LOCAL.inFamily(service.isIpv6())));
    }

    /** Returns the addresses that reach the service through a forwarded port of this node, by port. */
    public SortedMap<Integer, Reachability> forwarded(Endpoint service) {
        Netfilter netfilter = netfilter(service);
        List<Netfilter.Translation> translations = netfilter.translations().stream()
                .filter(nat -> nat.target()
                        .addresses()
                        .filter(to -> to.contains(service.address()))
                        .isPresent())
                .toList();
        Goal goal = goal(service);
        return filter.fromAllLinks(service.isIpv6(), link -> {
            List<InetAddress> own = netfilter.routing().interfaces().own(link, service.isIpv6());
            List<InetAddress> entries = translations.isEmpty()
                    ? List.of()
                    : PacketFilter.entries(own, translations).toList();
            return PacketFilter.evaluate(netfilter, link, entries, Optional.empty(), (_, _) -> goal);
        });
    }

    private Goal goal(Endpoint service) {
        return new Goal(
                service,
                packet -> packet.isForwarded() && packet.to().equals(service),
                packet -> packet.source()
                        .filter(source -> isTrusted(source, service))
                        .isPresent());
    }

    /** The members share their rules, so this node's rules stand in for theirs. */
    private boolean isTrusted(InetAddress source, Endpoint service) {
        return members.contains(source)
                || filter.sockets().stream()
                        .filter(socket -> socket.transport() == Transport.TCP && socket.port() == service.port())
                        .flatMap(socket -> filter.callers(socket, service.isIpv6()).stream())
                        .anyMatch(reachability -> reachability.possible().contains(source));
    }

    private Netfilter netfilter(Endpoint service) {
        return filter.netfilter(service.isIpv6(), Transport.TCP);
    }
}
