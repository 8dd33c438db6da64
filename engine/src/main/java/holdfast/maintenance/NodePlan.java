package holdfast.maintenance;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What maintenance would do to one node now.
 *
 * @param packages the changes that apt simulates
 * @param rebootReason why the node already needs a reboot
 * @param osds its running OSDs
 * @param refusals why it cannot be maintained
 * @param servesQuorum whether it is a QDevice server
 * @param hasWork whether there is any reason to drain it
 */
public record NodePlan(
        MaintainedNode node,
        List<GuestMove> guests,
        List<PackageChange> packages,
        Optional<String> rebootReason,
        List<String> osds,
        List<String> refusals,
        boolean servesQuorum,
        boolean hasWork) {

    /** A node that cannot be planned. */
    static NodePlan refused(MaintainedNode node, String reason) {
        return new NodePlan(node, List.of(), List.of(), Optional.empty(), List.of(), List.of(reason), false, true);
    }

    NodePlan refusing(List<String> more) {
        return new NodePlan(
                node,
                guests,
                packages,
                rebootReason,
                osds,
                Stream.concat(more.stream(), refusals.stream()).distinct().toList(),
                servesQuorum,
                hasWork);
    }

    /** The restarts and shutdowns, such as {@code restart ct:200}. */
    List<String> interrupted() {
        return guests.stream()
                .filter(GuestMove::interrupts)
                .map(move -> MaintenanceRequest.label(move.action()) + " " + move.guest())
                .toList();
    }
}
