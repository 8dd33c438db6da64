package holdfast.operation.maintenance;

import holdfast.base.text.Plural;
import holdfast.operation.journal.Entry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The step that a node has reached, and everything needed to continue or abort from there. */
public record Checkpoint(Step step, Map<String, List<String>> values) {

    public static final Checkpoint EMPTY = new Checkpoint(Step.GATE, Map.of());

    /** Journals store the labels of these keys. */
    public enum Key {
        /** The ID of the run that began the maintenance. */
        ORIGIN,
        /** How many runs of this maintenance preceded this one. */
        ATTEMPT,
        REQUEST,
        LOCAL_DISKS,
        PAUSE,
        DEADLINE,
        ACCEPT_CHANGES,
        ALLOWED_REMOVALS,
        ASSUMED_STARTS,
        ASSUMED_MOUNTS,
        /** Also present on each node, because an abort from another machine has no request. */
        IN_PLACE,
        /** Present once {@code --abort} was given. */
        ABORTED,
        /** Present on a node once its run has found that the cluster's lock is gone. Such a run can only be aborted. */
        LOCK_LOST,
        /** On the run: one node of each cluster whose lock is known to remain, because its release failed. */
        LOCK_LEFT,
        /** The member name, the cluster name, and the peers. */
        NODE,
        /** The restarts, shutdowns and package removals in the confirmed plan. */
        APPROVED,
        /** Present if the node is a QDevice server. */
        QUORUM_SERVER,
        /** Present if the gate found nothing to do. */
        UNCHANGED,
        GUESTS,
        /** For each of them, its ID, the storages of its disks, and its bridges. */
        GUEST_NEEDS,
        /** The destinations that the confirmed plan showed, as {@code GUEST MEMBER}. */
        PLANNED,
        /** The guests that ran before an upgrade in place, and the ports of their bridges. */
        RUNNING,
        /** The guests whose migration back or start has failed. */
        NOT_RETURNED,
        /** The guests that are no longer returned or started. */
        IGNORED,
        /** The VMs that were paused or suspended before the maintenance. */
        SUSPENDED,
        /** Present once the run has paused with the node drained. */
        PAUSED,
        /** When HA could begin to return the guests. */
        CLEARED_AT,
        /** Present while holdfast's request for HA maintenance mode may be in effect. */
        HA_MAINTENANCE,
        /** The OSDs on which holdfast may have set {@code noout}. */
        NOOUT,
        /** The units that had failed before the maintenance. */
        FAILED_UNITS,
        /** The Ceph daemons that were running before the maintenance. */
        CEPH_DAEMONS,
        /** The findings before the maintenance. */
        FINDINGS,
        /** The digests of their faults. */
        FAULTS,
        /** The interfaces and storages that worked before the maintenance. */
        WORKING,
        /** The storages that became inactive when guests were shut down. */
        SERVED_BY_GUESTS,
        /** Each {@link MountUse} before the maintenance. Runs of older versions have none. */
        MOUNTS,
        /** The mount points that are required only after the guests have returned. */
        LATE_MOUNTS,
        /** The packages that were not fully installed before the maintenance. */
        UNFINISHED,
        /** The boot ID before the reboot. */
        BOOT_ID,
        /** The kernel that the reboot must start. */
        KERNEL,
        PACKAGES,
        /** This and the following keys are each a {@link Remark}. */
        GUEST_CHANGES,
        DIFFERENCES,
        KEPT_BACK,
        NEW_FILES,
        REBOOT_NEEDED,
        WARNINGS,
        LOGS
    }

    public Checkpoint {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    public List<String> get(Key key) {
        return values.getOrDefault(MaintenanceRequest.label(key), List.of());
    }

    public boolean has(Key key) {
        return !get(key).isEmpty();
    }

    public Checkpoint with(Key key, Collection<String> list) {
        Map<String, List<String>> changed = new TreeMap<>(values);
        changed.put(MaintenanceRequest.label(key), List.copyOf(list));
        changed.values().removeIf(List::isEmpty);
        return new Checkpoint(step, changed);
    }

    public Checkpoint with(Key key, boolean isSet) {
        return with(key, isSet ? List.of("true") : List.of());
    }

    public Checkpoint adding(Key key, Collection<String> more) {
        return with(
                key, Stream.concat(get(key).stream(), more.stream()).distinct().toList());
    }

    public Optional<String> first(Key key) {
        return get(key).stream().findFirst();
    }

    public Checkpoint at(Step other) {
        return new Checkpoint(other, values);
    }

    public List<GuestMove> guests() {
        return get(Key.GUESTS).stream().map(GuestMove::parse).toList();
    }

    /** Describes what holdfast has set and not cleared yet, given the guests that are not known to run on the node. */
    public List<String> stillSet(List<String> away) {
        List<String> set = new ArrayList<>();
        if (has(Key.HA_MAINTENANCE)) {
            set.add("HA maintenance mode");
        }
        if (has(Key.NOOUT)) {
            set.add("noout on " + String.join(", ", get(Key.NOOUT)));
        }
        if (step.holdsNode() && !away.isEmpty()) {
            set.add("guests to return or start:  " + Plural.list(away, 20));
        }
        return set;
    }

    public Entry.Checkpoint entry(Instant at, String target) {
        return new Entry.Checkpoint(at, target, step.label(), values);
    }

    public static Checkpoint of(Entry.Checkpoint entry) {
        return new Checkpoint(MaintenanceRequest.constant(Step.class, entry.step()), entry.values());
    }
}
