package holdfast.operation.maintenance;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.CephStatus;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Whether Ceph has recovered. Health warnings are not used, because {@code noout} is one of them.
 *
 * @param faults why Ceph is not clean, the likely cause first
 * @param unavailable why guests may be unable to use their disks
 * @param down the OSDs that are down and not out
 * @param flags the flags of the cluster, such as {@code noup}, and those of single OSDs, such as {@code noup osd.1}
 */
public record CephRecovery(List<String> faults, List<String> unavailable, Set<String> down, Set<String> flags) {

    public static final CephRecovery ABSENT = new CephRecovery(List.of(), List.of(), Set.of(), Set.of());

    /** With any of these, Ceph does not become clean after an OSD has restarted. */
    private static final List<String> BLOCKING = List.of("norecover", "nobackfill", "noup");

    /** The states that do not reduce redundancy or availability (Ceph, "Placement Group States"). */
    private static final Set<String> HARMLESS =
            Set.of("active", "clean", "scrubbing", "deep", "snaptrim", "snaptrim_wait");

    /** A destroyed OSD has no UUID after its state (Ceph, OSDMap.cc). */
    public static final String OSD_COLUMNS =
            "awk '/^flags / { print } /^osd\\./ { print $1, $2, $3, ($NF ~ /exists/ ? $NF : $(NF - 1)) }'";

    /** The JSON form of the OSD map is too large for big clusters. */
    static final Probe<CephRecovery> PROBE = Probe.both(
            Probe.command(
                    "maintenance.ceph",
                    "ceph status -f json --connect-timeout 10",
                    Duration.ofSeconds(30),
                    Output::stdout),
            Probe.command(
                    "maintenance.osds",
                    "ceph osd dump --connect-timeout 10 | " + OSD_COLUMNS,
                    Duration.ofSeconds(30),
                    Output::stdout),
            CephRecovery::parse);

    public static CephRecovery parse(String statusJson, String osdLines) {
        JsonNode status;
        try {
            status = JsonMapper.shared().readTree(statusJson);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("ceph status is not valid JSON", e);
        }
        List<String> faults = new ArrayList<>();
        String health = status.path("health").path("status").asString("no health status");
        List<String> errors = status.path("health").path("checks").properties().stream()
                .filter(check -> !check.getValue().path("severity").asString("").equals("HEALTH_WARN")
                        && !check.getValue().path("muted").asBoolean(false))
                .map(Map.Entry::getKey)
                .toList();
        List<String> others = errors.stream()
                .filter(code -> !CephStatus.KEY_MIGRATION.contains(code))
                .toList();
        boolean isExpected = health.equals("HEALTH_ERR") && !errors.isEmpty() && others.isEmpty();
        if (!health.equals("HEALTH_OK") && !health.equals("HEALTH_WARN") && !isExpected) {
            faults.add("Ceph reports " + health + (others.isEmpty() ? "" : ": " + Plural.list(others, 6))
                    + "; see ceph health detail");
        }
        if (status.path("quorum").size()
                != status.path("monmap").path("num_mons").asInt(-1)) {
            faults.add("a Ceph monitor is out of quorum");
        }
        List<String> unavailable = new ArrayList<>();
        // Only the manager updates the states of the placement groups.
        if (!status.path("mgrmap").path("available").asBoolean(false)) {
            unavailable.add("Ceph has no active manager");
        }
        faults.addAll(unavailable);
        long unclean = status.path("pgmap").path("num_pgs").asLong(1);
        long inactive = unclean;
        for (JsonNode group : status.path("pgmap").path("pgs_by_state")) {
            List<String> states = List.of(group.path("state_name").asString("").split("\\+"));
            long count = group.path("count").asLong(0);
            unclean -= HARMLESS.containsAll(states) && states.containsAll(List.of("active", "clean")) ? count : 0;
            inactive -= states.contains("active") && !states.contains("stale") ? count : 0;
        }
        if (unclean != 0) {
            faults.add(placementGroups(unclean, "active+clean"));
        }
        if (inactive != 0) {
            unavailable.add(placementGroups(inactive, "active"));
        }
        Set<String> flags = new TreeSet<>();
        Set<String> down = new TreeSet<>();
        int osds = 0;
        for (String line : osdLines.lines().toList()) {
            String[] words = line.split(" ");
            if (words[0].equals("flags")) {
                flags.addAll(List.of(words[words.length - 1].split(",")));
                continue;
            }
            if (words.length != 4 || !List.of(words[3].split(",")).contains("exists")) {
                throw new IllegalArgumentException("unrecognized line of ceph osd dump: " + line);
            }
            osds++;
            Stream.of(words[3].split(",")).forEach(flag -> flags.add(flag + " " + words[0]));
            // Ceph has already moved the data of an OSD that is out.
            if (!words[1].equals("up") && !words[2].equals("out")) {
                down.add(words[0]);
            }
        }
        if (osds != status.path("osdmap").path("num_osds").asInt(-1)) {
            throw new IllegalArgumentException("ceph osd dump and ceph status report different numbers of OSDs");
        }
        flags.removeIf(flag -> !flag.startsWith("no"));
        faults.addAll(0, down.stream().map(osd -> osd + " is down").toList());
        if (unclean != 0 || !down.isEmpty()) {
            faults.addAll(0, blocking(flags, down));
        }
        return new CephRecovery(faults, unavailable, down, flags);
    }

    private static String placementGroups(long count, String state) {
        return "Ceph has %s that %s not %s"
                .formatted(Plural.count(count, "placement group"), Plural.of(count, "is", "are"), state);
    }

    /** Returns those of these OSDs that have no {@code noout} flag of their own. */
    public List<String> withoutNoout(List<String> osds) {
        return osds.stream().filter(osd -> !flags.contains("noout " + osd)).toList();
    }

    /** Describes the flags with which Ceph would not recover from a restart of these OSDs. */
    public List<String> blockingFlags(List<String> osds) {
        return osds.isEmpty() ? List.of() : blocking(flags, osds);
    }

    private static List<String> blocking(Set<String> flags, Collection<String> osds) {
        return Stream.concat(BLOCKING.stream(), osds.stream().map("noup "::concat))
                .filter(flags::contains)
                .map(flag ->
                        "the Ceph flag %s is set, so Ceph cannot recover from the restart of an OSD; to clear it: ceph osd %s %s"
                                .formatted(
                                        flag.replace(" ", " of "), flag.contains(" ") ? "unset-group" : "unset", flag))
                .toList();
    }
}
