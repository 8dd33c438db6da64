package holdfast.operation.grant;

import holdfast.model.access.AccessImpact;
import holdfast.operation.fix.plan.TargetPlan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A planned change of access, which its planner fills in.
 *
 * @param refusals why nothing may be changed anywhere
 * @param skipped why parts cannot be done now, by the inventory name of each node that a later run must reach
 * @param followUps what is left to the operator
 * @param verifications the tests to run after the change
 */
public record AccessPlan(
        List<Preview> previews,
        List<TargetPlan> targets,
        List<String> refusals,
        Map<String, String> skipped,
        List<FollowUp> followUps,
        List<GrantVerification> verifications) {

    /** What the operator should know about one cluster before confirming. */
    public record Preview(String cluster, Optional<AccessImpact> impact, List<String> notes) {}

    AccessPlan() {
        this(
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new LinkedHashMap<>(),
                new ArrayList<>(),
                new ArrayList<>());
    }

    void add(AccessPlan other) {
        previews.addAll(other.previews);
        targets.addAll(other.targets);
        refusals.addAll(other.refusals);
        skipped.putAll(other.skipped);
        followUps.addAll(other.followUps);
        verifications.addAll(other.verifications);
    }

    /** This plan with what a later plan leaves to do. Nothing is dropped unless the later one has read the same nodes. */
    public AccessPlan updatedBy(AccessPlan later) {
        AccessPlan updated = new AccessPlan();
        updated.add(this);
        if (skipped.keySet().containsAll(later.skipped.keySet())) {
            updated.followUps.clear();
        }
        updated.followUps.addAll(later.followUps);
        updated.skipped.putAll(later.skipped);
        return updated;
    }

    public boolean leaves(FollowUp.Kind kind) {
        return followUps.stream().anyMatch(followUp -> followUp.kind() == kind);
    }

    AccessPlan refused(String why) {
        refusals.add(why);
        return this;
    }
}
