package holdfast.audit.result;

import holdfast.audit.check.Verdict;
import holdfast.remote.remedy.Remedy;
import java.util.Locale;

/** What it takes to resolve a failure. */
public enum Resolution {
    /** {@code holdfast fix} can fix it. */
    FIXABLE("fixable by holdfast"),
    /** The operator must decide first: the fix would do harm as things are, or it needs a policy value. */
    DECISION("needs a decision"),
    /** holdfast has no fix for it. */
    MANUAL("manual fix"),
    /** The stored run did not record it. Reports omit this value. */
    NOT_RECORDED("not recorded");

    private final String displayName;

    Resolution(String displayName) {
        this.displayName = displayName;
    }

    /** Classifies a failure by its remedy. */
    public static Resolution of(Verdict.Fail fail) {
        return fail.remedy()
                .map(remedy -> remedy instanceof Remedy.Steps ? FIXABLE : DECISION)
                .orElse(MANUAL);
    }

    /** Returns the name used in machine-readable reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the words shown to the reader. */
    public String displayName() {
        return displayName;
    }
}
