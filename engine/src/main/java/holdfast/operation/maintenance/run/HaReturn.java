package holdfast.operation.maintenance.run;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.HighAvailability;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.ClusterStatus;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Returns the guests that HA has moved away, after its maintenance mode has ended. HA tries that only once, and not at all
 * for guests that a rule keeps together (pve-ha-manager, Manager.pm), so the return of the rest is requested.
 */
final class HaReturn {

    private final MaintainedNode node;
    private final MaintenanceRequest request;
    private final Operations operations;
    private final NodeTracker tracker;
    private final HaMaintenance ha;

    HaReturn(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {
        this.node = node;
        this.request = request;
        this.operations = operations;
        this.tracker = tracker;
        this.ha = new HaMaintenance(node, operations, tracker);
    }

    void bringBack(List<GuestMove> moves) throws StopException, InterruptedException, NodeException {
        if (moves.isEmpty()) {
            return;
        }
        List<String> guests = moves.stream().map(GuestMove::guest).toList();
        if (guests.stream().anyMatch(tracker.state().get(CheckpointKey.NOT_RETURNED)::contains)) {
            // The run has already stopped for these failures, and now tries again.
            tracker.await(() -> operations.cluster(node).haActivity());
            ha.markReturn();
        }
        // HA decides on its own returns in the round in which it ends the maintenance mode.
        ClusterStatus cluster = awaitHa(guests, new HashSet<>());
        if (cluster.ha().inMaintenance(node.member())) {
            // The operator has set this mode.
            return;
        }
        for (GuestMove move : moves) {
            for (int attempt = 0; attempt < JobRunner.LOCK_ATTEMPTS; attempt++) {
                String host = cluster.running().getOrDefault(move.guest(), node.name());
                if (!move.returns()
                        || host.equals(node.name())
                        || !rulesPreferNode(move.guest(), cluster)
                        || !requestReturn(move, host)) {
                    break;
                }
                Set<String> unread = new HashSet<>(Set.of(move.guest()));
                cluster = awaitHa(guests, unread);
                // If HA has tried without success, only the guest's lock was missing. Any other failure has stopped the
                // run.
                if (!unread.isEmpty()) {
                    break;
                }
            }
        }
    }

    /** HA would at once move a guest away from a member with a lower priority. */
    private boolean rulesPreferNode(String guest, ClusterStatus cluster) throws StopException, InterruptedException {
        return tracker.retry(() -> operations.placement(node.name()))
                .choices(cluster.online(), guest)
                .contains(node.member());
    }

    /** Returns false if Proxmox VE rejects the request, as it does if a rule keeps the guest apart from another. */
    private boolean requestReturn(GuestMove move, String host)
            throws StopException, InterruptedException, NodeException {
        JobRunner jobs = new JobRunner(operations, tracker);
        jobs.awaitReplications(List.of(host), List.of(move.guest()));
        tracker.announce("request that HA move %s back from %s".formatted(move.guest(), host));
        Operations.JobResult result = jobs.run(host, move.migration(node.member(), request));
        if (!result.succeeded()) {
            tracker.add(
                    CheckpointKey.WARNINGS,
                    List.of("HA did not accept the return of %s: %s"
                            .formatted(move.guest(), result.output().replace("\n", "; "))));
        }
        return result.succeeded();
    }

    /**
     * Waits until HA has no work left, and stops if it has failed to move one of these guests.
     *
     * @param requested the guests for which HA may not have read the request yet; those that it begins to move are removed
     */
    private ClusterStatus awaitHa(List<String> guests, Set<String> requested)
            throws StopException, InterruptedException {
        Instant giveUp = tracker.now().plus(HaMaintenance.REACTION);
        List<ClusterStatus> seen = new ArrayList<>();
        tracker.await(() -> {
            ClusterStatus cluster = operations.cluster(node);
            seen.addFirst(cluster);
            cluster.ha().services().stream()
                    .filter(HighAvailability.Service::moving)
                    .forEach(service -> requested.remove(service.id()));
            List<String> away = guests.stream()
                    .filter(guest -> !node.name().equals(cluster.running().get(guest)))
                    .toList();
            stopForFailures(away);
            List<String> unmet = new ArrayList<>(cluster.haActivity());
            for (String guest : away) {
                if (cluster.isStarting(guest)
                        || (requested.contains(guest) && tracker.now().isBefore(giveUp))) {
                    unmet.add("HA has not returned %s yet".formatted(guest));
                }
            }
            return unmet;
        });
        return seen.getFirst();
    }

    private void stopForFailures(List<String> away) throws StopException, InterruptedException, NodeException {
        Instant cleared = tracker.state().get(CheckpointKey.CLEARED_AT).orElse(tracker.now());
        List<String> failed = ha.failed(away, cleared);
        if (!failed.isEmpty()) {
            tracker.add(CheckpointKey.NOT_RETURNED, failed);
            throw new StopException(
                    "HA could not move %s back to this node; see the cause in the log of its migration or start task"
                            .formatted(Plural.list(failed, 8)),
                    GuestReturn.ADVICE.formatted(Plural.of(failed.size(), "it", "them")));
        }
    }
}
