package holdfast.cli.fix;

import java.util.List;

/**
 * One entry of a displayed plan, before it is sanitized and wrapped.
 *
 * @param label the kind of step, such as {@code write}
 */
record PlanLine(String label, String text, List<String> hosts) {

    /** For a line whose hosts do not matter. */
    PlanLine(String label, String text) {
        this(label, text, List.of());
    }

    /** The label of a line of a diff, which is never wrapped. */
    static final String DIFF = "diff";
}
