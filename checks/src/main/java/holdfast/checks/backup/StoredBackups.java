package holdfast.checks.backup;

import holdfast.model.proxmox.ClusterFiles;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    record Storage(String name, String type, boolean isRemote, String server, String key, boolean masterKey) {
        boolean encrypts() {
            return !key.equals("-");
        }
    }

    record Backup(String storage, int guest, Instant time, boolean encrypted) {}

    /**
     * Backups of one kind that do not count.
     *
     * @param newest the time of the newest one, if they are foreign or unopened
     */
    record Defect(String storage, int guest, String kind, Optional<Instant> newest) {
        String reason() {
            return DEFECTS.getOrDefault(kind, "");
        }

        boolean isForeign() {
            return kind.equals("foreign");
        }

        boolean isUnopened() {
            return kind.equals("unopened");
        }

        /** Whether one of the backups may be newer than {@code time}. */
        boolean mayBeAfter(Instant time) {
            return newest.map(time::isBefore).orElse(true);
        }

        String text() {
            return "a backup on %s %s".formatted(storage, reason());
        }
    }

    /**
     * A disk that vzdump skips.
     *
     * @param kind {@code system} for {@code backup=0} on a VM's boot disk or on all its disks, {@code data} for
     *     {@code backup=0} on another disk, {@code default} for a container's mount point without the option,
     *     {@code "bind"} for a writable bind or device mount point on the node's own disks, {@code share} for a
     *     raw mount or virtiofs share of them, which has no backup option
     * @param options a mount point's configuration without {@code backup}, or an empty string
     * @param isProtected whether the container's protection flag prevents changes to the mount point
     */
    record ExcludedDisk(int guest, String disk, String kind, String options, boolean isProtected) {
        String reason() {
            return switch (kind) {
                case "default" -> "has no backup option, so vzdump skips it";
                case "bind" -> "is a bind or device mount point, so vzdump skips it";
                case "share" -> "is on the node's own disks, and vzdump skips it";
                default -> "has backup=0";
            };
        }

        boolean isAccepted() {
            return kind.equals("data");
        }
    }

    private static final Map<String, String> DEFECTS = Map.of(
            "empty", "is empty or unfinished",
            "type", "belongs to another type of guest",
            "foreign", "belongs to another guest with the same ID",
            "unopened", "could not be opened, and the storage has backups of other guests with the same IDs",
            "future", "is dated in the future",
            "corrupt", "failed verification");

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
                    Perl.command(ClusterFiles.COMMON
                            + ScriptFile.beside(StoredBackups.class, "archive-owner.pl")
                            + ScriptFile.beside(StoredBackups.class, "stored-backups.pl")),
                    Duration.ofSeconds(30),
                    output -> output.ok()
                            ? read(Sections.parse(output.stdout()).finished())
                            : Reading.unknown("backup.stored: %s", output.errorMessage())),
            new CacheMode.Daily(
                    listing -> !listing.contains("\nsilent\t") && !listing.contains("\tunopened\t"),
                    CacheMode.Daily.Dating.LAST_SCAN_WITHOUT_IT,
                    StoredBackups::withGuestsDated));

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
        Map<String, List<String[]>> all = text.lines()
                .filter(ROW.asMatchPredicate())
                .map(line -> line.split("\t", -1))
                .collect(Collectors.groupingBy(row -> row[0]));
        Function<String, Stream<String[]>> rows = kind -> all.getOrDefault(kind, List.of()).stream();
        Map<Integer, Instant> created = new HashMap<>(lastAbsent);
        rows.apply("made")
                .forEach(row -> created.merge(
                        Integer.valueOf(row[1]), second(row[2]), BinaryOperator.maxBy(Comparator.naturalOrder())));
        Set<String> protectedGuests = rows.apply("protected").map(row -> row[1]).collect(Collectors.toSet());
        Stream<ExcludedDisk> disks = rows.apply("excluded")
                .map(row -> new ExcludedDisk(
                        Integer.parseInt(row[1]),
                        row[2],
                        row[3],
                        row.length > 4 ? row[4] : "",
                        protectedGuests.contains(row[1])));
        Stream<ExcludedDisk> shares = rows.apply("shared")
                .map(row -> new ExcludedDisk(
                        Integer.parseInt(row[1]), row[2] + "=" + row[3], "share", "", /* isProtected= */ false));
        return new StoredBackups(
                rows.apply("storage")
                        .map(row ->
                                new Storage(row[1], row[2], row[3].equals("away"), row[4], row[5], row[6].equals("1")))
                        .toList(),
                rows.apply("backup")
                        .map(row -> new Backup(row[1], Integer.parseInt(row[2]), second(row[3]), row[4].equals("1")))
                        .toList(),
                rows.apply("defect")
                        .map(row -> new Defect(
                                row[1],
                                Integer.parseInt(row[2]),
                                row[3],
                                row.length > 4 ? Optional.of(second(row[4])) : Optional.empty()))
                        .toList(),
                Stream.concat(disks, shares).toList(),
                byStorage(rows.apply("silent")),
                byStorage(rows.apply("host")),
                byStorage(rows.apply("unplaced")),
                Map.copyOf(created),
                rows.apply("known").map(row -> Integer.valueOf(row[1])).collect(Collectors.toUnmodifiableSet()));
    }

    private static Map<String, String> byStorage(Stream<String[]> rows) {
        return rows.collect(Collectors.toUnmodifiableMap(row -> row[1], row -> row[2], (first, last) -> last));
    }

    private static Instant second(String text) {
        return Instant.ofEpochSecond(Long.parseLong(text));
    }
}
