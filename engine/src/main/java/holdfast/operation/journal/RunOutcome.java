package holdfast.operation.journal;

import java.util.Locale;

/** The overall outcome of a run, least severe first. */
public enum RunOutcome {
    /** The run only showed its plan. */
    DRY_RUN,
    /** No changes were needed. */
    UNCHANGED,
    /** All planned changes were applied and verified. */
    APPLIED,
    /** The run stopped before changing anything. */
    NOT_TOUCHED,
    /** The run was refused on every target. */
    REFUSED,
    /** Some targets were changed; others were refused or not reached. */
    PARTLY_APPLIED,
    /** At least one target was rolled back. */
    ROLLED_BACK,
    /** The journal has no end: the run was interrupted or is still in progress. */
    INTERRUPTED,
    /** The rollback of at least one target is unconfirmed and needs manual intervention. */
    UNCONFIRMED;

    /** Returns the name used in reports: lower case with dashes. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
