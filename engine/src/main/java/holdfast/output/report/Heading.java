package holdfast.output.report;

import java.util.Optional;

/**
 * The heading of a human-readable report.
 *
 * @param title for example {@code Hardening, fourth quarter}
 * @param organisation the organization that issues the report
 */
public record Heading(Optional<String> title, Optional<String> organisation) {

    /** No title and no organization. */
    public static final Heading NONE = new Heading(Optional.empty(), Optional.empty());
}
