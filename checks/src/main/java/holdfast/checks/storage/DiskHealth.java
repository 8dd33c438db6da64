package holdfast.checks.storage;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The SMART status of disks and the status of ZFS pools. These queries are slow, so a result without faults is cached
 * for the day.
 *
 * @param healthy the number of disks that passed their self-assessment
 * @param unreported the number of disks that reported none: asleep, virtual, or behind a controller
 * @param pools the ZFS pools whose usage is known
 * @param zfs separate from {@code smart}, because a container ignores its host's pools
 */
record DiskHealth(int healthy, int unreported, Health smart, List<String> pools, Health zfs) implements Partial {

    /** The bits of smartctl's exit status for a failing disk and for attributes below their thresholds. */
    private static final int FAILING = 8 | 16;

    /** The bits for a disk that did not respond. */
    private static final int NO_RESPONSE = 1 | 2 | 4;

    /** The highest exit status of {@code smartctl -H}. */
    private static final int HIGHEST = 63;

    private static final Pattern DISK = Pattern.compile("(\\S+) (\\d{1,3})");
    private static final Pattern USAGE = Pattern.compile("(.+)\t(\\d{1,3})");
    private static final Pattern STATUS = Pattern.compile("(?s)status: (.*?)(?:\\.\\s|$)");

    /** Conditions that endanger no data. ZFS reports only one condition of a pool, so they can hide errors. */
    private static final Pattern HARMLESS = Pattern.compile(
            "One or more devices are configured to use a non-native block size|Mismatch between pool hostid and system hostid on imported pool");

    private static final Pattern ERRORS = Pattern.compile(
            "(?m)^errors: (?!No known data errors).*|^\\s+\\S+ +(?:ONLINE +(?!0 +0 +0\\b)\\d.*|(?:DEGRADED|FAULTED|OFFLINE|REMOVED|UNAVAIL)\\b.*)");

    static final String LOCAL_DISKS = ScriptFile.beside(DiskHealth.class, "local-disks.pl");

    static final Probe<DiskHealth> PROBE = Probe.recalling(
            Probe.command(
                    "storage.disks",
                    Perl.command(LOCAL_DISKS + ScriptFile.beside(DiskHealth.class, "disks.pl")),
                    Duration.ofSeconds(30),
                    output -> of(output.stdout())),
            new CacheMode.Daily(output -> of(output).isFaultless()));

    @Override
    public List<String> unrecognized() {
        return Stream.concat(smart.unrecognized().stream(), zfs.unrecognized().stream())
                .toList();
    }

    private boolean isFaultless() {
        return smart.faults().isEmpty()
                && zfs.faults().isEmpty()
                && unrecognized().isEmpty();
    }

    private static DiskHealth of(String output) {
        Sections sections = Sections.parse(output).finished();
        Health smart = new Health();
        int healthy = 0;
        int unreported = 0;
        for (String line : smart.text(sections, "disks").orElse("").lines().toList()) {
            Matcher disk = DISK.matcher(line);
            int status = disk.matches() ? Integer.parseInt(disk.group(2)) : -1;
            if (status < 0 || status > HIGHEST) {
                smart.unrecognized(
                        "smartctl",
                        line.replace(" 124", " timed out").replace(" 127", " was not checked: install smartmontools"));
            } else if ((status & FAILING) != 0) {
                smart.fault(
                        FaultId.of("smart-failing", disk.group(1)),
                        Severity.HIGH,
                        "SMART predicts that disk %s will fail soon".formatted(Clean.line(disk.group(1), 20)),
                        "show the disk's SMART data: smartctl -a " + Shell.word("/dev/" + disk.group(1)),
                        "back up the disk's data, then replace the disk");
            } else if ((status & NO_RESPONSE) != 0) {
                unreported++;
            } else {
                healthy++;
            }
        }
        Health zfs = new Health();
        zfs.text(sections, "pools").ifPresent(text -> status(text, zfs));
        List<String> pools = new ArrayList<>();
        zfs.eachLine(sections, "full", line -> {
            Matcher pool = USAGE.matcher(line);
            if (pool.matches()) {
                pools.add(pool.group(1));
                zfs.usage(
                        FaultId.of("pool-full", pool.group(1)),
                        "ZFS pool " + Clean.line(pool.group(1), 60),
                        Integer.parseInt(pool.group(2)),
                        "show what uses the space: zfs list -o space -r " + Shell.word(pool.group(1)));
            } else if (!line.equals("no pools available")) {
                zfs.unrecognized("zpool list", line);
            }
        });
        return new DiskHealth(healthy, unreported, smart, List.copyOf(pools), zfs);
    }

    /** {@code zpool status -x} lists only pools with a problem. */
    private static void status(String text, Health health) {
        if (text.strip().matches("all pools are healthy|no pools available")) {
            return;
        }
        List<String> blocks = List.of(text.split("(?m)^\\s*pool: ", -1));
        if (blocks.size() == 1 || !blocks.getFirst().isBlank()) {
            health.unrecognized("zpool status -x", text.isBlank() ? "no output" : blocks.getFirst());
        }
        for (String block : blocks.subList(1, blocks.size())) {
            String pool = Clean.line(block.lines().findFirst().orElse("").strip(), 60);
            Matcher status = STATUS.matcher(block);
            boolean hasStatus = status.find();
            String problem = hasStatus ? status.group(1).replaceAll("\\s+", " ") : "no reason reported";
            if (HARMLESS.matcher(problem).matches()) {
                Matcher errors = ERRORS.matcher(block);
                if (!errors.find()) {
                    if (!block.contains("errors: No known data errors")) {
                        health.unrecognized("zpool status -x", "no error summary for " + pool);
                    }
                    continue;
                }
                problem = errors.group().strip().replaceAll("\\s+", " ");
            }
            // ZFS prints no code for every condition, so its own text, without counters, identifies the condition.
            String condition = hasStatus ? problem.replaceAll("\\b[\\d.]+[KMG]?\\b", "#") : "";
            health.fault(
                    FaultId.of("pool-problem", pool, condition),
                    Severity.MEDIUM,
                    "ZFS reports a problem with pool %s: %s".formatted(pool, Clean.line(problem, 200)),
                    "show the details: zpool status -v");
        }
    }
}
