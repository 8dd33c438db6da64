package holdfast.output.notify;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.output.notify.AlertCondition.Scope;
import holdfast.output.notify.Notification.Event;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Shares among the scans of a fleet what a channel has received last about each condition. Each series also has a state
 * of its own. The shared entries replace those of that state before a run is compared with it.
 */
public final class FleetState {

    /** The shared entry of a condition that has ended. It is kept, because another series may still have the condition. */
    private static final String ENDED = "ended";

    private final boolean isLimited;
    private final boolean hasAllMembers;
    private final boolean hasFleetApproval;
    private final Map<String, String> current = new HashMap<>();
    private final Set<Scope> scanned = new HashSet<>();
    private final Set<String> uncounted = new HashSet<>();

    /** The subject of each cluster in the shared entries. Two limits can select different clusters with the same name. */
    private final Map<Scope, Scope> sharedClusters = new HashMap<>();

    private final Map<Scope, Scope> ownClusters = new HashMap<>();

    /** The present subject of each cluster, by the one that it had before its CA was renewed. */
    private final Map<Scope, Scope> renewedClusters = new HashMap<>();

    /**
     * Creates the view of one run.
     *
     * @param hasAllMembers whether its limit is known to omit no member of a scanned cluster
     * @param hasFleetApproval whether its approved run is that of the scans without a selection
     */
    public FleetState(Run run, boolean hasAllMembers, boolean hasFleetApproval) {
        this.isLimited = run.context().series().limit().isPresent();
        this.hasAllMembers = hasAllMembers || !isLimited;
        this.hasFleetApproval = hasFleetApproval;
        for (AlertCondition condition : AlertCondition.of(run)) {
            current.put(condition.key(), condition.state());
            scanned.add(condition.subject());
        }
        run.findings().filter(Finding::isNewerThanPolicy).forEach(finding -> uncounted.add(finding.check()));
        for (ClusterResult cluster : run.clusters()) {
            Scope own = AlertCondition.subject(cluster, run);
            Scope shared = new Scope(own.scope(), cluster.id().orElse(own.name()));
            sharedClusters.put(own, shared);
            ownClusters.put(shared, own);
            for (String earlier : cluster.lineage().earlierIds()) {
                renewedClusters.put(AlertCondition.subject(cluster, Optional.of(earlier), run), own);
                renewedClusters.put(new Scope(own.scope(), earlier), shared);
            }
        }
        // A clone can still have the earlier certificate.
        renewedClusters
                .keySet()
                .removeIf(former -> sharedClusters.containsKey(former) || ownClusters.containsKey(former));
    }

    /** Returns a stored state with the present subjects of the clusters. Of two entries for one condition, the later stays. */
    public Map<String, String> afterRenewals(Map<String, String> stored) {
        Map<String, String> states = new LinkedHashMap<>(stored);
        stored.forEach((text, state) -> translated(text, renewedClusters)
                .filter(present -> !present.equals(text))
                .ifPresent(present -> {
                    states.remove(text);
                    states.putIfAbsent(present, state);
                }));
        return states;
    }

    /**
     * Returns the state to compare the run with.
     *
     * @param own the state of the run's series
     * @param plain the state of the scans without a selection, from which a new series starts
     */
    public Map<String, String> received(
            Map<String, String> own, Map<String, String> plain, Map<String, String> shared) {
        boolean isFirst = Notification.isFirst(own);
        Map<String, String> known = new LinkedHashMap<>(isFirst ? plain : Map.of());
        shared.forEach((key, state) -> translated(key, ownClusters).ifPresent(ownKey -> known.put(ownKey, state)));
        Map<String, String> received = new LinkedHashMap<>(own);
        known.forEach((text, state) -> {
            // A list of nodes would make the first message look like a later one.
            boolean isFirstPresence = isFirst && Notification.isPresence(text);
            if (isFirstPresence
                    || AlertCondition.Key.of(text)
                            .filter(key -> applies(key, state, own))
                            .isEmpty()) {
                return;
            }
            String replacement = AlertCondition.Key.of(text)
                            .filter(key -> isWiderFailure(key, state, own))
                            .isPresent()
                    ? current.getOrDefault(text, ENDED)
                    : state;
            if (replacement.equals(ENDED)) {
                received.remove(text);
            } else {
                received.put(text, replacement);
            }
        });
        return received;
    }

