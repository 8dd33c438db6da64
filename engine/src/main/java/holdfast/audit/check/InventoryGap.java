package holdfast.audit.check;

import holdfast.model.quorum.DepartedMember;
import holdfast.remote.remedy.Advice;
import java.util.List;
import java.util.Optional;

/**
 * How the inventory differs from the member list of one cluster.
 *
 * @param hosts the hosts that are its members
 * @param missing its members without a host
 * @param former the hosts that are expected in it, but are no members
 * @param departed the standalone hosts that it still lists as members
 * @param quorateHost a host that has quorum
 * @param unselected the hosts outside the run that may be the missing members under other names
 * @param unreachable the hosts in its groups that did not respond, and cannot be matched with any member
 */
public record InventoryGap(
        List<String> hosts,
        List<String> missing,
        List<Former> former,
        List<DepartedMember> departed,
        Optional<String> quorateHost,
        List<String> unselected,
        List<String> unreachable) {

    /**
     * A host that is no member.
     *
     * @param wasMember whether the host itself or its entry shows that it belonged to the cluster, and to no other now
     * @param isStandalone whether it has responded as a standalone node
     */
    public record Former(String host, String why, boolean wasMember, boolean isStandalone) {}

    /** Whether every missing member could be a host that was not read. */
    public boolean isAmbiguous() {
        return !missing.isEmpty() && missing.size() <= unselected.size() + unreachable.size();
    }

    /** Returns the steps that remove the departed members from the cluster. */
    public List<Advice> removals() {
        if (departed.isEmpty()) {
            return List.of();
        }
        return quorateHost
                .map(host -> departed.stream()
                        .flatMap(member -> member.removal(host).stream())
                        .map(Advice::of)
                        .toList())
                .orElse(List.of(Advice.holdfast(
                        "pvecm delnode needs quorum; to see the steps of a removal without it", "quorum")));
    }

    /** Whether an edit of the inventory is needed. */
    public boolean differs() {
        return !missing.isEmpty() || !former.isEmpty();
    }
}
