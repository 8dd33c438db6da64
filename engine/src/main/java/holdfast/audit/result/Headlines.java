package holdfast.audit.result;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.remote.probe.ScriptFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the fault that a check has found, from the subjects of its failures. The texts are in {@code headlines.txt}. */
public final class Headlines {
    private static final int LENGTH = 160;

    private record Row(Pattern subject, String headline) {}

    private static final Map<String, List<Row>> BY_CHECK = read();

    private Headlines() {}

    private static Map<String, List<Row>> read() {
        Map<String, List<Row>> all = new HashMap<>();
        List<Row> rows = new ArrayList<>();
        for (String line :
                ScriptFile.beside(Headlines.class, "headlines.txt").lines().toList()) {
            if (line.startsWith("[")) {
                rows = new ArrayList<>();
                all.put(line.substring(1, line.length() - 1), rows);
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                String[] parts = line.split(" =", 2);
                rows.add(new Row(Pattern.compile("(?:" + parts[0] + ")(?: |$)"), parts[1].strip()));
            }
        }
        return all;
    }

    /**
     * Returns the worst fault of one check's failures, and counts the other kinds.
     *
     * @param problem the check's own statement, which suffices if it has only one kind of fault
     */
    public static String of(List<Finding> failures, String problem) {
        Finding worst = Collections.max(failures, Comparator.comparing(Finding::severity));
        if (!BY_CHECK.containsKey(worst.check())) {
            return problem;
        }
        // The message stands for faults that have no headline, or that were not recorded.
        String first = named(worst).findFirst().orElseGet(() -> Clean.line(worst.message(), LENGTH));
        long others = failures.stream()
                .flatMap(Headlines::named)
                .distinct()
                .filter(text -> !text.equals(first))
                .count();
        return others == 0 ? first : "%s (and %s)".formatted(first, Plural.count(others, "other fault"));
    }

    /** Whether the table is complete for a fault. */
    public static boolean covers(String check, String subject) {
        return !BY_CHECK.containsKey(check) || row(check, subject).isPresent();
    }

    private static Stream<String> named(Finding failure) {
        List<String> subjects = failure.status() == Finding.Status.FAIL
                ? failure.basis().open()
                : failure.basis().subjects();
        Set<Row> found = subjects.stream()
                .flatMap(subject -> row(failure.check(), subject).stream())
                .collect(Collectors.toSet());
        return rows(failure.check()).filter(found::contains).map(Row::headline).filter(text -> !text.isEmpty());
    }

    private static Optional<Row> row(String check, String subject) {
        return rows(check)
                .filter(row -> row.subject().matcher(subject).lookingAt())
                .findFirst();
    }

    private static Stream<Row> rows(String check) {
        return BY_CHECK.getOrDefault(check, List.of()).stream();
    }
}
