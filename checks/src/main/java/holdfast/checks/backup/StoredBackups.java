package holdfast.checks.backup;

import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.KeywordLine;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The guest backups that a node can see. Listing them starts pvesh and queries backup servers, so the result is cached
 * for the day.
 *
 * @param storages the storages that can hold backups
 * @param backups the newest usable backup of each guest on each storage
 * @param defects listed backups that do not count
 * @param excluded disks that vzdump skips
 * @param unreachable by storage, why its backups could not be listed
 * @param hosts by storage, the other member on which its server runs
 * @param unknownLocation by storage, its file system type, if that is not known to be local or remote
 * @param created for each guest, the latest time after which it is known to have been created
 * @param known the guests that existed when the backups were listed
 */
record StoredBackups(
        List<Storage> storages,
        List<Backup> backups,
        List<Defect> defects,
        List<ExcludedDisk> excluded,
        Map<String, String> unreachable,
        Map<String, String> hosts,
        Map<String, String> unknownLocation,
        Map<Integer, Instant> created,
        Set<Integer> known) {

    /**
     * A backup storage.
     *
     * @param type such as {@code pbs} or {@code dir}
     * @param isRemote whether it is on a machine other than the reporting node
     * @param server its address, or its name if that does not resolve; {@code -} without a server
     * @param key the fingerprint of the encryption key; {@code -} without a key, {@code 1} if the fingerprint is not
     *     known
     * @param masterKey whether each backup contains the key, encrypted with a master key
     */
    record Storage(
            String name,
            String type,
            @FieldFlag(yes = "away", no = "here") boolean isRemote,
            String server,
            String key,
            boolean masterKey) {
        boolean encrypts() {
            return !key.equals("-");
        }
    }

    record Backup(String storage, int guest, Instant time, boolean encrypted) {}

    /** Why a backup does not count. Fingerprints store these names. */
    enum Flaw {
        EMPTY("is empty or unfinished"),
        TYPE("belongs to another type of guest"),
        FOREIGN("belongs to another guest with the same ID"),
        UNOPENED("could not be opened, and the storage has backups of other guests with the same IDs"),
        FUTURE("is dated in the future"),
        CORRUPT("failed verification");

        private final String reason;

        Flaw(String reason) {
            this.reason = reason;
        }
    }

    /**
     * Backups of one kind that do not count.
     *
     * @param newest the time of the newest one, if they are foreign or unopened
     */
    record Defect(String storage, int guest, Flaw kind, Optional<Instant> newest) {
        String reason() {
            return kind.reason;
        }

        boolean isForeign() {
            return kind == Flaw.FOREIGN;
        }

        boolean isUnopened() {
            return kind == Flaw.UNOPENED;
        }

        /** Whether one of the backups may be newer than {@code time}. */
        boolean mayBeAfter(Instant time) {
            return newest.map(time::isBefore).orElse(true);
        }

        String text() {
            return "a backup on %s %s".formatted(storage, reason());
        }
    }

    /** Why vzdump skips a disk. Fingerprints store these names. */
    enum Exclusion {
        /** {@code backup=0} on a VM's boot disk, or on all its disks. */
        SYSTEM,
        /** {@code backup=0} on another disk. */
        DATA,
        /** A container's mount point without the option. */
        DEFAULT,
        /** A writable bind or device mount point on the node's own disks. */
        BIND,
        /** A raw mount or virtiofs share of the node's own disks, which has no backup option. */
        SHARE
    }

    /**
     * A disk that vzdump skips.
     *
     * @param options a mount point's configuration without {@code backup}, or an empty string
     * @param isProtected whether the container's protection flag prevents changes to the mount point
     */
    record ExcludedDisk(int guest, String disk, Exclusion kind, String options, boolean isProtected) {
        String reason() {
            return switch (kind) {
                case DEFAULT -> "has no backup option, so vzdump skips it";
                case BIND -> "is a bind or device mount point, so vzdump skips it";
                case SHARE -> "is on the node's own disks, and vzdump skips it";
                case SYSTEM, DATA -> "has backup=0";
            };
        }

        boolean isAccepted() {
            return kind == Exclusion.DATA;
        }
    }

    private record DiskRow(
            int guest,
            String disk,
            Exclusion kind,
            @FieldSyntax(".*") String options) {}

    private record ShareRow(int guest, String option, String path) {}

    private record StorageNote(
            String storage, @FieldSyntax(".*") String text) {}

    private record Creation(int guest, Instant time) {}

    private record GuestRow(int guest) {}

    /** Fields are separated by tabs. */
    private static final Pattern ROW = Pattern.compile(String.join(
                    "|",
                    "storage \\S+ \\S+ (?:away|here) \\S+ [-0-9a-fA-F:]+ [01]",
                    "backup \\S+ \\d{1,9} \\d{1,12} [01]",
                    "defect \\S+ \\d{1,9} (?:empty|type|foreign|unopened|future|corrupt)(?: \\d{1,12})?",
                    "excluded \\d{1,9} \\w+ (?:system|data|default|bind)(?: .+)?",
                    "shared \\d{1,9} [\\w.]+ /[!-~]*",
                    "(?:silent|host|unplaced) \\S+ .*",
                    "made \\d{1,9} \\d{1,12}",
                    "(?:known|protected) \\d{1,9}")
            .replace(' ', '\t'));

    static final Probe<StoredBackups> COMMAND = Probe.recalling(
            Probe.any(
                            "backup.stored",
                            Perl.command(PerlScript.beside(StoredBackups.class, "stored-backups.pl")),
                            Duration.ofSeconds(30),
                            output -> output.ok()
                                    ? read(Sections.parse(output.stdout()).finished())
                                    : Reading.unknown("backup.stored: %s", output.errorMessage()))
                    .withSources("Guest backups: `/etc/pve/storage.cfg`, the storages' content (`pvesh get"
                            + " /nodes/NODE/storage/NAME/content`) and `/var/log/pve/tasks/index`"),
            new CacheMode.Daily(
                            listing -> !listing.contains("\nsilent\t") && !listing.contains("\tunopened\t"),
                            CacheMode.Daily.Dating.LAST_SCAN_WITHOUT_IT,
                            StoredBackups::withGuestsDated)
                    .reusedByFix());

    static final Probe<StoredBackups> PROBE =
            ExpectedLines.of(COMMAND, "backup.stored", Map.of("backups", ROW.pattern()));

    /** A clone has the creation time of its source, and its task has the source's VMID. Only earlier scans can date it. */
    private static String withGuestsDated(String output) {
        return Sections.parse(output)
                .finished()
                .required("backups")
                .lines()
                .filter(line -> line.startsWith("known\t"))
                .map(line -> line.substring(line.indexOf('\t') + 1) + "\n")
                .collect(Collectors.joining("", output + "#: " + CacheMode.Daily.DATED + "\n", "#= 0\n"));
    }

    private static Reading<StoredBackups> read(Sections sections) {
        List<String> guests =
                sections.text(CacheMode.Daily.DATED).orElse("").lines().toList();
        List<Instant> times = CacheMode.Daily.firstSeen(sections);
        Map<Integer, Instant> lastAbsent = new HashMap<>();
        for (int i = 0; i < Math.min(guests.size(), times.size() - 1); i++) {
            lastAbsent.put(Integer.valueOf(guests.get(i)), times.get(i + 1));
        }
        return sections.text("backups").map(text -> parse(text, lastAbsent));
    }

    private static StoredBackups parse(String text, Map<Integer, Instant> lastAbsent) {
        List<KeywordLine> lines =
                text.lines().filter(ROW.asMatchPredicate()).map(KeywordLine::of).toList();
        Map<Integer, Instant> created = new HashMap<>(lastAbsent);
        for (Creation made : rows(lines, "made", Creation.class)) {
            created.merge(made.guest(), made.time(), BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
        Set<Integer> protectedGuests = guests(lines, "protected");
        List<ExcludedDisk> excluded = new ArrayList<>();
        for (DiskRow row : rows(lines, "excluded", DiskRow.class)) {
            excluded.add(new ExcludedDisk(
                    row.guest(), row.disk(), row.kind(), row.options(), protectedGuests.contains(row.guest())));
        }
        for (ShareRow row : rows(lines, "shared", ShareRow.class)) {
            excluded.add(new ExcludedDisk(
                    row.guest(), row.option() + "=" + row.path(), Exclusion.SHARE, "", /* isProtected= */ false));
        }
        return new StoredBackups(
                rows(lines, "storage", Storage.class),
                rows(lines, "backup", Backup.class),
                rows(lines, "defect", Defect.class),
                List.copyOf(excluded),
                byStorage(lines, "silent"),
                byStorage(lines, "host"),
                byStorage(lines, "unplaced"),
                Map.copyOf(created),
                guests(lines, "known"));
    }

    private static <T extends Record> List<T> rows(List<KeywordLine> lines, String keyword, Class<T> type) {
        return lines.stream()
                .filter(line -> line.keyword().equals(keyword))
                .map(line -> RowFormat.tabsAndRest(type).parse(line.rest()).orElseThrow())
                .toList();
    }

    private static Map<String, String> byStorage(List<KeywordLine> lines, String keyword) {
        return rows(lines, keyword, StorageNote.class).stream()
                .collect(Collectors.toUnmodifiableMap(StorageNote::storage, StorageNote::text, (first, last) -> last));
    }

    private static Set<Integer> guests(List<KeywordLine> lines, String keyword) {
        return rows(lines, keyword, GuestRow.class).stream()
                .map(GuestRow::guest)
                .collect(Collectors.toUnmodifiableSet());
    }
}
