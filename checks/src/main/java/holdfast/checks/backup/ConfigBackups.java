package holdfast.checks.backup;

import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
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
 * @param recorded the number of backups that the script has made and not yet deleted
 * @param lastError the error of the run after it; empty if there was none
 * @param isScheduled whether a timer makes a backup each day
 * @param isScriptUntested whether the script was changed after the last successful run
 * @param others other scheduled jobs that copy files
 * @param exposed the backups that other users can read
 */
record ConfigBackups(
        Optional<ConfigBackup> last,
        int recorded,
        String lastError,
        boolean isScheduled,
        boolean isScriptUntested,
        List<Job> others,
        ExposedBackups exposed) {

    /**
     * One backup.
     *
     * @param to the destination directory
     * @param file its file name there
     * @param state what the node found at that place
     * @param size its original size in bytes
     * @param sizeNow its present size, if the state is {@link FileState#RESIZED}
     * @param keep the number of backups that are retained
     * @param recipients the keys that decrypt it; empty if it is not encrypted
     */
    record ConfigBackup(
            Instant made,
            String to,
            String file,
            FileState state,
            String size,
            String sizeNow,
            String keep,
            Set<String> recipients) {
        ConfigBackup {
            recipients = Set.copyOf(recipients);
        }

        /** Returns {@link #keep} as a number; 0 if it is none. */
        int keptCount() {
            return keep.matches("\\d{1,6}") ? Integer.parseInt(keep) : 0;
        }

        /** Returns what is wrong with the file; empty if nothing is known to be. */
        Optional<Damage> damage() {
            return switch (state) {
                case NOT_MOUNTED -> Optional.of(new Damage("away", "is missing: the storage is not mounted"));
                case DELETED -> Optional.of(new Damage("gone", "no longer exists"));
                case RESIZED ->
                    Optional.of(new Damage("size", "has %s bytes instead of the original %s".formatted(sizeNow, size)));
                case INTACT, REMOTE, UNREACHABLE -> Optional.empty();
            };
        }
    }

    /** What a scan finds at the place of a backup. */
    enum FileState {
        INTACT,
        /** It is on another machine, which a scan does not query. */
        REMOTE,
        /** Its storage did not respond. */
        UNREACHABLE,
        /** Its directory is missing too. */
        NOT_MOUNTED,
        DELETED,
        RESIZED
    }

    /**
     * What is wrong with a backup's file.
     *
     * @param key identifies the fault in fingerprints and waivers, so it never changes
     */
    record Damage(String key, String description) {}

    /**
     * A backup job that holdfast did not set up.
     *
     * @param file the cron file or unit that defines it
     * @param program the backup program
     */
    record Job(String file, String program, EtcPve etcPve) {
        boolean excludesEtcPve() {
            return etcPve == EtcPve.WITHOUT;
        }
    }

    /** Whether a job's backups have {@code /etc/pve}. */
    enum EtcPve {
        /** The job certainly omits it. */
        WITHOUT,
        /** The job may copy it, which cannot be verified. */
        PERHAPS
    }

    /** One line of the record that the backup script writes. */
    private record Property(String name, @FieldSyntax(".*") String value) {}

    private static final RowFormat<Job> JOB = RowFormat.tabs(Job.class);
    private static final RowFormat<Property> PROPERTY = RowFormat.words(Property.class);

    private static final Probe<ConfigBackups> COMMAND = Probe.any(
                    "backup.copies",
                    Perl.command(PerlScript.beside(ConfigBackups.class, "copies.pl"), ExposedBackups.SCRIPT),
                    Duration.ofSeconds(40),
                    output -> output.ok()
                            ? of(Sections.parse(output.stdout()).finished())
                            : Reading.unknown(
                                    "the state of the configuration backups could not be read: %s",
                                    output.errorMessage()))
            .withSources("Configuration backups: `/etc/holdfast/backup.sh`, `/var/lib/holdfast-backup`, the"
                    + " permissions of unencrypted backups, cron jobs, systemd timers, and the disk of a local"
                    + " `backup.to`");

    static final Probe<ConfigBackups> PROBE = ExpectedLines.of(
            ExpectedLines.of(
                    COMMAND, "backup.copies", Map.of("last", "(?:made|to|file|size|keep) .+|recipients(?: .*)?")),
            "backup.copies",
            "others",
            JOB);

    ConfigBackups {
        others = List.copyOf(others);
    }

    private static Reading<ConfigBackups> of(Sections sections) {
        return Reading.known(new ConfigBackups(
                text(sections, "last").isBlank() ? Optional.empty() : Optional.of(lastBackup(sections)),
                sections.section("recorded")
                        .map(count -> Integer.valueOf(count.text().strip()))
                        .orElse(0),
                text(sections, "trouble").strip(),
                text(sections, "timer").strip().equals("on"),
                !text(sections, "untested").strip().equals("no"),
                JOB.recognized(text(sections, "others")),
                ExposedBackups.of(sections)));
    }

    private static String text(Sections sections, String name) {
        return sections.section(name)
                .orElseThrow(() -> new IllegalArgumentException(name + " is missing from the output"))
                .text();
    }

    private static ConfigBackup lastBackup(Sections sections) {
        Map<String, String> values = new HashMap<>();
        PROPERTY.recognized(text(sections, "last"))
                .forEach(line -> values.put(line.name(), line.value().strip()));
        String size = value(values, "size");
        String to = value(values, "to");
        Optional<Sections.Section> file = sections.section("file");
        FileState state = file.map(found -> stateOf(found, size)).orElse(FileState.REMOTE);
        if (to.startsWith("/") && state == FileState.REMOTE) {
            throw new IllegalArgumentException("the node did not report whether %s exists".formatted(to));
        }
        return new ConfigBackup(
                Instant.parse(value(values, "made")),
                to,
                value(values, "file"),
                state,
                size,
                file.map(found -> found.text().strip()).orElse(""),
                value(values, "keep"),
                Stream.of(value(values, "recipients").split(" "))
                        .filter(recipient -> !recipient.isEmpty())
                        .collect(Collectors.toSet()));
    }

    /** The section has the file's present size, or a word that says why it has none. */
    private static FileState stateOf(Sections.Section file, String originalSize) {
        if (!file.ok()) {
            return FileState.UNREACHABLE;
        }
        String found = file.text().strip();
        return switch (found) {
            case "" -> FileState.REMOTE;
            case "away" -> FileState.NOT_MOUNTED;
            case "gone" -> FileState.DELETED;
            default -> found.equals(originalSize) ? FileState.INTACT : FileState.RESIZED;
        };
    }

    private static String value(Map<String, String> values, String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the record of the last backup is missing the field " + name);
        }
        return value;
    }
}
