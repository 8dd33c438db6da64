package holdfast.checks.sshd;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.remote.probe.Sections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Describes the files that the running daemon has not loaded, which {@code sshd-state.pl} finds. {@code sshd -T} reads
 * the files, but the daemon uses what it read at its start or last reload.
 */
final class ReloadState {

    private static final Pattern FILE = Pattern.compile("(edited|future) /.*");

    /**
     * Why the daemon may differ from its files.
     *
     * @param future the files whose date is in the future, which no reload can catch up with
     * @param isEdit whether the cause is an ordinary edit, which the next reload loads
     */
    record Stale(String why, List<String> future, boolean isEdit) {

        Stale(String why, List<String> future) {
            this(why, future, false);
        }

        String command(String reload) {
            return future.isEmpty()
                    ? reload
                    : "touch %s && %s"
                            .formatted(future.stream().map(Shell::word).collect(Collectors.joining(" ")), reload);
        }
    }

    private ReloadState() {}

    /**
     * Returns the reason if the daemon may not have loaded its current files; empty if it has, or if systemd does not
     * manage it.
     */
    static Optional<Stale> stale(Sections sections) {
        Optional<List<String>> rows = sections.section("unloaded")
                .filter(Sections.Section::ok)
                .map(section -> section.text().lines().toList())
                .filter(lines -> lines.stream().allMatch(FILE.asMatchPredicate()));
        if (rows.isEmpty()) {
            return Optional.of(new Stale("systemd did not report when sshd last loaded its configuration", List.of()));
        }
        List<String> future = files(rows.get(), "future ");
        if (!future.isEmpty()) {
            return Optional.of(new Stale(
                    "the date of %s is in the future, so sshd may not have loaded it".formatted(Plural.list(future, 5)),
                    future));
        }
        return files(rows.get(), "edited ").stream()
                .findFirst()
                .map(newest -> new Stale(
                        "%s was changed after sshd last loaded its configuration".formatted(newest), List.of(), true));
    }

    private static List<String> files(List<String> rows, String prefix) {
        return rows.stream()
                .filter(row -> row.startsWith(prefix))
                .map(row -> row.substring(prefix.length()))
                .toList();
    }
}
