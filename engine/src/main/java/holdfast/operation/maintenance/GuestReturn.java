package holdfast.operation.maintenance;

import holdfast.base.text.Plural;
import holdfast.remote.node.NodeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Returns a node's guests in their start order, and reports those that are not where and as they were. */
final class GuestReturn {

    private static final String ADVICE = "--resume and --abort try again, or with --accept-changes leave %s there";

    private final MaintainedNode node;
    private final MaintenanceRequest request;
    private final Operations operations;
    private final NodeTracker tracker;
    private final JobRunner jobs;
    private final HaMaintenance ha;
    private final MountComparison mounts;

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
                .filter(move -> !tracker.state().get(Checkpoint.Key.IGNORED).contains(move.guest()))
                .toList();
    }

    /** HA returns its guests as soon as its maintenance mode ends, so their disks must fit before that. */
    void requireSpaceForHa(Duration atMost) throws StopException, InterruptedException {
        List<GuestMove> copied = moves().stream()
                .filter(move -> move.isMovedByHa() && !move.disks().isEmpty())
                .toList();
        try {
            tracker.await(atMost, () -> {
                StopException.throwIfAny(new DiskSpace(node, operations).lacking(copied, node.member()));
                return List.of();
            });
        } catch (StopException e) {
            tracker.add(
                    Checkpoint.Key.NOT_RETURNED,
                    copied.stream().map(GuestMove::guest).toList());
            throw new StopException(
                    String.valueOf(e.getMessage()),
                    "free the space, or add --accept-changes to let HA return its guests regardless");
        }
    }

    /** Returns the guests. An abort starts no further node, so it only reports a guest that has stopped. */
    void moveBack(boolean isAbort) throws StopException, InterruptedException, NodeException {
        // A guest that waits for a mount must not keep the guest that serves it from starting.
        List<GuestMove> moves = moves().stream()
                .sorted(Comparator.comparing(this::waitsForMount))
                .toList();
        if (!ha.isOwn()) {
            awaitHa(moves.stream().filter(GuestMove::isMovedByHa).toList());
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
            tracker.await(
                    () -> node.name().equals(operations.cluster(node).running().get(move.guest()))
                            ? List.of()
                            : List.of(move.guest() + " is not running on this node yet"));
            nextStart = move.interrupts() ? tracker.now().plus(move.startup().up()) : nextStart;
        }
        ha.refuseErrors(moves);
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
            tracker.add(Checkpoint.Key.NOT_RETURNED, List.of(move.guest()));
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
            tracker.add(Checkpoint.Key.NOT_RETURNED, List.of(move.guest()));
            throw new StopException(
                    String.valueOf(e.getMessage()),
                    "correct the cause and try again, or add --accept-changes to leave the guest stopped");
        }
    }

    private void migrateBack(GuestMove move, String host) throws StopException, InterruptedException, NodeException {
        try {
            if (!move.disks().isEmpty()) {
                StopException.throwIfAny(
                        tracker.retry(() -> new DiskSpace(node, operations).lacking(moves(), node.member())));
            }
            tracker.announce("%s %s back from %s"
                    .formatted(move.interrupts() ? "restart and move" : "migrate", move.guest(), host));
            jobs.finish(host, move.migration(node.member(), request));
        } catch (StopException e) {
            tracker.add(Checkpoint.Key.NOT_RETURNED, List.of(move.guest()));
            throw new StopException(
                    "%s could not return from %s: %s".formatted(move.guest(), host, e.getMessage()),
                    ADVICE.formatted("it"));
        }
    }

    /** A guest that stopped after its migration may have crashed, so the run stops once for it. */
    private StopException stopped(GuestMove move) throws StopException, InterruptedException {
        tracker.add(Checkpoint.Key.IGNORED, List.of(move.guest()));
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

    /** HA returns its guests unless its rules prefer another member, which shows only in that it does nothing. */
    private void awaitHa(List<GuestMove> managed) throws StopException, InterruptedException, NodeException {
        if (managed.isEmpty()) {
            return;
        }
        repeatFailed(managed);
        Instant giveUp = tracker.now().plus(HaMaintenance.REACTION);
        Optional<Instant> cleared =
                tracker.state().first(Checkpoint.Key.CLEARED_AT).map(Instant::parse);
        tracker.await(() -> {
            ClusterStatus cluster = operations.cluster(node);
            List<String> away = managed.stream()
                    .map(GuestMove::guest)
                    .filter(guest -> !node.name().equals(cluster.running().get(guest)))
                    .toList();
            List<String> failed = cleared.isEmpty() ? List.of() : ha.failed(away, cleared.get());
            if (!failed.isEmpty()) {
                tracker.add(Checkpoint.Key.NOT_RETURNED, failed);
                throw new StopException(
                        "HA could not move %s back to this node; see the cause in the log of its migration or start task"
                                .formatted(Plural.list(failed, 8)),
                        ADVICE.formatted(Plural.of(failed.size(), "it", "them")));
            }
            List<String> unmet = new ArrayList<>(cluster.haActivity());
            boolean mayReturn = tracker.now().isBefore(giveUp) && !cluster.ha().inMaintenance(node.member());
            for (String guest : away) {
                boolean starting = !cluster.running().containsKey(guest)
                        && cluster.ha().services().stream()
                                .anyMatch(service -> service.id().equals(guest)
                                        && service.state().equals("started"));
                if (starting || mayReturn) {
                    unmet.add("HA has not returned %s yet".formatted(guest));
                }
            }
            return unmet;
        });
    }

    /** HA tries the return only once (pve-ha-manager, Manager.pm). The migration command hands it a new request. */
    private void repeatFailed(List<GuestMove> managed) throws StopException, InterruptedException, NodeException {
        if (managed.stream()
                .noneMatch(
                        move -> tracker.state().get(Checkpoint.Key.NOT_RETURNED).contains(move.guest()))) {
            return;
        }
        tracker.await(() -> operations.cluster(node).haActivity());
        Instant cleared = tracker.state()
                .first(Checkpoint.Key.CLEARED_AT)
                .map(Instant::parse)
                .orElse(tracker.now());
        // Others may have failed after the run had stopped.
        List<String> all = tracker.retry(
                () -> ha.failed(managed.stream().map(GuestMove::guest).toList(), cleared));
        tracker.add(Checkpoint.Key.NOT_RETURNED, all);
        ha.markReturn();
        for (GuestMove move : managed) {
            if (tracker.state().get(Checkpoint.Key.NOT_RETURNED).contains(move.guest())) {
                String host = locate(move.guest());
                if (!host.isEmpty() && !host.equals(node.name())) {
                    migrateBack(move, host);
                }
            }
        }
    }

    /** Records each guest that is not where and as it was. */
    void report() throws StopException, InterruptedException {
        Set<String> here = tracker.retry(() -> operations.status(node.name())).guests();
        Set<String> before = new TreeSet<>();
        tracker.state().guests().forEach(move -> before.add(move.guest()));
        Map<String, String> hosts = here.containsAll(before)
                ? Map.of()
                : tracker.retry(() -> operations.cluster(node)).running();
        List<String> changes = new ArrayList<>();
        before.stream()
                .filter(guest -> !here.contains(guest))
                .forEach(guest -> changes.add(
                        hosts.containsKey(guest)
                                ? "%s runs on %s instead of this node".formatted(guest, hosts.get(guest))
                                : guest
                                        + (node.isPartial()
                                                ? " runs on no member that could be read"
                                                : " is no longer running; to start it: "
                                                        + new Job.Start(guest).command())));
        here.stream()
                .filter(guest -> !before.contains(guest))
                .sorted()
                .forEach(guest -> changes.add(guest + " runs on this node, and did not before"));
        if (here.stream().anyMatch(guest -> guest.startsWith("vm:"))) {
            Map<String, String> suspended = tracker.retry(() -> operations.suspended(node.name()));
            List<String> wasSuspended = tracker.state().get(Checkpoint.Key.SUSPENDED);
            here.stream()
                    .filter(guest -> suspended.containsKey(guest) != wasSuspended.contains(guest))
                    .sorted()
                    .forEach(guest ->
                            changes.add("%s is now %s".formatted(guest, suspended.getOrDefault(guest, "running"))));
        }
        tracker.save(Checkpoint.Key.GUEST_CHANGES, changes);
    }
}
