package holdfast.poll;

import holdfast.node.Target;
import holdfast.text.Cidr;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which members of which clusters the nodes are that did not answer, as far as those tell who did.
 *
 * @param placed by the nodes' names in the inventory
 * @param disputed the same for nodes that could be a member, and another silent one could be it, too
 */
record SilentMembers(Map<String, Seat> placed, Map<String, Seat> disputed) {

    /**
     * The member that a silent node must be.
     *
     * @param cluster its position
     * @param member its name there
     * @param byAddress whether its address says so; its name is less sure
     */
    record Seat(int cluster, String member, boolean byAddress) {}

    SilentMembers {
        placed = Map.copyOf(placed);
        disputed = Map.copyOf(disputed);
    }

    /**
     * Each belongs to the only cluster that misses a member of its address, or else of its name.
     *
     * @param silent the nodes that did not answer
     * @param missing of each cluster the members that have not been heard, with the addresses that the others know them by
     */
    static SilentMembers of(List<Target> silent, List<Map<String, Collection<String>>> missing) {
        Map<Target, Seat> seats = new LinkedHashMap<>();
        silent.forEach(target -> seat(target, missing).ifPresent(seat -> seats.put(target, seat)));
        Map<String, Seat> placed = new LinkedHashMap<>();
        Map<String, Seat> disputed = new LinkedHashMap<>();
        seats.forEach((target, seat) -> (hasRivals(target, seat, seats) ? disputed : placed).put(target.name(), seat));
        return new SilentMembers(placed, disputed);
    }

    /** Whether a silent node is a member of the cluster at that position. */
    boolean isIn(int cluster, String node) {
        Seat seat = placed.get(node);
        return seat != null && seat.cluster() == cluster;
    }

    private static Optional<Seat> seat(Target target, List<Map<String, Collection<String>>> missing) {
        for (boolean byAddress : new boolean[] {true, false}) {
            List<Seat> fitting = new ArrayList<>();
            for (int i = 0; i < missing.size(); i++) {
                for (Map.Entry<String, Collection<String>> member :
                        missing.get(i).entrySet()) {
                    if (fits(target, member.getKey(), member.getValue(), byAddress)) {
                        fitting.add(new Seat(i, member.getKey(), byAddress));
                        break;
                    }
                }
            }
            if (fitting.size() == 1) {
                return Optional.of(fitting.get(0));
            }
        }
        return Optional.empty();
    }

    /**
     * Whether another machine claims its seat, too, with as good a reason: {@code pve3.one.example} and
     * {@code pve3.two.example} cannot both be pve3, nor two ports of one address, and nobody knows which one is.
     */
    private static boolean hasRivals(Target target, Seat seat, Map<Target, Seat> seats) {
        return seats.entrySet().stream()
                .anyMatch(other -> other.getValue().cluster() == seat.cluster()
                        && other.getValue().member().equals(seat.member())
                        && (other.getValue().byAddress() || !seat.byAddress())
                        && !(other.getKey().host().equals(target.host())
                                && other.getKey().port().equals(target.port())));
    }

    private static boolean fits(Target target, String member, Collection<String> addresses, boolean byAddress) {
        return byAddress
                ? addresses.stream().map(SilentMembers::canonical).anyMatch(canonical(target.host())::equals)
                : unqualified(target.name()).equalsIgnoreCase(member)
                        || unqualified(target.host()).equalsIgnoreCase(member);
    }

    /** IPv6 addresses have many spellings. */
    private static String canonical(String address) {
        return Cidr.address(address).map(InetAddress::getHostAddress).orElse(address);
    }

    private static String unqualified(String name) {
        return name.replaceFirst("\\..*", "");
    }
}
