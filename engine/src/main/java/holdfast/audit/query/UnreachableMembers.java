package holdfast.audit.query;

import holdfast.base.text.Cidr;
import holdfast.remote.node.Target;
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
record UnreachableMembers(Map<String, MemberMatch> placed, Map<String, MemberMatch> disputed) {

    /**
     * The member that an unreachable node matches.
     *
     * @param cluster the cluster's index
     * @param member its name in the cluster
     * @param byAddress whether it matched by address, which is more reliable than by name
     */
    record MemberMatch(int cluster, String member, boolean byAddress) {}

    UnreachableMembers {
        placed = Map.copyOf(placed);
        disputed = Map.copyOf(disputed);
    }

    /**
     * Matches each node to the only cluster that is missing a member with its address or, failing that, its name.
     *
     * @param unreachable the unreachable nodes
     * @param missing for each cluster, the members that did not respond, with their addresses
     */
    static UnreachableMembers of(List<Target> unreachable, List<Map<String, Collection<String>>> missing) {
        Map<Target, MemberMatch> matches = new LinkedHashMap<>();
        unreachable.forEach(target -> match(target, missing).ifPresent(match -> matches.put(target, match)));
        Map<String, MemberMatch> placed = new LinkedHashMap<>();
        Map<String, MemberMatch> disputed = new LinkedHashMap<>();
        matches.forEach(
                (target, match) -> (isAmbiguous(target, match, matches) ? disputed : placed).put(target.name(), match));
        return new UnreachableMembers(placed, disputed);
    }

    /** Whether an unreachable node is a member of the cluster with this index. */
    boolean isIn(int cluster, String node) {
        MemberMatch match = placed.get(node);
        return match != null && match.cluster() == cluster;
    }

    private static Optional<MemberMatch> match(Target target, List<Map<String, Collection<String>>> missing) {
        for (boolean byAddress : new boolean[] {true, false}) {
            List<MemberMatch> fitting = new ArrayList<>();
            for (int i = 0; i < missing.size(); i++) {
                for (Map.Entry<String, Collection<String>> member :
                        missing.get(i).entrySet()) {
                    if (fits(target, member.getKey(), member.getValue(), byAddress)) {
                        fitting.add(new MemberMatch(i, member.getKey(), byAddress));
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
    private static boolean isAmbiguous(Target target, MemberMatch match, Map<Target, MemberMatch> matches) {
        return matches.entrySet().stream()
                .anyMatch(other -> other.getValue().cluster() == match.cluster()
                        && other.getValue().member().equals(match.member())
                        && (other.getValue().byAddress() || !match.byAddress())
                        && !(other.getKey().host().equals(target.host())
                                && other.getKey().port().equals(target.port())));
    }

    private static boolean fits(Target target, String member, Collection<String> addresses, boolean byAddress) {
        return byAddress
                ? addresses.stream().map(UnreachableMembers::canonical).anyMatch(canonical(target.host())::equals)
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
