package holdfast.audit.result;

import holdfast.audit.check.CheckDefinition;
import holdfast.audit.check.Headline;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the fault that a check has found, from the subjects of its failures. */
public final class Headlines {

    private static final int LENGTH = 160;

    private record Row(Pattern subject, String text) {}

    private final String problem;
    private final List<Row> rows;

    /**
     * Creates the headlines of one check.
     *
     * @param problem the check's own statement, which suffices if it has no headlines
     */
    public Headlines(String problem, List<Headline> headlines) {
        this.problem = problem;
        this.rows = headlines.stream()
                .map(headline -> new Row(Pattern.compile("(?:" + headline.subject() + ")(?: |$)"), headline.text()))
                .toList();
    }

    public Headlines(CheckDefinition check) {
        this(check.problem(), check.headlines());
    }

    /** Returns the worst fault of the check's failures, and counts the other kinds. */
    public String of(List<Finding> failures) {
        if (rows.isEmpty()) {
            return problem;
        }
        Finding worst = Collections.max(failures, Comparator.comparing(Finding::severity));
        // The message stands for faults that have no headline, or that were not recorded.
        String first = named(worst).findFirst().orElseGet(() -> Clean.line(worst.message(), LENGTH));
        long others = failures.stream()
                .flatMap(this::named)
                .distinct()
                .filter(text -> !text.equals(first))
                .count();
        return others == 0 ? first : "%s (and %s)".formatted(first, Plural.count(others, "other fault"));
    }

    /** Returns the headline of one fault, which is empty text for a detail. The result is absent if none is declared. */
    public Optional<String> ofSubject(String subject) {
        return rows.isEmpty() ? Optional.of(problem) : row(subject).map(Row::text);
    }

    private Stream<String> named(Finding failure) {
        List<String> subjects = failure.status() == Finding.Status.FAIL
                ? failure.basis().open()
                : failure.basis().subjects();
        Set<Row> found =
                subjects.stream().flatMap(subject -> row(subject).stream()).collect(Collectors.toSet());
        return rows.stream().filter(found::contains).map(Row::text).filter(text -> !text.isEmpty());
    }

    private Optional<Row> row(String subject) {
        return rows.stream()
                .filter(row -> row.subject().matcher(subject).lookingAt())
                .findFirst();
    }
}
