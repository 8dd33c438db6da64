package holdfast.checks.storage;

import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the node's ZFS pools, by name. */
record ZfsPools(Map<String, ZfsPool> all, List<String> unrecognized) implements Partial {

    static final Probe<ZfsPools> PROBE = Probe.command(
                    "storage.zfs",
                    Perl.command(PerlScript.beside(ZfsPools.class, "zfs.pl")),
                    Duration.ofSeconds(30),
                    output -> of(Sections.parse(output.stdout()).finished()))
            .withSources("ZFS pools: `zpool status` and `zfs list`");

    private static final Pattern SPACE = Pattern.compile("([^\t]+)\t(\\d+)\t(\\d+)\t(\\d{1,11})");
    private static final Pattern STATUS = Pattern.compile("(?s)status: (.*?)(?:\\.\\s|$)");
    private static final Pattern SCAN = Pattern.compile("(?m)^ +(?:scan|scrub): (.*)");
    private static final Pattern CONFIG =
            Pattern.compile("\nconfig:\\s+NAME +STATE +READ +WRITE +CKSUM\n((?:\t.*\n)++)\\s*(errors: .*)");
    private static final String FAILED = "DEGRADED|FAULTED|OFFLINE|REMOVED|UNAVAIL";
    private static final Pattern DEVICE =
            Pattern.compile("\\s+(\\S.*?) +(ONLINE|" + FAILED + ")((?: +\\d[\\d.]*[KMGTPE]?){3})(?: .*)?");
    private static final Pattern SPARE = Pattern.compile("\\s+(\\S.*?) +(AVAIL|INUSE|" + FAILED + ")()(?: .*)?");

    private static ZfsPools of(Sections sections) {
        Set<String> names = Set.copyOf(sections.required("pools").lines().toList());
        if (names.isEmpty() && sections.section("status").isEmpty()) {
            return new ZfsPools(Map.of(), List.of());
        }
        StorageFaults health = new StorageFaults();
        Map<String, ZfsPool.Dataset> roots = roots(sections, health);
        Map<String, String> problems = blocks(sections, "problems", health);
        Map<String, ZfsPool> pools = new TreeMap<>();
        blocks(sections, "status", health).forEach((name, block) -> {
            Matcher config = CONFIG.matcher(block);
            boolean hasConfig = config.find();
            if (!hasConfig) {
                health.unrecognized("zpool status", "no devices or no error summary for " + name);
            }
            pools.put(
                    name,
                    new ZfsPool(
                            name,
                            Optional.ofNullable(problems.get(name)).map(ZfsPools::condition),
                            SCAN.matcher(block)
                                    .results()
                                    .map(scan -> scan.group(1))
                                    .toList(),
                            hasConfig ? devices(config.group(1).lines().toList(), health) : List.of(),
                            hasConfig && !config.group(2).equals("errors: No known data errors")
                                    ? Optional.of(config.group(2))
                                    : Optional.empty(),
                            Optional.ofNullable(roots.get(name))));
        });
        if (!names.equals(pools.keySet()) || !names.equals(roots.keySet()) || !names.containsAll(problems.keySet())) {
            health.unrecognized("ZFS", "the kernel, zpool status and zfs list report different pools");
        }
        return new ZfsPools(pools, health.unrecognized());
    }

    private static Map<String, ZfsPool.Dataset> roots(Sections sections, StorageFaults health) {
        Map<String, ZfsPool.Dataset> roots = new HashMap<>();
        health.eachLine(sections, "space", line -> {
            Matcher row = SPACE.matcher(line);
            if (row.matches()) {
                long total = Long.parseLong(row.group(2)) + Long.parseLong(row.group(3));
                roots.put(
                        row.group(1),
                        new ZfsPool.Dataset(
                                StorageFaults.percent(row.group(2), Long.toString(total)),
                                Instant.ofEpochSecond(Long.parseLong(row.group(4)))));
            } else {
                health.unrecognized("zfs list", line);
            }
        });
        return roots;
    }

    /** Splits the output of {@code zpool status} by pool. */
    private static Map<String, String> blocks(Sections sections, String section, StorageFaults health) {
        String text = health.text(sections, section).orElse("");
        if (text.strip().equals("all pools are healthy")) {
            return Map.of();
        }
        List<String> blocks = List.of(text.split("(?m)^ *pool: ", -1));
        if (blocks.size() == 1 || !blocks.getFirst().isBlank()) {
            health.unrecognized("zpool status", text.isBlank() ? "no output" : blocks.getFirst());
        }
        Map<String, String> byName = new TreeMap<>();
        blocks.stream()
                .skip(1)
                .forEach(
                        block -> byName.put(block.lines().findFirst().orElse("").strip(), block));
        return byName;
    }

    private static String condition(String block) {
        Matcher status = STATUS.matcher(block);
        return status.find() ? status.group(1).replaceAll("\\s+", " ") : "";
    }

    private static List<ZfsPool.Device> devices(List<String> rows, StorageFaults health) {
        List<ZfsPool.Device> devices = new ArrayList<>();
        Pattern format = DEVICE;
        for (int i = 0; i < rows.size(); i++) {
            String row = rows.get(i);
            Matcher device = format.matcher(row);
            if (row.matches("\t(?:dedup|special|logs|cache|spares)\\s*")) {
                format = row.startsWith("\tspares") ? SPARE : DEVICE;
            } else if (device.matches()) {
                String errors = device.group(3).strip();
                devices.add(new ZfsPool.Device(
                        device.group(1),
                        device.group(2),
                        errors.isEmpty() ? List.of() : List.of(errors.split(" +")),
                        i + 1 == rows.size() || indentation(rows.get(i + 1)) <= indentation(row)));
            } else {
                health.unrecognized("zpool status", row);
            }
        }
        return List.copyOf(devices);
    }

    private static int indentation(String row) {
        return row.length() - row.stripLeading().length();
    }
}
