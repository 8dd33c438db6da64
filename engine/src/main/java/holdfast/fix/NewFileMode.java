package holdfast.fix;

import holdfast.change.Change;
import holdfast.change.Edit;
import holdfast.fact.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Chooses the mode that a file gets if a fix creates it. */
final class NewFileMode {

    private static final String DEFAULT = "0644";

    private NewFileMode() {}

    /**
     * Returns the first mode that all of the file's changes allow: the default for the path, the mode of one of the
     * changes, or the permissions that these have in common.
     *
     * @throws PlanException if they allow none of these
     */
    static String of(String path, List<Change> changes) throws PlanException {
        List<Edit> edits = new ArrayList<>();
        List<String> modes = new ArrayList<>();
        for (Change change : changes) {
            if (change instanceof Change.EditFile file) {
                edits.add(file.edit());
                modes.add(file.edit().mode());
            } else {
                modes.add(DEFAULT);
            }
        }
        modes.add(ValueType.mode(
                modes.stream().mapToInt(mode -> Integer.parseInt(mode, 8)).reduce(07777, (a, b) -> a & b)));
        // Benchmarks require that only root can read the sshd configuration.
        if (path.startsWith("/etc/ssh/sshd_config.d/") && modes.getFirst().equals(DEFAULT)) {
            modes.addFirst("0600");
        }
        for (String mode : modes) {
            if (edits.stream().allMatch(edit -> edit.allowsMode(mode))) {
                return mode;
            }
        }
        String required = edits.stream()
                .filter(edit -> !modes.stream().allMatch(edit::allowsMode))
                .map(Edit::mode)
                .distinct()
                .collect(Collectors.joining(" and "));
        throw new PlanException(
                "the fixes require different modes for %s: %s".formatted(path, required),
                "use the same mode in all checks that write this file");
    }
}
