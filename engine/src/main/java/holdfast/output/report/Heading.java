package holdfast.output.report;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The heading of a human-readable report.
 *
 * @param title for example {@code Hardening, fourth quarter}
 * @param organisation the organization that issues the report
 * @param project the name of the site that the report is about
 */
public record Heading(Optional<String> title, Optional<String> organisation, Optional<String> project) {

    public Heading(Optional<String> title, Optional<String> organisation) {
        this(title, organisation, Optional.empty());
    }

    /** Returns the title or else the given one, after the name of the project. */
    public String titleOr(String standard) {
        return Stream.concat(project.stream(), Stream.of(title.orElse(standard)))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(": "));
    }

    /** No title and no organization. */
    public static final Heading NONE = new Heading(Optional.empty(), Optional.empty());
}
