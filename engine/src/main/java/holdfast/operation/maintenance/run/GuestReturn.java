package holdfast.operation.maintenance.run;

import holdfast.model.proxmox.StartObstacle;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.Job;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Returns a node's guests in their start order, and reports those that are not where and as they were. */
final class GuestReturn {

    static final String ADVICE = "--resume and --abort try again, or with --accept-changes leave %s there";

    private static final Duration VERSION_DELAY = Duration.ofSeconds(30);

    private final MaintainedNode node;
    private final MaintenanceRequest request;
    private final Operations operations;
    private final NodeTracker tracker;
    private final JobRunner jobs;
    private final HaMaintenance ha;
    private final MountComparison mounts;
    private RefusedReturns refused = RefusedReturns.NONE;

    GuestReturn(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {
        this.node = node;
        this.request = request;
        this.operations = operations;
        this.tracker = tracker;
        this.jobs = new JobRunner(operations, tracker);
        this.ha = new HaMaintenance(node, operations, tracker);
        this.mounts = new MountComparison(node, operations, tracker);
    }

    private List<GuestMove> moves() {
        return tracker.state().guests().stream()
                .filter(move -> !tracker.state().get(CheckpointKey.IGNORED).contains(move.guest()))
                .filter(move -> !refused.contains(move))
                .toList();
    }

    /** From now on, passes over the guests whose return Proxmox VE refuses because of the node's version. */
    private void findRefused() throws StopException, InterruptedException {
        refused = tracker.retry(() -> RefusedReturns.read(node, tracker.state().guests(), operations));
        boolean mayHaveNewVersion =
                tracker.state().has(CheckpointKey.PACKAGES) || request.command().isPresent();
        if (mayHaveNewVersion && !refused.limits().isEmpty()) {
            // The other members learn a new version from the node's pvestatd.
            tracker.unmet(VERSION_DELAY, () -> {
                refused = RefusedReturns.read(node, tracker.state().guests(), operations);
                return refused.limits().isEmpty()
                        ? List.of()
                        : List.of("the other members do not see a newer version of this node");
            });
        }
    }

    /** Returns why HA's maintenance mode must remain until the node is upgraded. */
    List<String> obstaclesForHa() throws StopException, InterruptedException {
        findRefused();
        return refused.limits().isEmpty() || !ha.isOwn()
                ? List.of()
                : refused.repeatedByHa(tracker.retry(() -> operations.placement(node.name())));
    }

    /** HA begins to return its guests as soon as its maintenance mode ends, so their disks must fit before that. */
    void requireSpaceForHa(Duration atMost) throws StopException, InterruptedException {
        List<GuestMove> copied = moves().stream()
                .filter(move ->
                        move.isMovedByHa() && move.returns() && !move.disks().isEmpty())
                .toList();
        try {
            tracker.await(atMost, () -> {
                StopException.throwIfAny(new DiskSpace(node, operations).lacking(copied, node.member()));
                return List.of();
            });
        } catch (StopException e) {
            tracker.add(
                    CheckpointKey.NOT_RETURNED,
                    copied.stream().map(GuestMove::guest).toList());
            throw new StopException(
                    String.valueOf(e.getMessage()),
                    "free the space, or add --accept-changes to let HA return its guests regardless");
        }
        requireWritablePools(copied);
    }

    /** Waits for the replications of the guests that HA is about to return. One that outlasts this is awaited again later. */
    void awaitReplications(Duration atMost) throws StopException, InterruptedException {
        List<String> guests = moves().stream()
                .filter(move -> move.isMovedByHa() && move.returns())
                .map(GuestMove::guest)
                .toList();
        tracker.unmet(atMost, jobs.replicationsEnded(node.peers(), guests));
    }

    private void requireWritablePools(List<GuestMove> copied) throws StopException, InterruptedException {
        if (copied.isEmpty()) {
            return;
        }
        List<String> guests = copied.stream().map(GuestMove::guest).toList();
        StopException.throwIfAny(tracker.retry(() -> operations.starts(node.name(), guests)).obstacles().stream()
                .filter(obstacle -> obstacle.kind() == StartObstacle.Kind.THIN_POOL && obstacle.isCertain())
                .flatMap(obstacle ->
                        Stream.of(obstacle.describe("return"), "on %s, %s".formatted(node.name(), obstacle.repair())))
                .distinct()
                .toList());
    }

    /** Returns the guests. An abort starts no further node, so it only reports a guest that has stopped. */
    void moveBack(boolean isAbort) throws StopException, InterruptedException, NodeException {
        findRefused();
        tracker.add(CheckpointKey.WARNINGS, refused.describe());
        // A guest that waits for a mount must not keep the guest that serves it from starting.
        List<GuestMove> moves = moves().stream()
                .sorted(Comparator.comparing(this::waitsForMount))
                .toList();
        if (!ha.isOwn()) {
            new HaReturn(node, request, operations, tracker)
                    .bringBack(moves.stream().filter(GuestMove::isMovedByHa).toList());
        }
        Instant nextStart = tracker.now();
        for (GuestMove move : moves) {
            String host = locate(move.guest());
            boolean wasShutDown = move.action() == GuestMove.Action.SHUTDOWN;
            if (host.isEmpty() && !wasShutDown) {
                if (isAbort) {
                    continue;
                }
                throw stopped(move);
            }
            if (host.equals(node.name()) || (!host.isEmpty() && (move.managed() || wasShutDown))) {
                continue;
            }
            if (move.interrupts()) {
                tracker.sleepUntil(nextStart, "the startup delay of the previous guest");
            }
            if (waitsForMount(move)) {
                awaitMounts(move, isAbort ? request.briefly() : request.waitLimit());
            }
            if (wasShutDown) {
                start(move);
            } else {
                migrateBack(move, host);
            }
            awaitRunning(move);
            nextStart = move.interrupts() ? tracker.now().plus(move.startup().up()) : nextStart;
        }
        ha.refuseErrors(moves);
    }

    /** HA may start a guest on any member, for example with {@code ha-rebalance-on-start}. */
    private void awaitRunning(GuestMove move) throws StopException, InterruptedException {
        tracker.await(() -> {
            if (move.managed()) {
                return operations.cluster(node).running().containsKey(move.guest())
                        ? List.of()
                        : List.of("HA has not started %s yet".formatted(move.guest()));
            }
            return operations.status(node.name()).guests().contains(move.guest())
                    ? List.of()
                    : List.of(move.guest() + " is not running on this node yet");
        });
    }

    private boolean waitsForMount(GuestMove move) {
        return mounts.hasLateMount(move.guest()) && !request.assumesStart(move.guest());
    }

    private void awaitMounts(GuestMove move, Duration atMost) throws StopException, InterruptedException {
        List<String> unmet = tracker.unmet(
                atMost,
                () -> mounts.missing(move.guest(), /* withLate= */ true).stream()
                        .map(why -> "%s cannot return yet: %s".formatted(move.guest(), why))
                        .toList());
        if (!unmet.isEmpty()) {
            tracker.add(CheckpointKey.NOT_RETURNED, List.of(move.guest()));
            throw new StopException(
                    String.join("\n", unmet),
                    "mount it on the node; if the guest's hookscript does that, add --assume-starts "
                            + Job.id(move.guest()));
        }
    }

    private void start(GuestMove move) throws StopException, InterruptedException, NodeException {
        tracker.announce("start " + move.guest());
        try {
            jobs.finish(node.name(), new Job.Start(move.guest()));
        } catch (StopException e) {
            tracker.add(CheckpointKey.NOT_RETURNED, List.of(move.guest()));
            throw new StopException(
                    String.valueOf(e.getMessage()),
                    "correct the cause and try again, or add --accept-changes to leave the guest stopped");
        }
    }

    private void migrateBack(GuestMove move, String host) throws StopException, InterruptedException, NodeException {
        try {
            if (!move.disks().isEmpty()) {
                StopException.throwIfAny(tracker.retry(() -> new DiskSpace(node, operations)
                        .lacking(
                                moves().stream()
                                        .filter(other -> other.returns() || other.equals(move))
                                        .toList(),
                                node.member())));
                requireWritablePools(List.of(move));
            }
            tracker.announce("%s %s back from %s"
                    .formatted(move.interrupts() ? "restart and move" : "migrate", move.guest(), host));
            jobs.migrate(host, move.migration(node.member(), request));
        } catch (StopException e) {
            tracker.add(CheckpointKey.NOT_RETURNED, List.of(move.guest()));
            throw new StopException(
                    "%s could not return from %s: %s".formatted(move.guest(), host, e.getMessage()),
                    ADVICE.formatted("it"));
        }
    }

    /** A guest that stopped after its migration may have crashed, so the run stops once for it. */
    private StopException stopped(GuestMove move) throws StopException, InterruptedException {
        tracker.add(CheckpointKey.IGNORED, List.of(move.guest()));
        return new StopException(
                "%s was running before the maintenance, but runs on no member now; start it if necessary. --resume and --abort ignore it"
                        .formatted(move.guest()));
    }

    /** Returns the member on which a guest runs, once no job is moving it; empty if it is not running. */
    private String locate(String guest) throws StopException, InterruptedException {
        if (tracker.retry(() -> operations.status(node.name())).guests().contains(guest)) {
            return node.name();
        }
        jobs.awaitEarlier(node.members());
        return tracker.retry(() -> operations.cluster(node)).running().getOrDefault(guest, "");
    }

    /** Records each guest that is not where and as it was. */
    void report() throws StopException, InterruptedException {
        tracker.save(
                CheckpointKey.GUEST_CHANGES,
                tracker.retry(() -> DisplacedGuests.ofOneNode(node, tracker.state(), operations)));
    }
}
