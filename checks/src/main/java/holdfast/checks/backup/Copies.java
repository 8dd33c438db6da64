package holdfast.checks.backup;

import holdfast.probe.ExpectedLines;
import holdfast.probe.Perl;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.probe.ScriptFile;
import holdfast.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of a node's configuration backups.
 *
 * @param last the newest verified backup
 * @param trouble the error of the run after it; empty if there was none
 * @param isTimed whether a timer makes a backup each day
 * @param isScriptUntested whether the script was changed after the last successful run
 * @param others other scheduled jobs that copy files
 */
record Copies(Optional<Copy> last, String trouble, boolean isTimed, boolean isScriptUntested, List<Job> others) {

    /**
     * One backup.
     *
     * @param to the destination directory
     * @param file its file name there
     * @param lost what is wrong with the file; empty if it is intact or on another machine, which a scan does not query
     * @param lossKind {@code away}, {@code gone} or {@code size}; meaningful only if {@code lost} is not empty
     * @param isSilent whether its storage did not respond
     * @param keep the number of backups that are retained
     * @param recipients the keys that decrypt it; empty if it is not encrypted
     */
    record Copy(
            Instant made,
            String to,
            String file,
            String lost,
            String lossKind,
            boolean isSilent,
            String keep,
            Set<String> recipients) {
        Copy {
            recipients = Set.copyOf(recipients);
        }
    }

    /**
     * A backup job that holdfast did not set up.
     *
     * @param file the cron file or unit that defines it
     * @param program the backup program
     * @param isWithoutCluster whether it definitely excludes {@code /etc/pve}
     */
    record Job(String file, String program, boolean isWithoutCluster) {}

    private static final Probe<Copies> COMMAND = Probe.any(
            "backup.copies",
            Perl.command(ScriptFile.beside(Copies.class, "copies.pl")),
            Duration.ofSeconds(15),
            output -> output.ok()
                    ? of(Sections.parse(output.stdout()).finished())
                    : Reading.unknown(
                            "the state of the configuration backups could not be read: %s", output.complaint()));

    static final Probe<Copies> PROBE = ExpectedLines.of(
            COMMAND,
            "backup.copies",
            Map.of(
                    "last",
                    "(?:made|to|file|size|keep) .+|recipients(?: .*)?",
                    "others",
                    ".+\t.+\t(?:without|perhaps)"));

    private static final String SILENT = "silent";

    Copies {
        others = List.copyOf(others);
    }

    private static Reading<Copies> of(Sections sections) {
        Optional<Sections.Section> file = sections.section("file");
        String last = text(sections, "last");
        return Reading.known(new Copies(
                last.isBlank()
                        ? Optional.empty()
                        : Optional.of(copy(
                                last,
                                file.map(there -> there.ok() ? there.text().strip() : SILENT)
                                        .orElse(""))),
                text(sections, "trouble").strip(),
                text(sections, "timer").strip().equals("on"),
                !text(sections, "untested").strip().equals("no"),
                text(sections, "others").lines().map(Copies::job).toList()));
    }

    private static String text(Sections sections, String name) {
        return sections.section(name)
                .orElseThrow(() -> new IllegalArgumentException(name + " is missing from the output"))
                .text();
    }

    /**
     * Parses the record of the last backup.
     *
     * @param found the current size of the file; or {@code gone}, {@code away} if its directory is missing too, or
     *     {@code silent}; empty if it is on another machine
     */
    private static Copy copy(String text, String found) {
        Map<String, String> values = new HashMap<>();
        text.lines().map(line -> (line + " ").split(" ", 2)).forEach(pair -> values.put(pair[0], pair[1].strip()));
        String size = value(values, "size");
        String to = value(values, "to");
        if (to.startsWith("/") && found.isEmpty()) {
            throw new IllegalArgumentException("the node did not report whether %s exists".formatted(to));
        }
        return new Copy(
                Instant.parse(value(values, "made")),
                to,
                value(values, "file"),
                found.isEmpty() || found.equals(size) || found.equals(SILENT)
                        ? ""
                        : found.equals("away")
                                ? "is missing: the storage is not mounted"
                                : found.equals("gone")
                                        ? "no longer exists"
                                        : "has %s bytes instead of the original %s".formatted(found, size),
                found.matches("away|gone") ? found : "size",
                found.equals(SILENT),
                value(values, "keep"),
                Stream.of(value(values, "recipients").split(" "))
                        .filter(recipient -> !recipient.isEmpty())
                        .collect(Collectors.toSet()));
    }

    private static String value(Map<String, String> values, String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the record of the last backup lacks the field " + name);
        }
        return value;
    }

    private static Job job(String line) {
        String[] field = line.split("\t", -1);
        return new Job(field[0], field[1], field[2].equals("without"));
    }
}
