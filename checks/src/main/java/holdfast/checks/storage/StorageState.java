package holdfast.checks.storage;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The current state of arrays, pools, file systems and storages.
 *
 * @param isContainer whether the disks belong to another machine; its arrays and pools are then ignored
 * @param arrays the level of each md array and LVM RAID volume
 * @param pools the state of each ZFS pool
 * @param inactive local storages of Proxmox VE whose usage is not known
 */
record StorageState(
        boolean isContainer,
        List<String> arrays,
        Map<String, String> pools,
        List<String> inactive,
        StorageFaults health)
        implements Partial {

    private static final Pattern POOL =
            Pattern.compile("(.+) (ONLINE|DEGRADED|FAULTED|OFFLINE|REMOVED|UNAVAIL|SUSPENDED)");
    private static final Pattern SPACE = Pattern.compile("\\S.* +\\d+ +\\d+ +-?\\d+ +(\\d{1,3})% (/.*)");
    private static final Pattern STORAGE =
            Pattern.compile("(?<name>\\S+) (?:directory /.*|usage (?<total>\\d+) (?<used>\\d+)|(?<inactive>inactive))");

    static final Probe<StorageState> PROBE = Probe.command(
                    "storage.state",
                    Perl.command(PerlScript.beside(StorageState.class, "state.pl")),
                    Duration.ofSeconds(15),
                    output -> of(Sections.parse(output.stdout()).finished()))
            .withSources("Arrays and free space: `/proc/mdstat`, `/proc/spl/kstat/zfs`, `/sys/fs/btrfs`,"
                    + " `/etc/pve/storage.cfg` and `df`");

    @Override
    public List<String> unrecognized() {
        return health.unrecognized();
    }

    private static StorageState of(Sections sections) {
        StorageFaults health = new StorageFaults();
        boolean isContainer = health.text(sections, "container").isPresent();
        List<String> arrays = new ArrayList<>();
        Map<String, String> pools = new TreeMap<>();
        if (!isContainer) {
            health.text(sections, "md").ifPresent(text -> arrays.addAll(MdStat.parse(text, health)));
            health.eachLine(sections, "zfs", line -> pool(line, pools, health));
            health.eachLine(sections, "btrfs", line -> btrfs(line, health));
            List<String> volumes = new ArrayList<>();
            health.eachLine(sections, "volumes", volumes::add);
            volumes.forEach(line -> DeviceMapper.parse(line, health));
            volumes.forEach(line -> DeviceMapper.level(line).ifPresent(arrays::add));
            if (volumes.isEmpty()
                    && sections.section("volumes").filter(Sections.Section::ok).isPresent()) {
                health.unrecognized("dmsetup status", "no output");
            }
        }
        space(sections, health);
        List<String> inactive = new ArrayList<>();
        health.eachLine(sections, "storages", line -> storage(line, inactive, health));
        return new StorageState(isContainer, List.copyOf(arrays), pools, List.copyOf(inactive), health);
    }

    private static void pool(String line, Map<String, String> pools, StorageFaults health) {
        Matcher pool = POOL.matcher(line);
        if (pool.matches()) {
            pools.put(pool.group(1), pool.group(2));
        } else {
            health.unrecognized("ZFS pool state", line);
        }
    }

    private static void btrfs(String line, StorageFaults health) {
        if (!line.matches("\\S+ \\d+")) {
            health.unrecognized("btrfs", line);
            return;
        }
        String uuid = line.substring(0, line.indexOf(' '));
        health.fault(
                FaultId.of("btrfs-device-missing", uuid),
                Severity.HIGH,
                "a device of btrfs file system %s is missing".formatted(Clean.line(uuid, TextSize.NAME)),
                "show the file system's devices: btrfs filesystem show " + Shell.word(uuid),
                "replace the device: btrfs replace start");
    }

    private static void space(Sections sections, StorageFaults health) {
        // df also lists the other file systems if it fails on one.
        List<String> lines = sections.section("space")
                .map(Sections.Section::text)
                .orElse("")
                .lines()
                .toList();
        if (health.text(sections, "space").isPresent() && lines.size() < 2) {
            health.unrecognized("df", "no file system is listed");
        }
        for (String line : lines) {
            Matcher row = SPACE.matcher(line);
            if (row.matches()) {
                health.usage(
                        FaultId.of("file-system-full", row.group(2)),
                        Clean.line(row.group(2), TextSize.NAME),
                        Integer.parseInt(row.group(1)),
                        StorageFaults.spaceAdvice(
                                "find the largest directories: du -xh --max-depth=2 %s | sort -h | tail"
                                        .formatted(Shell.word(row.group(2))),
                                row.group(2).matches("/|/var|/var/lib|/var/lib/pve-cluster")));
            } else if (!line.matches("Filesystem +1024-blocks +Used +Available +Capacity +Mounted on")) {
                health.unrecognized("df", line);
            }
        }
    }

    private static void storage(String line, List<String> inactive, StorageFaults health) {
        Matcher row = STORAGE.matcher(line);
        if (!row.matches()) {
            health.unrecognized("storages", line);
        } else if (row.group("inactive") != null) {
            inactive.add(Clean.line(row.group("name"), TextSize.NAME));
        } else if (row.group("total") != null) {
            health.usage(
                    FaultId.of("storage-full", row.group("name")),
                    "storage " + Clean.line(row.group("name"), TextSize.NAME),
                    StorageFaults.percent(row.group("used"), row.group("total")),
                    "list the storage's volumes: pvesm list " + Shell.word(row.group("name")));
        }
    }
}
