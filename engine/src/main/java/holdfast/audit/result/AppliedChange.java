package holdfast.audit.result;

import java.util.Locale;

/**
 * One change made by a fix or undo, as shown in reports.
 *
 * @param check the comma-separated checks that it fixes; empty for an undo
 * @param target the file path or the command
 * @param action {@code write}, {@code edit}, {@code remove}, {@code run} or {@code reload}
 * @param diff the unified diff of a file; empty for commands
 * @param state the outcome
 * @param message one sentence; empty in a plan
 */
public record AppliedChange(String check, String target, String action, String diff, State state, String message) {

    /** The outcome of a change. */
    public enum State {
        PLANNED,
        APPLIED,
        UNCHANGED,
        ROLLED_BACK,
        FAILED;

        /** Returns the name used in reports. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
