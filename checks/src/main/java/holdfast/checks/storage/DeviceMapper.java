package holdfast.checks.storage;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.model.policy.Waiver;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the lines of {@code dmsetup status} (Linux, Documentation/admin-guide/device-mapper). */
final class DeviceMapper {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_POOL_LENGTH = 80;

    private static final String INSPECT = "show the volumes: lvs -a -o name,devices,lv_health_status,sync_percent";
    private static final String REPAIR =
            "add a new disk to the volume group, then repair the volume: lvconvert --repair VG/LV";

    /**
     * A status that indicates a fault.
     *
     * @param key the fingerprint key
     * @param status matches the start of the target's name and status
     */
    private record Rule(String key, Pattern status, Severity severity, String text, List<String> advice) {
        Rule(String key, String status, Severity severity, String text, String... advice) {
            this(key, Pattern.compile(status), severity, text, List.of(advice));
        }
    }

    /** The first match counts. */
    private static final List<Rule> FAULTS = List.of(
            new Rule(
                    "thin-pool-failed",
                    "thin-pool (?:Fail|Error|.* (?:ro|needs_check)\\b)",
                    Severity.CRITICAL,
                    "thin pool %s no longer accepts writes",
                    INSPECT),
            new Rule(
                    "volume-failed",
                    "error$|\\S+ (?:Fail|Error)$|striped .* A*D[AD]*$|cache .* (?:ro|needs_check)\\b|writecache -?[1-9]",
                    Severity.CRITICAL,
                    "volume %s has failed",
                    INSPECT),
            new Rule(
                    "volume-degraded",
                    "raid \\S+ \\d+ [Aa]*[D-]|raid .* D$|mirror .* 1 A*[DFSRU]|mirror .* disk \\S+ [DF]$",
                    Severity.HIGH,
                    "a device of volume %s has failed or is missing",
                    INSPECT,
                    REPAIR),
            new Rule(
                    "volume-not-in-sync",
                    "raid \\S+ \\d+ A*a|mirror .* (\\d+)/(?!\\1 )\\d+ ",
                    Severity.MEDIUM,
                    "the devices of volume %s are not in sync",
                    INSPECT),
            new Rule(
                    "path-failed",
                    "multipath .* \\d+:\\d+ F ",
                    Severity.MEDIUM,
                    "a path of multipath device %s has failed",
                    "show the paths: multipath -ll"),
            new Rule(
                    "snapshot-invalid",
                    "snapshot(?:-merge)? (?:Invalid|Overflow|Merge failed)",
                    Severity.MEDIUM,
                    "snapshot %s is invalid",
                    INSPECT),
            new Rule(
                    "checksum-errors",
                    "integrity [1-9]|verity C",
                    Severity.MEDIUM,
                    "volume %s has checksum errors",
                    INSPECT));

    private static final Pattern HEALTHY = Pattern.compile(
            String.join(
                    "|",
                    "linear|crypt|zero|snapshot-origin|verity V.*",
                    "(?:thin|snapshot|snapshot-merge|writecache|integrity) [\\d /-]+",
                    "striped [\\d :]+ A+",
                    "raid raid\\w+ \\d+ A+ \\d+/\\d+ (?:idle|frozen|check|repair|reshape|resync|recover) [\\d ]+[Aa-]?",
                    "mirror [\\d :/]+ A+ (?:1 core|3 disk \\S+ A)",
                    "multipath [\\d :AED]+",
                    "cache .* rw -",
                    "vdo \\S+ normal .*",
                    "thin-pool \\d+ \\d+/\\d+ \\d+/\\d+ [\\d-]+ rw (?:ignore_discard|(?:no_)?discard_passdown) (?:error|queue)_if_no_space -(?: \\d+)?"));

    private static final Pattern LINE = Pattern.compile("(.+?): \\d+ \\d+ (.+)");
    private static final Pattern THIN_POOL = Pattern.compile("thin-pool \\d+ (\\d+)/(\\d+) (\\d+)/(\\d+) ");

    private static final Pattern OUT_OF_SPACE = Pattern.compile("thin-pool .* out_of_data_space (?!.*needs_check)");
    private static final Pattern ARRAY = Pattern.compile(": 0 \\d+ (?:raid )?(raid\\w+|mirror) ");

    private DeviceMapper() {}

    /** Returns the level if the volume is an array. */
    static Optional<String> level(String line) {
        return ARRAY.matcher(line).results().findFirst().map(array -> array.group(1));
    }

    static void parse(String line, StorageFaults health) {
        Matcher fields = LINE.matcher(line.strip());
        if (!fields.matches()) {
            // A device may have no table yet, and the last one may just have been removed.
            if (!line.strip().matches("\\S+:|No devices found")) {
                health.unrecognized("dmsetup status", line);
            }
            return;
        }
        String name = Clean.line(fields.group(1).replaceFirst("-tpool$", ""), FINGERPRINT_POOL_LENGTH);
        String status = fields.group(2);
        if (OUT_OF_SPACE.matcher(status).lookingAt()) {
            outOfSpace(name, health);
            return;
        }
        for (Rule rule : FAULTS) {
            if (rule.status().matcher(status).lookingAt()) {
                health.fault(
                        FaultId.of(rule.key(), name),
                        rule.severity(),
                        rule.text().formatted(name),
                        rule.advice().toArray(String[]::new));
                return;
            }
        }
        if (!HEALTHY.matcher(status).matches()) {
            health.unrecognized("dmsetup status", line);
        }
        Matcher pool = THIN_POOL.matcher(status);
        if (pool.lookingAt()) {
            usage(name, "data", StorageFaults.percent(pool.group(3), pool.group(4)), "-L +SIZE", health);
            usage(
                    name,
                    "metadata",
                    StorageFaults.percent(pool.group(1), pool.group(2)),
                    "--poolmetadatasize +1G",
                    health);
        }
    }

    private static void usage(String name, String part, long percent, String option, StorageFaults health) {
        if (percent >= StorageFaults.FULL) {
            health.fault(
                    FaultId.of("thin-pool-full", name, part)
                            .qualified(percent >= StorageFaults.CRITICALLY_FULL ? Waiver.URGENT : ""),
                    percent >= StorageFaults.CRITICALLY_FULL ? Severity.CRITICAL : Severity.HIGH,
                    "thin pool %s has used %s%% of its %s space: guests can no longer write once it is full"
                            .formatted(name, percent, part),
                    "show the usage: lvs -a -o name,size,data_percent,metadata_percent",
                    "extend the pool: lvextend %s %s".formatted(option, volume(name)));
        }
    }

    /** No disk has failed, and the pool accepts writes again as soon as it has space. */
    private static void outOfSpace(String name, StorageFaults health) {
        health.fault(
                FaultId.of("thin-pool-failed", name).qualified(Waiver.OUT_OF_SPACE),
                Severity.CRITICAL,
                "thin pool %s is full, so the writes of its guests fail".formatted(name),
                "show the usage, and the free space of the volume group: lvs -o name,size,data_percent,metadata_percent,vg_free",
                "if the volume group has free space, extend the pool: lvextend -L +SIZE " + volume(name),
                "if it has none, delete snapshots or unused disks, or run fstrim in the guests whose disks have the discard option",
                "afterward, check the file systems of the guests, because writes may have been lost; for a stopped container: pct fsck VMID");
    }

    /** Returns VG/LV for the name of a device, in which LVM doubles the hyphens of both. */
    private static String volume(String device) {
        return Shell.word(device.replaceFirst("(?<!-)((?:--)*)-(?!-)", "$1/").replace("--", "-"));
    }
}
