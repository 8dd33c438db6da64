package holdfast.operation.maintenance;

import static holdfast.operation.maintenance.CheckpointKey.BOOT_ID;
import static holdfast.operation.maintenance.CheckpointKey.CEPH_DAEMONS;
import static holdfast.operation.maintenance.CheckpointKey.CLEARED_AT;
import static holdfast.operation.maintenance.CheckpointKey.GUESTS;
import static holdfast.operation.maintenance.CheckpointKey.GUEST_NEEDS;
import static holdfast.operation.maintenance.CheckpointKey.GUEST_PORTS;
import static holdfast.operation.maintenance.CheckpointKey.HA_MAINTENANCE;
import static holdfast.operation.maintenance.CheckpointKey.IGNORED;
import static holdfast.operation.maintenance.CheckpointKey.IN_PLACE;
import static holdfast.operation.maintenance.CheckpointKey.KERNEL;
import static holdfast.operation.maintenance.CheckpointKey.LATE_MOUNTS;
import static holdfast.operation.maintenance.CheckpointKey.MOUNTS;
import static holdfast.operation.maintenance.CheckpointKey.NOOUT;
import static holdfast.operation.maintenance.CheckpointKey.NOT_RETURNED;
import static holdfast.operation.maintenance.CheckpointKey.PAUSED;
import static holdfast.operation.maintenance.CheckpointKey.RUNNING;
import static holdfast.operation.maintenance.CheckpointKey.SERVED_BY_GUESTS;
import static holdfast.operation.maintenance.CheckpointKey.SUSPENDED;
import static holdfast.operation.maintenance.CheckpointKey.UNFINISHED;
import static holdfast.operation.maintenance.CheckpointKey.WORKING;

import holdfast.format.StoredFormat;
import holdfast.format.journal.JournalUpgrade;
import holdfast.model.proxmox.StartupOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a maintenance stores in its lock, so that another machine can abort it.
 *
 * @param member the name of the node in its cluster
 */
public record LockProgress(String member, Checkpoint checkpoint) {

    private static final String GUEST = "(vm|ct):\\d{1,9}";

    /** The keys that an abort needs. The request is never stored, because it has a command. */
    private static final List<CheckpointKey<?>> KEYS = List.of(
            IN_PLACE,
            GUESTS,
            GUEST_NEEDS,
            SUSPENDED,
            RUNNING,
            GUEST_PORTS,
            WORKING,
            MOUNTS,
            CEPH_DAEMONS,
            UNFINISHED,
            PAUSED,
            HA_MAINTENANCE,
            CLEARED_AT,
            NOOUT,
            SERVED_BY_GUESTS,
            LATE_MOUNTS,
            BOOT_ID,
            KERNEL,
            NOT_RETURNED,
            IGNORED);

    /** Returns one line of JSON, in ASCII. */
    public String text() {
        ObjectNode json = JsonMapper.shared()
                .createObjectNode()
                .put(JournalUpgrade.VERSION, StoredFormat.NODE_RECORD.version())
                .put("member", member)
                .put("step", checkpoint.step().label())
                .set("values", checkpoint.write(KEYS));
        return JsonMapper.shared()
                .writer()
                .with(JsonWriteFeature.ESCAPE_NON_ASCII)
                .writeValueAsString(json);
    }

    /** Parses text from a node; empty if it is invalid or has a {@link #refusal}. Other keys are ignored. */
    public static Optional<LockProgress> parse(String text) {
        try {
            ObjectNode json = JsonMapper.shared().readValue(text, ObjectNode.class);
            JournalUpgrade.upgradeProgress(json);
            Checkpoint checkpoint = Checkpoint.read(json.path("step").asString(""), json.path("values"), KEYS);
            return refusal(text).isEmpty() && hasValidNames(checkpoint) && hasValidDelays(checkpoint)
                    ? Optional.of(new LockProgress(json.path("member").asString(""), checkpoint))
                    : Optional.empty();
        } catch (RuntimeException invalid) {
            return Optional.empty();
        }
    }

    /** Explains a missing text, or one that {@link #parse} does not accept. */
    static String whyUnreadable(Optional<String> text) {
        return text.flatMap(LockProgress::refusal).orElse("the lock has no valid record of the progress");
    }

    /** Returns what to do if a newer version has written the text. */
    static Optional<String> refusal(String text) {
        try {
            return StoredFormat.NODE_RECORD.refusal(
                    JournalUpgrade.versionOf(JsonMapper.shared().readTree(text)));
        } catch (JacksonException invalid) {
            return Optional.empty();
        }
    }

    /** These names become arguments of commands, so none may look like an option. */
    private static boolean hasValidNames(Checkpoint checkpoint) {
        List<String> guests = new ArrayList<>(checkpoint.get(GUEST_NEEDS).keySet());
        checkpoint.guests().forEach(move -> guests.add(move.guest()));
        List.of(SUSPENDED, RUNNING, NOT_RETURNED, IGNORED).forEach(key -> guests.addAll(checkpoint.get(key)));
        List<String> mountPoints = new ArrayList<>(checkpoint.get(LATE_MOUNTS));
        checkpoint.get(MOUNTS).forEach(use -> mountPoints.add(use.point()));
        List<String> words = new ArrayList<>(checkpoint.get(UNFINISHED));
        checkpoint.get(BOOT_ID).ifPresent(words::add);
        checkpoint.get(KERNEL).ifPresent(words::add);
        checkpoint.get(MOUNTS).forEach(use -> words.add(use.user()));
        checkpoint.get(WORKING).forEach(resource -> words.add(resource.name() + resource.bridge()));
        checkpoint.get(GUEST_PORTS).forEach(port -> words.add(port.name() + port.bridge()));
        return allMatch(guests, GUEST)
                && allMatch(words, "\\S+")
                && allMatch(mountPoints, "/.*")
                && allMatch(checkpoint.get(NOOUT), "osd\\.\\d{1,9}")
                && allMatch(checkpoint.get(CEPH_DAEMONS), "(mon|osd|mds)\\.[\\w.-]+");
    }

    /** Only what a guest's {@code startup} option can express is valid. */
    private static boolean hasValidDelays(Checkpoint checkpoint) {
        return checkpoint.guests().stream()
                .map(GuestMove::startup)
                .allMatch(startup -> StartupOrder.parse(startup.text()).equals(startup));
    }

    private static boolean allMatch(List<String> names, String pattern) {
        return names.stream().allMatch(name -> name.matches(pattern));
    }
}
