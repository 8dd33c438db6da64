package holdfast.operation.maintenance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What maintenance would do to one node now.
 *
 * @param packages the changes that apt simulates
 * @param removals the removed packages that need a confirmation
 * @param rebootReason why the node already needs a reboot
 * @param osds its running OSDs that get {@code noout}
 * @param refusals why it cannot be maintained
 * @param servesQuorum whether it is a QDevice server
 * @param hasWork whether there is any reason to maintain it
 * @param needs the storages and bridges of each running guest
 * @param mounts the mounts that must return after a reboot
 */
public record NodePlan(
        MaintainedNode node,
        List<GuestMove> guests,
        List<PackageChange> packages,
        List<String> removals,
        Optional<String> rebootReason,
        List<String> osds,
        List<String> refusals,
        Map<Remark, List<String>> remarks,
        boolean servesQuorum,
        boolean hasWork,
        Map<String, Set<String>> needs,
        MountPlan mounts) {

    /** A node that cannot be planned. */
    static NodePlan refused(MaintainedNode node, String reason) {
        return new NodePlan(
                node,
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                List.of(reason),
                Map.of(),
                false,
                true,
                Map.of(),
                MountPlan.NONE);
    }

    NodePlan refusing(List<String> more) {
        return new NodePlan(
                node,
                guests,
                packages,
                removals,
                rebootReason,
                osds,
                Stream.concat(more.stream(), refusals.stream()).distinct().toList(),
                remarks,
                servesQuorum,
                hasWork,
                needs,
                mounts);
    }

    NodePlan warning(List<String> more) {
        if (more.isEmpty()) {
            return this;
        }
        Map<Remark, List<String>> extended = new HashMap<>(remarks);
        extended.merge(
                Remark.WARNINGS,
                more,
                (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
        return new NodePlan(
                node,
                guests,
                packages,
                removals,
                rebootReason,
                osds,
                refusals,
                extended,
                servesQuorum,
                hasWork,
                needs,
                mounts);
    }

    /** Returns the plan for a run without a prompt, which removes only the packages that an option names. */
    public NodePlan unattended() {
        return refusing(Simulation.refusal(removals, "--yes does not confirm that"));
    }

    /** Returns the destination of each guest that holdfast itself moves. */
    Map<String, String> destinations() {
        Map<String, String> destinations = new TreeMap<>();
        for (GuestMove move : guests) {
            if (!move.managed()) {
                move.target().ifPresent(member -> destinations.put(move.guest(), member));
            }
        }
        return destinations;
    }

    /** What the operator confirms with this plan, such as {@code restart ct:200} and {@code remove chrony}. */
    List<ApprovedAction> approvals() {
        return Stream.concat(
                        guests.stream().filter(GuestMove::interrupts).map(ApprovedAction::interruptionOf),
                        removals.stream().map(ApprovedAction::removalOf))
                .toList();
    }
}
