package holdfast.operation.maintenance;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A package that an upgrade installs, replaces or removes.
 *
 * @param before the installed version; empty for a new package
 * @param after the new version; empty for a removed package, and the same for one that is only configured
 */
public record PackageChange(String name, String before, String after) {

    private static final Pattern INSTALL = Pattern.compile("Inst (\\S+) (?:\\[(\\S+)] )?\\((\\S+) .*");
    private static final Pattern REMOVE = Pattern.compile("(?:Remv|Purg) (\\S+) \\[(\\S+)].*");
    private static final Pattern SUMMARY = Pattern.compile("(?m)^\\d+ upgraded, \\d+ newly installed.*");

    /** Without these, the node is no Proxmox VE node or Backup Server, or holdfast cannot log in. */
    private static final Set<String> ESSENTIAL = Set.of(
            "proxmox-ve",
            "pve-manager",
            "pve-cluster",
            "proxmox-backup",
            "proxmox-backup-server",
            "openssh-server",
            "sudo");

    /** A new major version of these is a release upgrade, which has its own procedure. */
    private static final Set<String> RELEASES = Set.of("proxmox-ve", "pve-manager", "base-files", "ceph-base");

    /**
     * Parses the output of {@code apt-get --simulate}.
     *
     * @throws IllegalArgumentException if it is incomplete or has an action that is not recognized
     */
    public static List<PackageChange> simulated(String output) {
        if (!SUMMARY.matcher(output).find()) {
            throw new IllegalArgumentException("apt-get printed no summary");
        }
        List<PackageChange> changes = new ArrayList<>();
        for (String line : output.lines()
                .filter(line -> line.matches("(?:Inst|Remv|Purg) .*"))
                .toList()) {
            Matcher install = INSTALL.matcher(line);
            Matcher remove = REMOVE.matcher(line);
            if (install.matches()) {
                changes.add(
                        new PackageChange(install.group(1), Objects.toString(install.group(2), ""), install.group(3)));
            } else if (remove.matches()) {
                changes.add(new PackageChange(remove.group(1), remove.group(2), ""));
            } else {
                throw new IllegalArgumentException("unrecognized output of apt-get: " + line);
            }
        }
        return changes;
    }

    /** Compares two lists with one package and its version per line. */
    static List<PackageChange> between(String before, String after) {
        Map<String, String> old = versions(before);
        Map<String, String> now = versions(after);
        return Stream.concat(old.keySet().stream(), now.keySet().stream())
                .distinct()
                .sorted()
                .map(name -> new PackageChange(name, old.getOrDefault(name, ""), now.getOrDefault(name, "")))
                .filter(change -> !change.before().equals(change.after()))
                .toList();
    }

    private static Map<String, String> versions(String list) {
        return list.lines()
                .map(line -> line.split(" "))
                .filter(words -> words.length == 2)
                .collect(Collectors.toMap(words -> words[0], words -> words[1], (first, second) -> first));
    }

    /** Returns why holdfast does not make this change. */
    public Optional<String> refusal() {
        if (after.isEmpty() && ESSENTIAL.contains(name)) {
            return Optional.of(
                    "the upgrade would remove %s; correct the repositories, and check with: apt-get --simulate dist-upgrade"
                            .formatted(name));
        }
        if (RELEASES.contains(name)
                && !before.isEmpty()
                && !after.isEmpty()
                && !major(before).equals(major(after))) {
            return Optional.of(
                    "the upgrade would change the major release of %s from %s to %s; follow the release's upgrade guide, or correct the repositories"
                            .formatted(name, before, after));
        }
        return Optional.empty();
    }

    private static String major(String version) {
        return version.replaceFirst("^\\d+:", "").replaceFirst("\\D.*", "");
    }

    /** Whether an earlier upgrade left the package unconfigured. */
    public boolean isUnfinished() {
        return before.equals(after);
    }

    /** Whether the operator must see it even in a short list. */
    public boolean needsAttention() {
        return after.isEmpty() || isUnfinished();
    }

    public String describe() {
        return before.isEmpty()
                ? "%s %s (new)".formatted(name, after)
                : after.isEmpty()
                        ? "%s %s (removed)".formatted(name, before)
                        : isUnfinished()
                                ? "%s %s (not fully installed)".formatted(name, before)
                                : "%s %s -> %s".formatted(name, before, after);
    }
}
