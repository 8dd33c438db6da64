package holdfast.operation.fix.apply;

import holdfast.operation.fix.plan.TargetPlan;
import java.util.Optional;

/** Identifies the cluster of a change. Two clusters can have the same name, and members with the same names and addresses. */
record LaneAndAuthority(String lane, Optional<String> authority) {

    static LaneAndAuthority of(TargetPlan change) {
        return new LaneAndAuthority(change.lane(), change.peers().authority());
    }
}
