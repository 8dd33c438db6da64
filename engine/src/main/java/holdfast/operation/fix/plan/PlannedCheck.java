package holdfast.operation.fix.plan;

import holdfast.audit.check.Check;
import holdfast.model.accounts.PlannedLoss;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Change;
import java.time.Duration;
import java.util.List;

/**
 * A failed check that a plan fixes, and that verifies the plan.
 *
 * @param check the check
 * @param problem the message of its result before the fix
 * @param node the inventory name of the node where it failed
 * @param guarded whether its remedy can cut off access
 * @param evaluatedFirst whether it can be evaluated before anything takes effect
 * @param settle how long the fix may need to take effect
 * @param changes the steps of its remedy
 * @param losses each access that the fix ends, with its users
 * @param members the data of the cluster's members from which the fix was planned
 */
public record PlannedCheck(
        Check<?> check,
        String problem,
        String node,
        boolean guarded,
        boolean evaluatedFirst,
        Duration settle,
        List<Change> changes,
        List<PlannedLoss> losses,
        List<Source> members) {

    /** Returns a check of a change that is already written, so that only its verification remains. */
    public static PlannedCheck toVerify(
            Check<?> check, String node, boolean guarded, Duration settle, List<Change> changes) {
        return new PlannedCheck(
                check, "", node, guarded, /* evaluatedFirst= */ false, settle, changes, List.of(), List.of());
    }

    /** Whether the check must pass afterward. */
    public boolean isComplete() {
        return changes.stream().noneMatch(Change.Incomplete.class::isInstance);
    }

    public List<String> ends() {
        return losses.stream().map(PlannedLoss::text).toList();
    }
}
