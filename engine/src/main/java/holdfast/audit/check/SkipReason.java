package holdfast.audit.check;

import java.util.Locale;

/** Why a check was skipped, or why its pass is no evidence. */
public enum SkipReason {
    /** The check does not apply to this kind of node, such as a quorum check to a standalone one. */
    NOT_APPLICABLE("not applicable"),
    /** The policy does not require the check, or lacks a value for it. */
    NOT_CONFIGURED("not configured"),
    /** The node has none of the objects that the check examines. */
    NOTHING_TO_EXAMINE("nothing to examine"),
    /** No fault was found, but the main subject of the check is absent. */
    PARTLY_CHECKED("partly checked"),
    /** The node needs the opposite. */
    DEVIATION("deviation"),
    /** The history is too short. */
    COLLECTING("collecting data"),
    /** No run is approved. */
    NO_APPROVAL("not configured"),
    /** The node is exposed to a vulnerability that no update corrects yet. */
    NO_FIX("no fix available"),
    NO_FRAMEWORK("not configured"),
    /** The framework of the check is for another Debian release. */
    OTHER_RELEASE("not applicable"),
    /** The check is later than the policy's {@code checks_version}, and would pass or be skipped. */
    NEW("new and not counted"),
    NEW_FAILURE("new and not counted"),
    NEW_UNKNOWN("new and not counted");

    private final String label;

    SkipReason(String label) {
        this.label = label;
    }

    /** The words that every report shows. */
    public String label() {
        return label;
    }

    /** The value in machine-readable reports. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
