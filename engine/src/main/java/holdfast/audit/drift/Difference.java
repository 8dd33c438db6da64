package holdfast.audit.drift;

import holdfast.audit.check.Severity;
import holdfast.audit.result.FaultChange;
import holdfast.audit.result.Finding;
import java.util.Locale;
import java.util.Optional;

/**
 * One difference between two runs.
 *
 * @param kind the type of change
 * @param subject the node's inventory name or the cluster name
 * @param cluster whether the subject is a cluster
 * @param check the check id; empty if the change concerns the node or cluster itself
 * @param severity the severity of the later finding, or else of the earlier one; empty if there is no check
 * @param before the finding in the earlier run
 * @param after the finding in the later run
 * @param message one sentence
 */
public record Difference(
        Kind kind,
        String subject,
        boolean cluster,
        Optional<String> check,
        Optional<Severity> severity,
        Optional<Finding> before,
        Optional<Finding> after,
        String message) {

    /** Returns the subject as it appears in messages. */
    public String where() {
        return cluster ? "cluster " + subject : subject;
    }

    /** Whether a changed failure has only lost faults or severity, or a skipped check now passes. */
    public boolean improved() {
        if (kind != Kind.CHANGED || before.isEmpty() || after.isEmpty()) {
            return false;
        }
        if (!after.get().failing()) {
            return after.get().status() == Finding.Status.PASS;
        }
        FaultChange faults = new FaultChange(before.get().basis(), after.get().basis());
        int order = after.get().severity().compareTo(before.get().severity());
        return order == 0 ? faults.isImprovement() : order < 0 && faults.isKnown() && !faults.hasNewFault();
    }

    /** Whether this is a regression. */
    public boolean worse() {
        return kind.worse && !improved();
    }

    /** Returns the words that reports show for this difference. */
    public String label() {
        return improved() ? "improved" : kind.displayName();
    }

    /** The type of change, worst first. Differences are reported in this order, and reports contain these names. */
    public enum Kind {
        /** The check fails now, and did not fail or was waived before. */
        FAILING("newly failing", true),
        /** The check still fails, but with different details. */
        CHANGED("changed", true),
        /** The node was reachable and no longer is. */
        LOST("unreachable", true),
        /** The check had a result and is now unknown. */
        UNTOLD("now unknown", true),
        /** The node or cluster is new. */
        NEW("new", true),
        /** The node or cluster no longer exists. */
        GONE("removed", true),
        /** The check no longer fails. */
        FIXED("newly fixed", false),
        /** The check passes, and the reason may be the policy instead of the node. */
        ALLOWED("passing with the changed policy", false),
        /** The check failed, and is now skipped or has nothing to examine. */
        UNCHECKED("no longer checked", false),
        /** The failure has been waived since the earlier run. */
        ACCEPTED("accepted", false),
        /** The node is reachable again. */
        BACK("reachable again", false),
        /** The check was unknown and now has a result other than a failure. */
        TOLD("no longer unknown", false);

        private final String displayName;
        private final boolean worse;

        Kind(String displayName, boolean worse) {
            this.displayName = displayName;
            this.worse = worse;
        }

        /** Returns the name used in headings. */
        public String displayName() {
            return displayName;
        }

        /** Returns the name used in machine-readable reports, which is the same for all ends of a failure. */
        public String label() {
            return (this == ALLOWED || this == UNCHECKED ? FIXED : this).name().toLowerCase(Locale.ROOT);
        }
    }
}
