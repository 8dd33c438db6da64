package holdfast.operation.maintenance;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.CephStatus;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Whether Ceph has recovered. Health warnings are not used, because {@code noout} is one of them.
 *
 * @param faults why Ceph is not clean
 * @param noout the OSDs that have their own {@code noout} flag
 */
record CephRecovery(List<String> faults, Set<String> noout) {

    static final CephRecovery ABSENT = new CephRecovery(List.of(), Set.of());

    /** The states that do not reduce redundancy or availability (Ceph, "Placement Group States"). */
    private static final Set<String> HARMLESS =
            Set.of("active", "clean", "scrubbing", "deep", "snaptrim", "snaptrim_wait");

    /** A destroyed OSD has no UUID after its state (Ceph, OSDMap.cc). */
    static final String OSD_COLUMNS = "awk '/^osd\\./ { print $1, $2, $3, ($NF ~ /exists/ ? $NF : $(NF - 1)) }'";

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

    static CephRecovery parse(String statusJson, String osdLines) {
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
        if (!status.path("mgrmap").path("available").asBoolean(false)) {
            faults.add("Ceph has no active manager");
        }
        long unclean = status.path("pgmap").path("num_pgs").asLong(1);
        for (JsonNode group : status.path("pgmap").path("pgs_by_state")) {
            List<String> states = List.of(group.path("state_name").asString("").split("\\+"));
            if (HARMLESS.containsAll(states) && states.containsAll(List.of("active", "clean"))) {
                unclean -= group.path("count").asLong(0);
            }
        }
        if (unclean != 0) {
            faults.add("Ceph has %s that %s not active+clean"
                    .formatted(Plural.count(unclean, "placement group"), Plural.of(unclean, "is", "are")));
        }
        Set<String> noout = new TreeSet<>();
        List<String> osds = osdLines.lines().toList();
        for (String line : osds) {
            String[] words = line.split(" ");
            if (words.length != 4 || !List.of(words[3].split(",")).contains("exists")) {
                throw new IllegalArgumentException("unrecognized line of ceph osd dump: " + line);
            }
            if (List.of(words[3].split(",")).contains("noout")) {
                noout.add(words[0]);
            }
            // Ceph has already moved the data of an OSD that is out.
            if (!words[1].equals("up") && !words[2].equals("out")) {
                faults.add(words[0] + " is down");
            }
        }
        if (osds.size() != status.path("osdmap").path("num_osds").asInt(-1)) {
            throw new IllegalArgumentException("ceph osd dump and ceph status report different numbers of OSDs");
        }
        return new CephRecovery(faults, noout);
    }
}
