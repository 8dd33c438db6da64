package holdfast.maintenance;

import holdfast.journal.Entry;
import holdfast.text.Plural;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The step that a node has reached, and everything needed to continue or abort from there. */
record Checkpoint(Step step, Map<String, List<String>> values) {

    static final Checkpoint EMPTY = new Checkpoint(Step.GATE, Map.of());

    /** Journals store the labels of these keys. */
    enum Key {
        /** The ID of the run that began the maintenance. */
        ORIGIN,
        /** How many runs of this maintenance preceded this one. */
        ATTEMPT,
        REQUEST,
        /** Present once {@code --abort} was given. */
        ABORTED,
        /** The member name, the cluster name, and the peers. */
        NODE,
        /** The restarts and shutdowns in the confirmed plan. */
        APPROVED,
        /** Present if the node is a QDevice server. */
        QUORUM_SERVER,
        /** Present if the gate found nothing to do. */
        UNCHANGED,
        GUESTS,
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
        /** The boot ID before the reboot. */
        BOOT_ID,
        PACKAGES
    }

    Checkpoint {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    List<String> get(Key key) {
        return values.getOrDefault(MaintenanceRequest.label(key), List.of());
    }

    boolean has(Key key) {
        return !get(key).isEmpty();
    }

    Checkpoint with(Key key, Collection<String> list) {
        Map<String, List<String>> changed = new TreeMap<>(values);
        changed.put(MaintenanceRequest.label(key), List.copyOf(list));
        changed.values().removeIf(List::isEmpty);
        return new Checkpoint(step, changed);
    }

    Checkpoint at(Step other) {
        return new Checkpoint(other, values);
    }

    List<GuestMove> guests() {
        return get(Key.GUESTS).stream().map(GuestMove::parse).toList();
    }

    /** Describes what holdfast has set and not cleared yet. */
    List<String> stillSet() {
        List<String> set = new ArrayList<>();
        if (has(Key.HA_MAINTENANCE)) {
            set.add("HA maintenance mode");
        }
        if (has(Key.NOOUT)) {
            set.add("noout on " + String.join(", ", get(Key.NOOUT)));
        }
        if (step.holdsNode() && has(Key.GUESTS)) {
            set.add("guests that may not be back: "
                    + Plural.list(guests().stream().map(GuestMove::whereabouts).toList(), 20));
        }
        return set;
    }

    Entry.Checkpoint entry(Instant at, String target) {
        return new Entry.Checkpoint(at, target, step.label(), values);
    }

    static Checkpoint of(Entry.Checkpoint entry) {
        return new Checkpoint(MaintenanceRequest.constant(Step.class, entry.step()), entry.values());
    }
}
