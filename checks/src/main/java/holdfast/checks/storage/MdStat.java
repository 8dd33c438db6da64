package holdfast.checks.storage;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses {@code /proc/mdstat} (Linux, drivers/md/md.c, md_seq_show). */
final class MdStat {

    private static final String SOURCE = "/proc/mdstat";

    private static final Pattern KNOWN_LINE = Pattern.compile(String.join(
            "|",
            "Personalities :.*",
            "unused devices: .*",
            "md\\S+ : (?:inactive|(?:active|broken)(?: \\((?:auto-)?read-only\\))? (?:raid(?:[01456]|10)|linear|multipath))"
                    + "(?: \\S+\\[\\d+](?:\\([WJFSR]\\))*)*+",
            "\\d+ blocks(?: super (?:[\\d.]+|external:\\S+|non-persistent))?"
                    + "(?: level \\d+,| \\d+[kK] (?:chunks|chunk,|rounding)| algorithm \\d+| \\d+ (?:near|far|offset)-copies)*+"
                    + "(?: \\[\\d{1,4}/\\d{1,4}] \\[[U_]+])?",
            "\\[[=>.]+] +(?:recovery|resync|reshape|check) *= *[\\d.]+% \\(\\d+/\\d+\\) finish=\\S+ speed=\\S+",
            "(?:resync|recover|reshape)=(?:DELAYED|PENDING|REMOTE)",
            "bitmap: .*"));

    private static final Pattern HEAD = Pattern.compile("(md\\S+) : (\\S+)(?: \\(\\S+\\))?(?: ([a-z]+\\d*)(?= ))?");
    private static final Pattern DISKS = Pattern.compile("\\[(\\d{1,4})/(\\d{1,4})] \\[[U_]+]");
    private static final Pattern PROGRESS = Pattern.compile("(recovery|resync) *= *([\\d.]+%)");

    private MdStat() {}

    /** Returns the level of each array. */
    static List<String> parse(String text, StorageFaults health) {
        text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !KNOWN_LINE.matcher(line).matches())
                .forEach(line -> health.unrecognized(SOURCE, line));
        if (!text.contains("unused devices: ")) {
            health.unrecognized(SOURCE, "the last line is missing");
        }
        List<String> levels = new ArrayList<>();
        for (String block : text.split("\n(?=\\S)")) {
            Matcher head = HEAD.matcher(block);
            // A container of firmware RAID metadata is always inactive. Its member arrays refer to it with a path.
            if (head.lookingAt() && !(head.group(2).equals("inactive") && block.matches("(?s).* external:\\w.*"))) {
                levels.add(String.valueOf(head.group(3)));
                array(head, block, health);
            }
        }
        return levels;
    }

    private static void array(Matcher head, String block, StorageFaults health) {
        String level = head.group(3) == null ? "" : head.group(3);
        String array = "RAID array " + Clean.line(head.group(1), TextSize.NAME)
                + (level.isEmpty() ? "" : " (%s)".formatted(Clean.line(level, TextSize.NAME)));
        String device = Shell.word("/dev/" + head.group(1));
        String inspect = "show the array's disks: mdadm --detail " + device;
        String wait = "wait for the synchronization to finish before you remove a disk or reboot: cat /proc/mdstat";
        Matcher disks = DISKS.matcher(block);
        boolean hasCount = disks.find();
        Matcher progress = PROGRESS.matcher(block);
        String done = progress.find() ? progress.group(2) : "";
        if (head.group(2).equals("broken")) {
            health.fault(FaultId.of("array-failed", device, level), Severity.CRITICAL, array + " has failed", inspect);
        } else if (head.group(2).equals("inactive")) {
            health.fault(FaultId.of("array-inactive", device, level), Severity.HIGH, array + " is inactive", inspect);
        } else if (hasCount
                && (!disks.group(1).equals(disks.group(2)) || disks.group().contains("_"))) {
            String degraded = "%s has only %s of %s disks".formatted(array, disks.group(2), disks.group(1));
            if (done.isEmpty()) {
                health.fault(
                        FaultId.of("array-degraded", device, level, disks.group()),
                        Severity.HIGH,
                        degraded,
                        inspect,
                        "add a new disk: mdadm --manage %s --add /dev/PARTITION".formatted(device));
            } else {
                health.fault(
                        FaultId.of("array-rebuilding", device, level, disks.group()),
                        Severity.MEDIUM,
                        degraded + " and is being rebuilt: " + done,
                        wait);
            }
        } else if (block.contains("(F)")) {
            health.fault(
                    FaultId.of("array-disk-failed", device, level),
                    Severity.MEDIUM,
                    array + " has a failed disk",
                    inspect);
        } else if (block.contains("(read-only)")) {
            health.fault(
                    FaultId.of("array-read-only", device, level), Severity.MEDIUM, array + " is read-only", inspect);
        } else if (!done.isEmpty()) {
            health.fault(
                    FaultId.of("array-syncing", device, level),
                    Severity.LOW,
                    array + " is being synchronized: " + done,
                    wait);
        } else if (!hasCount && !level.matches("raid0|linear")) {
            health.unrecognized(SOURCE, array + " has no disk count");
        }
    }
}
