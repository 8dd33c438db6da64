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
 * Matches unreachable nodes to cluster members, using what the responding members report.
 *
 * @param placed the matches, by inventory name
 * @param disputed the matches that another unreachable node could also claim
 */
record SilentMembers(Map<String, Seat> placed, Map<String, Seat> disputed) {

    /**
     * The member that an unreachable node matches.
     *
     * @param cluster the cluster's index
     * @param member its name in the cluster
     * @param byAddress whether it matched by address, which is more reliable than by name
     */
    record Seat(int cluster, String member, boolean byAddress) {}

    SilentMembers {
        placed = Map.copyOf(placed);
        disputed = Map.copyOf(disputed);
    }

    /**
     * Matches each node to the only cluster that is missing a member with its address or, failing that, its name.
     *
     * @param silent the unreachable nodes
     * @param missing for each cluster, the members that did not respond, with their addresses
     */
    static SilentMembers of(List<Target> silent, List<Map<String, Collection<String>>> missing) {
        Map<Target, Seat> seats = new LinkedHashMap<>();
        silent.forEach(target -> seat(target, missing).ifPresent(seat -> seats.put(target, seat)));
        Map<String, Seat> placed = new LinkedHashMap<>();
        Map<String, Seat> disputed = new LinkedHashMap<>();
        seats.forEach((target, seat) -> (hasRivals(target, seat, seats) ? disputed : placed).put(target.name(), seat));
        return new SilentMembers(placed, disputed);
    }

    /** Whether an unreachable node is a member of the cluster with this index. */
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
     * Whether another machine matches the same member equally well. {@code pve3.one.example} and
     * {@code pve3.two.example}, or two ports of one address, cannot both be pve3.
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

    /** An IPv6 address has several notations. */
    private static String canonical(String address) {
        return Cidr.address(address).map(InetAddress::getHostAddress).orElse(address);
    }

    private static String unqualified(String name) {
        return name.replaceFirst("\\..*", "");
    }
}
