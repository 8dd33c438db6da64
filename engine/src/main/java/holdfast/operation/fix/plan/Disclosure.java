package holdfast.operation.fix.plan;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The lines of a node's file that a diff shows with their values. {@link LineMask} applies to all others.
 *
 * @param lines without surrounding white space
 */
public record Disclosure(Set<String> lines) {

    public static final Disclosure NONE = new Disclosure(Set.of());

    /** Discloses the lines that a fix has introduced. It has only kept the lines that were there before. */
    public static Disclosure ofWrite(String before, String after) {
        return of(split(after).filter(line -> !before.contains(line.strip())));
    }

    /** Discloses the lines that an edit changes. A key is identified without the values of its options. */
    public static Disclosure ofEdit(String path, Optional<String> before, Optional<String> after) {
        return LineMask.isKeyFile(path) ? NONE : of(changed(before, after));
    }

    /** Discloses those changed lines of an undo that the diff of the undone run has shown. */
    static Disclosure ofUndo(String recordedDiff, Optional<String> before, Optional<String> after) {
        Disclosure shown = of(split(recordedDiff)
                .filter(line -> line.startsWith("+") || line.startsWith("-"))
                .flatMap(line -> Stream.of(line.substring(1), PlannedFile.withoutMark(line.substring(1)))));
        return of(changed(before, after).filter(shown::has));
    }

    public Disclosure and(Disclosure other) {
        Set<String> all = new HashSet<>(lines);
        all.addAll(other.lines);
        return new Disclosure(Set.copyOf(all));
    }

    /** Returns how each line of these versions of a file is shown. */
    UnaryOperator<String> view(String path, Optional<String> before, Optional<String> after) {
        Map<String, String> masked = new HashMap<>();
        for (Optional<String> text : List.of(before, after)) {
            List<String> raw = split(text.orElse("")).toList();
            List<String> hidden = LineMask.apply(path, raw);
            for (int i = 0; i < raw.size(); i++) {
                masked.merge(raw.get(i), hidden.get(i), (one, other) -> one.length() <= other.length() ? one : other);
            }
        }
        return line -> has(line) ? line : masked.getOrDefault(line, LineMask.apply(path, line));
    }

    private boolean has(String line) {
        return lines.contains(line.strip());
    }

    /** A line that only moves is not changed. */
    private static Stream<String> changed(Optional<String> before, Optional<String> after) {
        Map<String, Integer> growth = new HashMap<>();
        split(before.orElse("")).forEach(line -> growth.merge(line, -1, Integer::sum));
        split(after.orElse("")).forEach(line -> growth.merge(line, 1, Integer::sum));
        return growth.entrySet().stream().filter(line -> line.getValue() != 0).map(Map.Entry::getKey);
    }

    private static Disclosure of(Stream<String> lines) {
        return new Disclosure(lines.map(String::strip).collect(Collectors.toUnmodifiableSet()));
    }

    private static Stream<String> split(String text) {
        return Stream.of(text.split("\n"));
    }
}
