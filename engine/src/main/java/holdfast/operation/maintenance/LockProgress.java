package holdfast.operation.maintenance;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a maintenance stores in its lock, so that another machine can abort it.
 *
 * @param member the name of the node in its cluster
 */
public record LockProgress(String member, Checkpoint checkpoint) {

    private static final String GUEST = "(vm|ct):\\d{1,9}";
    private static final String WORKS = "(up|carrier|storage) \\S+|port \\S+ \\S+";

    /** The keys that an abort needs, and their valid values. The request is never stored, because it has a command. */
    private static final Map<Checkpoint.Key, String> KEYS = Map.ofEntries(
            Map.entry(Checkpoint.Key.HA_MAINTENANCE, "[\\w.-]+"),
            Map.entry(Checkpoint.Key.NOOUT, "osd\\.\\d{1,9}"),
            Map.entry(Checkpoint.Key.GUESTS, "(?s)" + GUEST + " .*"),
            Map.entry(Checkpoint.Key.GUEST_NEEDS, GUEST + "( \\S+)*"),
            Map.entry(Checkpoint.Key.RUNNING, GUEST + "|\\S+ \\S+"),
            Map.entry(Checkpoint.Key.CEPH_DAEMONS, "(mon|osd|mds)\\.[\\w.-]+"),
            Map.entry(Checkpoint.Key.SUSPENDED, GUEST),
            Map.entry(Checkpoint.Key.IGNORED, GUEST),
            Map.entry(Checkpoint.Key.NOT_RETURNED, GUEST),
            Map.entry(Checkpoint.Key.CLEARED_AT, "[\\d:.TZ-]+"),
            Map.entry(Checkpoint.Key.BOOT_ID, "\\S+"),
            Map.entry(Checkpoint.Key.KERNEL, "\\S+"),
            Map.entry(Checkpoint.Key.IN_PLACE, "true"),
            Map.entry(Checkpoint.Key.PAUSED, "true"),
            Map.entry(Checkpoint.Key.WORKING, WORKS),
            Map.entry(Checkpoint.Key.SERVED_BY_GUESTS, WORKS),
            Map.entry(Checkpoint.Key.MOUNTS, "\\S+ /.*"),
            Map.entry(Checkpoint.Key.LATE_MOUNTS, "/.*"),
            Map.entry(Checkpoint.Key.UNFINISHED, "\\S+"));

    /** Returns one line of JSON, in ASCII. */
    public String text() {
        ObjectNode json = JsonMapper.shared()
                .createObjectNode()
                .put("member", member)
                .put("step", checkpoint.step().label());
        KEYS.keySet().stream()
                .sorted()
                .filter(checkpoint::has)
                .forEach(key -> checkpoint.get(key).forEach(json.putArray(MaintenanceRequest.label(key))::add));
        return JsonMapper.shared()
                .writer()
                .with(JsonWriteFeature.ESCAPE_NON_ASCII)
                .writeValueAsString(json);
    }

    /** Parses text from a node; empty if it is invalid. Other keys are ignored. */
    public static Optional<LockProgress> parse(String text) {
        try {
            JsonNode json = JsonMapper.shared().readTree(text);
            Checkpoint checkpoint = Checkpoint.EMPTY.at(
                    MaintenanceRequest.constant(Step.class, json.path("step").asString("")));
            for (Map.Entry<Checkpoint.Key, String> key : KEYS.entrySet()) {
                List<String> values = json.path(MaintenanceRequest.label(key.getKey()))
                        .valueStream()
                        .map(value -> value.asString(""))
                        .toList();
                if (!values.stream().allMatch(value -> value.matches(key.getValue()))) {
                    return Optional.empty();
                }
                checkpoint = checkpoint.with(key.getKey(), values);
            }
            checkpoint.get(Checkpoint.Key.GUESTS).forEach(GuestMove::parse);
            checkpoint.get(Checkpoint.Key.CLEARED_AT).forEach(Instant::parse);
            return Optional.of(new LockProgress(json.path("member").asString(""), checkpoint));
        } catch (RuntimeException invalid) {
            return Optional.empty();
        }
    }
}
