package holdfast.fix;

import holdfast.change.Change;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** Chooses the mode that a file gets if a fix creates it. */
final class NewFileMode {

    private static final String DEFAULT = "0644";

    private NewFileMode() {}

    /**
     * Returns the mode that any of the file's changes states, otherwise the default for the first change.
     *
     * @throws PlanException if they state different modes
     */
    static String of(String path, List<Change> changes) throws PlanException {
        SequencedSet<String> explicit = new LinkedHashSet<>();
        for (Change change : changes) {
            if (change instanceof Change.EditFile file && file.edit().isModeExplicit()) {
                explicit.add(file.edit().mode());
            }
        }
        if (explicit.size() > 1) {
            throw new PlanException(
                    "the fixes require different modes for %s: %s".formatted(path, String.join(" and ", explicit)),
                    "use the same mode in all checks that write this file");
        }
        if (!explicit.isEmpty()) {
            return explicit.getFirst();
        }
        String mode = changes.getFirst() instanceof Change.EditFile first
                ? first.edit().mode()
                : DEFAULT;
        // Benchmarks require that only root can read the sshd configuration.
        return path.startsWith("/etc/ssh/sshd_config.d/") && mode.equals(DEFAULT) ? "0600" : mode;
    }
}
