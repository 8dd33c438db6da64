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
 * The copies that a node makes of its configuration.
 *
 * @param last the newest one that was opened and compared
 * @param trouble why the run after it failed; empty where it did not
 * @param isTimed whether a timer makes one each day
 * @param isScriptUntested whether the script was changed after the last successful run
 * @param others what else is run by the clock and copies files
 */
record Copies(Optional<Copy> last, String trouble, boolean isTimed, boolean isScriptUntested, List<Job> others) {

    /**
     * One copy.
     *
     * @param to the directory that it was put into
     * @param file its name there
     * @param lost what became of it; empty where it is there, or lies on another machine, which a scan does not ask
     * @param isSilent whether its storage does not answer, so that nobody can tell
     * @param keep how many are kept there
     * @param recipients whose keys open it; empty where it is not encrypted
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
     * Somebody else's copying.
     *
     * @param file where it is told to run
     * @param program what copies
     * @param isWithoutCluster whether it leaves out {@code /etc/pve} for certain
     */
    record Job(String file, String program, boolean isWithoutCluster) {}

    private static final Probe<Copies> COMMAND = Probe.any(
            "backup.copies",
            Perl.command(ScriptFile.beside(Copies.class, "copies.pl")),
            Duration.ofSeconds(15),
            output -> output.ok()
                    ? of(Sections.parse(output.stdout()).finished())
                    : Reading.unknown("the copies of the configuration cannot be told: %s", output.complaint()));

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
                .orElseThrow(() -> new IllegalArgumentException(name + " was not answered"))
                .text();
    }

    /** @param found the size of the file as it is there, or {@code gone}, {@code away} where its directory is missing too, {@code silent}; empty where it lies on another machine */
    private static Copy copy(String text, String found) {
        Map<String, String> values = new HashMap<>();
        text.lines().map(line -> (line + " ").split(" ", 2)).forEach(pair -> values.put(pair[0], pair[1].strip()));
        String size = value(values, "size");
        String to = value(values, "to");
        if (to.startsWith("/") && found.isEmpty()) {
            throw new IllegalArgumentException("whether %s is there was not answered".formatted(to));
        }
        return new Copy(
                Instant.parse(value(values, "made")),
                to,
                value(values, "file"),
                found.isEmpty() || found.equals(size) || found.equals(SILENT)
                        ? ""
                        : found.equals("away")
                                ? "is not there: the storage is not mounted"
                                : found.equals("gone")
                                        ? "is not there any more"
                                        : "has %s bytes there, and had %s".formatted(found, size),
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
            throw new IllegalArgumentException("the last copy is told without its " + name);
        }
        return value;
    }

    private static Job job(String line) {
        String[] field = line.split("\t", -1);
        return new Job(field[0], field[1], field[2].equals("without"));
    }
}
