package holdfast.operation.maintenance;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/**
 * One value of a {@link Checkpoint}. Journals and locks store it as JSON, with the names of its record's components. A
 * change to a name or a type is therefore a new version of the journal's format.
 *
 * @param unset the value of a checkpoint that does not have this key
 */
public record CheckpointKey<T>(String name, JavaType type, T unset) {

    private static final TypeFactory TYPES = TypeFactory.createDefaultInstance();
    private static final List<CheckpointKey<?>> ALL = new ArrayList<>();

    // The run.

    /** The ID of the run that began the maintenance. */
    public static final CheckpointKey<Optional<String>> ORIGIN = optional("origin", String.class);

    /** How many runs of this maintenance preceded this one. */
    public static final CheckpointKey<Integer> ATTEMPT = key("attempt", TYPES.constructType(Integer.class), 0);

    public static final CheckpointKey<Optional<MaintenanceRequest>> REQUEST =
            optional("request", MaintenanceRequest.class);

    /** Whether {@code --abort} was given. */
    public static final CheckpointKey<Boolean> ABORTED = flag("aborted");

    /** One node of each cluster whose lock is known to remain, because its release failed. */
    public static final CheckpointKey<List<String>> LOCK_LEFT = texts("lock-left");

    // A node, according to the confirmed plan.

    public static final CheckpointKey<Optional<MaintainedNode.Identity>> NODE =
            optional("node", MaintainedNode.Identity.class);

    public static final CheckpointKey<List<ApprovedAction>> APPROVED = list("approved", ApprovedAction.class);

    /** The destination that the plan showed for each guest. */
    public static final CheckpointKey<Map<String, String>> PLANNED =
            byGuest("planned", TYPES.constructType(String.class));

    /** Whether the node is a QDevice server. */
    public static final CheckpointKey<Boolean> QUORUM_SERVER = flag("quorum-server");

    /** Repeats the request, because an abort from another machine has none. */
    public static final CheckpointKey<Boolean> IN_PLACE = flag("in-place");

    // The node before its maintenance.

    public static final CheckpointKey<List<GuestMove>> GUESTS = list("guests", GuestMove.class);

    /** The storages and bridges of each guest. */
    public static final CheckpointKey<Map<String, List<String>>> GUEST_NEEDS =
            byGuest("guest-needs", TYPES.constructCollectionType(List.class, String.class));

    /** The VMs that were paused or suspended. */
    public static final CheckpointKey<List<String>> SUSPENDED = texts("suspended");

    /** The guests that ran before an upgrade in place. */
    public static final CheckpointKey<List<String>> RUNNING = texts("running");

    /** The ports of those guests' bridges. */
    public static final CheckpointKey<List<BridgePort>> GUEST_PORTS = list("guest-ports", BridgePort.class);

    public static final CheckpointKey<List<NodeResource>> WORKING = list("working", NodeResource.class);
    public static final CheckpointKey<List<MountUse>> MOUNTS = list("mounts", MountUse.class);
    public static final CheckpointKey<List<String>> FAILED_UNITS = texts("failed-units");

    /** The Ceph daemons that were running. */
    public static final CheckpointKey<List<String>> CEPH_DAEMONS = texts("ceph-daemons");

    /** The packages that were not fully installed. */
    public static final CheckpointKey<List<String>> UNFINISHED = texts("unfinished");

    public static final CheckpointKey<List<String>> FAILED_CHECKS = texts("failed-checks");
    public static final CheckpointKey<List<String>> UNKNOWN_CHECKS = texts("unknown-checks");

    /** The faults of those checks; empty if they were not recorded. */
    public static final CheckpointKey<Optional<KnownFaults>> FAULTS = optional("faults", KnownFaults.class);

    // The progress on the node.

    /** Whether there was nothing to do. */
    public static final CheckpointKey<Boolean> UNCHANGED = flag("unchanged");

    /** Whether the run has found that the cluster's lock is gone. Such a run can only be aborted. */
    public static final CheckpointKey<Boolean> LOCK_LOST = flag("lock-lost");

    /** Whether the run has paused with the node drained. */
    public static final CheckpointKey<Boolean> PAUSED = flag("paused");

    /** Whether holdfast's request for HA maintenance mode may be in effect. */
    public static final CheckpointKey<Boolean> HA_MAINTENANCE = flag("ha-maintenance");

    /** When HA could begin to return the guests. */
    public static final CheckpointKey<Optional<Instant>> CLEARED_AT = optional("cleared-at", Instant.class);

    /** The OSDs on which holdfast may have set {@code noout}. */
    public static final CheckpointKey<List<String>> NOOUT = texts("noout");

    /** The storages that became inactive when guests were shut down. */
    public static final CheckpointKey<List<String>> SERVED_BY_GUESTS = texts("served-by-guests");

    /** The mount points that are required only after the guests have returned. */
    public static final CheckpointKey<List<String>> LATE_MOUNTS = texts("late-mounts");

    /** The boot ID before the reboot. */
    public static final CheckpointKey<Optional<String>> BOOT_ID = optional("boot-id", String.class);

    /** The kernel that the reboot must start. */
    public static final CheckpointKey<Optional<String>> KERNEL = optional("kernel", String.class);

    public static final CheckpointKey<List<PackageChange>> PACKAGES = list("packages", PackageChange.class);

    /** The guests whose migration back or start has failed. */
    public static final CheckpointKey<List<String>> NOT_RETURNED = texts("not-returned");

    /** The guests that are no longer returned or started. */
    public static final CheckpointKey<List<String>> IGNORED = texts("ignored");

    /** The differences that the operator has accepted. */
    public static final CheckpointKey<List<NodeDifference>> DIFFERENCES = list("differences", NodeDifference.class);

    // The lines of the summary, one key for each Remark. They are only shown.

    public static final CheckpointKey<List<String>> GUEST_CHANGES = texts("guest-changes");
    public static final CheckpointKey<List<String>> KEPT_BACK = texts("kept-back");
    public static final CheckpointKey<List<String>> NEW_FILES = texts("new-files");
    public static final CheckpointKey<List<String>> REBOOT_NEEDED = texts("reboot-needed");
    public static final CheckpointKey<List<String>> WARNINGS = texts("warnings");
    public static final CheckpointKey<List<String>> LOGS = texts("logs");

    /** The digests of the faults that a scan has found. */
    public record KnownFaults(List<String> digests) {}

    static List<CheckpointKey<?>> all() {
        return List.copyOf(ALL);
    }

    private static CheckpointKey<Boolean> flag(String name) {
        return key(name, TYPES.constructType(Boolean.class), false);
    }

    private static <T> CheckpointKey<Optional<T>> optional(String name, Class<T> type) {
        return key(name, TYPES.constructParametricType(Optional.class, type), Optional.empty());
    }

    private static CheckpointKey<List<String>> texts(String name) {
        return list(name, String.class);
    }

    private static <T> CheckpointKey<List<T>> list(String name, Class<T> type) {
        return key(name, TYPES.constructCollectionType(List.class, type), List.of());
    }

    private static <T> CheckpointKey<Map<String, T>> byGuest(String name, JavaType value) {
        return key(name, TYPES.constructMapType(Map.class, TYPES.constructType(String.class), value), Map.of());
    }

    private static <T> CheckpointKey<T> key(String name, JavaType type, T unset) {
        CheckpointKey<T> key = new CheckpointKey<>(name, type, unset);
        ALL.add(key);
        return key;
    }
}
