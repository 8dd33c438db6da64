package holdfast.operation.maintenance.run;

import holdfast.base.text.Shell;
import holdfast.model.proxmox.HighAvailability;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Sets and clears a node's HA maintenance mode, and observes what HA does. It changes no resource and no rule. */
record HaMaintenance(MaintainedNode node, Operations operations, NodeTracker tracker) {

    /** HA acts once in 10 s, and needs a few rounds to begin a migration. */
    static final Duration REACTION = Duration.ofSeconds(60);

    /** Also needed without local HA guests, so that HA does not place any here. The operator's own mode is left alone. */
    void enable() throws StopException, InterruptedException, NodeException {
        HighAvailability ha = tracker.retry(() -> operations.cluster(node)).ha();
        if (node.peers().isEmpty() || ha.services().isEmpty() || (ha.inMaintenance(node.member()) && !isOwn())) {
            return;
        }
        tracker.save(tracker.state().with(CheckpointKey.HA_MAINTENANCE, true).without(CheckpointKey.CLEARED_AT));
        tracker.announce("enable HA maintenance mode");
        operations.setHaMaintenance(node, true);
        awaitMode(true);
    }

    /** Whether this maintenance has set the mode. */
    boolean isOwn() {
        return tracker.state().has(CheckpointKey.HA_MAINTENANCE);
    }

    void disable(boolean confirm) throws StopException, InterruptedException, NodeException {
        if (!isOwn()) {
            return;
        }
        if (!tracker.state().has(CheckpointKey.CLEARED_AT)) {
            markReturn();
        }
        tracker.announce("disable HA maintenance mode");
        operations.setHaMaintenance(node, false);
        if (confirm) {
            awaitMode(false);
        }
        tracker.save(CheckpointKey.HA_MAINTENANCE, false);
    }

    /** Records that a migration that fails from now on is one back to the node. */
    void markReturn() throws StopException, InterruptedException {
        tracker.save(CheckpointKey.CLEARED_AT, Optional.of(tracker.now()));
    }

    void awaitMode(boolean enabled) throws StopException, InterruptedException {
        tracker.await(() -> operations.cluster(node).ha().inMaintenance(node.member()) == enabled
                ? List.of()
                : List.of("HA has not processed the request yet"));
    }

    /** Returns those of these guests that HA has failed to move since then. */
    List<String> failed(Collection<String> guests, Instant since) throws NodeException {
        Set<String> failed =
                guests.isEmpty() ? Set.of() : operations.haFailures(node, Duration.between(since, tracker.now()));
        return guests.stream().filter(failed::contains).sorted().toList();
    }

    /** HA gives up on a container that ignores the shutdown. It keeps running, but HA no longer protects it. */
    void refuseErrors(List<GuestMove> moves) throws StopException, InterruptedException {
        Set<String> managed =
                moves.stream().filter(GuestMove::managed).map(GuestMove::guest).collect(Collectors.toSet());
        if (!managed.isEmpty()) {
            StopException.throwIfAny(tracker.retry(() -> operations.cluster(node)).ha().services().stream()
                    .filter(service ->
                            managed.contains(service.id()) && service.state().equals("error"))
                    .map(service ->
                            "HA resource %s is in state error; shut the guest down from inside, and reset its state before you resume or abort the run: ha-manager set %s --state disabled"
                                    .formatted(service.id(), Shell.word(service.id())))
                    .toList());
        }
    }
}
