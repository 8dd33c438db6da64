package holdfast.operation.fix.planning;

import holdfast.model.fact.ValueType;
import holdfast.operation.fix.plan.PlanException;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Chooses the mode that a file gets if a fix creates it. */
final class NewFileMode {

    private static final String DEFAULT = "0644";

    private NewFileMode() {}

    /**
     * Returns the mode of the first change if all changes allow it. Otherwise, returns the allowed mode that adds the
     * fewest permissions to it, and then removes the fewest.
     *
     * @throws PlanException if there is no mode that all changes allow
     */
    static String of(String path, List<Change> changes) throws PlanException {
        List<Edit> edits = changes.stream()
                .flatMap(change -> change instanceof Change.EditFile file ? Stream.of(file.edit()) : Stream.empty())
                .toList();
        String preferred = preferred(path, changes.getFirst());
        if (edits.stream().allMatch(edit -> edit.allowsMode(preferred))) {
            return preferred;
        }
        int bits = Integer.parseInt(preferred, 8);
        return allModes()
                .sorted(Comparator.<Integer>comparingInt(mode -> Integer.bitCount(mode & ~bits))
                        .thenComparingInt(mode -> Integer.bitCount(bits & ~mode))
                        .thenComparingInt(mode -> bits & ~mode))
                .map(ValueType::mode)
                .filter(mode -> edits.stream().allMatch(edit -> edit.allowsMode(mode)))
                .findFirst()
                .orElseThrow(() -> conflict(path, edits));
    }

    private static String preferred(String path, Change first) {
        String mode = first instanceof Change.EditFile file ? file.edit().mode() : DEFAULT;
        // Benchmarks require that only root can read the sshd configuration.
        return path.startsWith("/etc/ssh/sshd_config.d/") && mode.equals(DEFAULT) ? "0600" : mode;
    }

    private static Stream<Integer> allModes() {
        return IntStream.rangeClosed(0, 07777).boxed();
    }

    private static PlanException conflict(String path, List<Edit> edits) {
        String modes = edits.stream()
                .filter(edit -> !allModes().map(ValueType::mode).allMatch(edit::allowsMode))
                .flatMap(edit -> edit.modeLimits().stream())
                .distinct()
                .collect(Collectors.joining("; "));
        return new PlanException(
                "the fixes require different modes for %s: %s".formatted(path, modes),
                "change the checks that write this file, so that one mode satisfies all of them");
    }
}
