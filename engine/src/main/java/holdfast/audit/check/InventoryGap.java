package holdfast.audit.check;

import java.util.List;

/**
 * How the inventory differs from the member list of one cluster.
 *
 * @param hosts the hosts that are its members
 * @param missing its members without a host
 * @param former the hosts that are expected in it, but are no members
 * @param unselected the hosts outside the run that may be the missing members under other names
 * @param unreachable the hosts in its groups that did not respond, and cannot be matched with any member
 */
public record InventoryGap(
        List<String> hosts,
        List<String> missing,
        List<Former> former,
        List<String> unselected,
        List<String> unreachable) {

    /**
     * A host that is no member.
     *
     * @param wasMember whether the host itself or its entry shows that it belonged to the cluster, and to no other now
     */
    public record Former(String host, String why, boolean wasMember) {}

    /** Whether every missing member could be a host that was not read. */
    public boolean isAmbiguous() {
        return !missing.isEmpty() && missing.size() <= unselected.size() + unreachable.size();
    }

    public boolean differs() {
        return !missing.isEmpty() || !former.isEmpty();
    }
}