    /**
     * Returns the shared entries after a delivery.
     *
     * @param before the state that the run was compared with
     * @param after the state of the run's series now
     */
    public Map<String, String> updated(
            Map<String, String> shared, List<Event> delivered, Map<String, String> before, Map<String, String> after) {
        Set<String> changed = new HashSet<>();
        delivered.forEach(event -> changed.add(event.key()));
        // A change counts even if it is no event for this channel, so that the return of a fault is sent.
        before.forEach((key, state) -> {
            boolean wasShared = translated(key, sharedClusters)
                    .filter(sharedKey -> state.equals(shared.get(sharedKey)))
                    .isPresent();
            if (wasShared) {
                changed.add(key);
            }
        });
        Map<String, String> next = new LinkedHashMap<>(shared);
        for (String text : changed) {
            AlertCondition.Key.of(text)
                    .filter(key -> isAboutFleet(key) && !isOutsideSelection(key))
                    .flatMap(key -> translated(text, sharedClusters))
                    .ifPresent(sharedKey -> next.put(sharedKey, after.getOrDefault(text, ENDED)));
        }
        // Each series sees the end of a waiver by itself, and must start afresh with a later one.
        next.entrySet().removeIf(entry -> entry.getValue().equals(ENDED) && isWaived(entry.getKey()));
        return next;
    }

    /** Whether another scan's entry replaces that of this series. */
    private boolean applies(AlertCondition.Key key, String state, Map<String, String> own) {
        if (!isAboutFleet(key)) {
            return false;
        }
        if (isOutsideSelection(key)) {
            return state.equals(ENDED);
        }
        // Two scans whose results differ would otherwise contradict each other in every run.
        return !dependsOnSelection(key) || !fingerprint(own, key).equals(fingerprint(current, key));
    }

    /** Whether another scan has reported a failure of which this selection sees only a part, or nothing. */
    private boolean isWiderFailure(AlertCondition.Key key, String state, Map<String, String> own) {
        boolean isFailure = key.kind() == AlertCondition.Kind.FAILING || key.kind() == AlertCondition.Kind.WAIVED;
        String now = current.getOrDefault(key.text(), "");
        return isFailure
                && dependsOnSelection(key)
                && !state.equals(ENDED)
                && !fingerprint(own, key).equals(Optional.of(FailureState.fingerprint(state)))
                && (now.isEmpty() || FailureState.isPartOf(now, state));
    }

    /** One series can fail to start while another succeeds. */
    private static boolean isAboutFleet(AlertCondition.Key key) {
        return !key.subject().equals(AlertCondition.RUN);
    }

    /** A node that has left a limit may still be in the fleet. */
    private boolean isOutsideSelection(AlertCondition.Key key) {
        return !scanned.contains(key.subject())
                && (isCluster(key) || (key.subject().scope().equals("node") && isLimited));
    }

    /** Whether a scan with other options could have another result at the same time. */
    private boolean dependsOnSelection(AlertCondition.Key key) {
        return key.subject().scope().equals("waiver")
                || (isCluster(key) && !hasAllMembers)
                || (key.check().equals(ConfigEvents.CHECK) && !hasFleetApproval)
                || isUncounted(key);
    }

    /** A framework counts a check that {@code checks_version} excludes from other scans. */
    private boolean isUncounted(AlertCondition.Key key) {
        return uncounted.contains(key.check());
    }

    private static Optional<String> fingerprint(Map<String, String> states, AlertCondition.Key key) {
        return Optional.ofNullable(states.get(key.text())).map(FailureState::fingerprint);
    }

    /** Replaces the subject in a cluster's key; empty if the run lacks that cluster. */
    private static Optional<String> translated(String text, Map<Scope, Scope> clusters) {
        return AlertCondition.Key.of(text)
                .flatMap(key -> isCluster(key)
                        ? Optional.ofNullable(clusters.get(key.subject()))
                                .map(subject -> new AlertCondition.Key(key.kind(), subject, key.check()).text())
                        : Optional.of(text));
    }

    private static boolean isWaived(String text) {
        return AlertCondition.Key.of(text)
                .filter(key -> key.kind() == AlertCondition.Kind.WAIVED)
                .isPresent();
    }

    private static boolean isCluster(AlertCondition.Key key) {
        return key.subject().scope().equals("cluster");
    }
}
