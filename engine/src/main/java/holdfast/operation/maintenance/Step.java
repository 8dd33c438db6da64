package holdfast.operation.maintenance;

import java.util.List;

/** The steps for one node, in order. Journals store their names. Each step can be repeated after an interruption. */
public enum Step {
    GATE,
    DRAIN,
    NOOUT,
    UPGRADE,
    RUN,
    REBOOT,
    REJOIN,
    CLEAR,
    MOVE_BACK,
    SCAN,
    DONE;

    /** Whether a node at this step may have flags set or guests elsewhere. */
    public boolean holdsNode() {
        return this != GATE && compareTo(SCAN) < 0;
    }

    /** An upgrade in place has only the steps that leave the guests alone. */
    public Step next(boolean inPlace) {
        List<Step> all = inPlace ? List.of(GATE, UPGRADE, REJOIN, SCAN, DONE) : List.of(values());
        return all.get(all.indexOf(this) + 1);
    }

    public String label() {
        return MaintenanceRequest.label(this);
    }
}
