package holdfast.cli.fix;

import holdfast.remote.remedy.Advice;
import java.util.List;

/**
 * One entry of a displayed plan, before it is sanitized and wrapped.
 *
 * @param label the kind of step, such as {@code write}
 */
record PlanLine(String label, Advice content, List<String> hosts) {

    PlanLine(String label, String text, List<String> hosts) {
        this(label, Advice.of(text), hosts);
    }

    /** For a line whose hosts do not matter. */
    PlanLine(String label, CharSequence text) {
        this(label, Advice.of(text), List.of());
    }

    String text() {
        return content.toString();
    }

    /** The label of a line of a diff, which is never wrapped. */
    static final String DIFF = "diff";
}
