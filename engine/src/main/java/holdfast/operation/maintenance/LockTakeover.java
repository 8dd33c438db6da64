package holdfast.operation.maintenance;

import holdfast.base.text.Shell;
import holdfast.model.record.MaintenanceHold;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.session.Controller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The locks of a maintenance whose journal is on another machine. An abort takes them over as a maintenance of its own,
 * so the original run finds its lock gone.
 */
public final class LockTakeover {

    private final NodeShell shell;
    private final List<Lock> locks = new ArrayList<>();
    private final List<String> unread = new ArrayList<>();

    private LockTakeover(NodeShell shell) {
        this.shell = shell;
    }

    public List<Lock> locks() {
        return List.copyOf(locks);
    }

    /** Why other clusters could not be examined. */
    public List<String> unread() {
        return List.copyOf(unread);
    }

    /**
     * The lock of one cluster.
     *
     * @param node the node that was being maintained, as found in the inventory
     * @param age how long the lock has been held
     * @param idle how long its progress has not changed
     * @param progress the text of a {@link LockProgress}; empty if no node was started
     * @param refusals why it cannot be aborted
     */
    public record Lock(
            MaintainedNode node, String holder, Duration age, Duration idle, String progress, List<String> refusals) {

        Checkpoint checkpoint() {
            return LockProgress.parse(progress).map(LockProgress::checkpoint).orElse(Checkpoint.EMPTY);
        }

        public Step step() {
            return checkpoint().step();
        }

        /** Whether the node may be in use by a command or a person that no member knows of. */
        public boolean mayBeInUse() {
            return step() == Step.RUN || (step() == Step.NOOUT && checkpoint().has(CheckpointKey.PAUSED));
        }

        /** Whether the holder may still be waiting for a condition, which by default takes up to 30 minutes. */
        public boolean mayBeActive() {
            return !mayBeInUse() && idle.toMinutes() < 30;
        }

        /** What the abort does. */
        public List<String> actions() {
            Checkpoint state = checkpoint();
            List<String> actions = new ArrayList<>();
            if (state.step().holdsNode()) {
                if (state.has(CheckpointKey.NOOUT)) {
                    actions.add("clear noout on " + String.join(", ", state.get(CheckpointKey.NOOUT)));
                }
                if (state.has(CheckpointKey.HA_MAINTENANCE)) {
                    actions.add("disable HA maintenance mode");
                }
                state.guests()
                        .forEach(move -> actions.add(
                                switch (move.action()) {
                                    case MIGRATE -> "migrate %s back, if it has moved".formatted(move.guest());
                                    case RESTART ->
                                        "RESTART %s to move it back, if it has moved".formatted(move.guest());
                                    case SHUTDOWN -> "START %s, if it is stopped".formatted(move.guest());
                                }));
            }
            actions.add("release the lock");
            return actions;
        }
    }

    /** Reads the locks that a run holds in the clusters of these hosts. Changes nothing. */
    public static LockTakeover find(ClusterQueries clusters, List<String> hosts, String run)
            throws InterruptedException {
        ClusterQueries.Selection selection = clusters.select(hosts);
        LockTakeover found = new LockTakeover(new NodeShell(clusters, run));
        Map<Set<String>, List<MaintainedNode>> lanes = Stream.concat(
                        selection.nodes().stream(), selection.refused().stream().map(NodePlan::node))
                .collect(Collectors.groupingBy(MaintainedNode::lane, LinkedHashMap::new, Collectors.toList()));
        for (List<MaintainedNode> lane : lanes.values()) {
            try {
                Optional<MaintenanceHold> hold = clusters.maintenanceLock(lane.getFirst());
                if (hold.isPresent() && hold.get().isOf(run)) {
                    List<String> incomplete = selection.refused().stream()
                            .filter(plan -> lane.contains(plan.node()))
                            .flatMap(plan -> plan.refusals().stream())
                            .distinct()
                            .toList();
                    found.locks.add(found.lock(lane, incomplete, hold.get()));
                }
            } catch (NodeException e) {
                found.unread.add("%s: %s".formatted(lane.getFirst().name(), e.why()));
            }
        }
        return found;
    }

    private Lock lock(List<MaintainedNode> lane, List<String> incomplete, MaintenanceHold hold)
            throws InterruptedException {
        Optional<String> text = hold.progress();
        Optional<LockProgress> progress = text.flatMap(LockProgress::parse);
        Optional<MaintainedNode> node = lane.stream()
                .filter(one -> one.cluster().isEmpty()
                        || progress.stream().allMatch(known -> known.member().equals(one.member())))
                .findFirst();
        List<String> refusals = new ArrayList<>();
        if (text.isEmpty() || (progress.isEmpty() && !text.get().isEmpty())) {
            refusals.addAll(manualSteps(LockProgress.whyUnreadable(text) + "; ", hold));
        } else if (!incomplete.isEmpty()) {
            refusals.addAll(incomplete);
        } else if (node.isEmpty()) {
            refusals.add(
                    "the node that was being maintained is not selected, or is down; select all members, and try again when they are up");
        } else {
            refusals.addAll(obstacles(node.get()));
        }
        if (!refusals.isEmpty() && (text.equals(Optional.of("")) || progress.isPresent())) {
            refusals.addAll(manualSteps("if that is not possible, ", hold));
        }
        return new Lock(
                node.orElse(lane.getFirst()), hold.holder(), hold.age(), hold.idle(), text.orElse(""), refusals);
    }

    private static List<String> manualSteps(String introduction, MaintenanceHold hold) {
        return List.of(
                introduction + "abort the run on its own machine, or as root on the nodes:",
                "1. make sure on every member that no job is running: systemctl list-units 'holdfast-job-*'",
                "2. find the node in maintenance mode with 'ha-manager status', then: ha-manager crm-command node-maintenance disable NODE",
                "3. find the OSDs with noout with 'ceph health detail', then: ceph osd unset-group noout OSD...",
                "4. migrate or start the guests that belong on that node",
                "5. release the lock: rm -r " + hold.directory());
    }

    private List<String> obstacles(MaintainedNode node) throws InterruptedException {
        List<String> obstacles = new ArrayList<>();
        try {
            for (String member : node.members()) {
                NodeStatus status = shell.clusters().read(member, StatusProbe.of(Controller.local()));
                status.notUp()
                        .forEach(why -> obstacles.add("%s is not up: %s; try again later".formatted(member, why)));
                status.jobs()
                        .forEach(job -> obstacles.add(
                                "the job %s is running on %s; try again when it has ended".formatted(job, member)));
            }
            if (!node.peers().isEmpty()) {
                shell.clusters().complete(node);
            }
        } catch (NodeException e) {
            obstacles.add("every member must be up, because the run may be rebooting one: " + e.why());
        }
        return obstacles;
    }

    private Stream<Lock> possible() {
        return locks.stream().filter(lock -> lock.refusals().isEmpty());
    }

    /** Returns the state of the run that aborts the maintenance wherever that is possible. */
    public MaintenanceState state(String run, MaintenanceRequest request) {
        return MaintenanceState.aborting(
                run,
                request,
                possible()
                        .collect(Collectors.toMap(
                                Lock::node, Lock::checkpoint, (one, other) -> one, LinkedHashMap::new)));
    }

    /**
     * Gives the locks to the aborting run.
     *
     * @throws NodeException if a lock has changed since it was read, or cannot be written
     */
    public void transfer(SshOperations.Settings to) throws NodeException, InterruptedException {
        for (Lock lock : possible().toList()) {
            // The prompt may have been open for long, and the start of a job or a reboot does not change the progress.
            List<String> obstacles = obstacles(lock.node());
            if (!obstacles.isEmpty()) {
                throw new NodeException(Phase.PROBE, "%s", obstacles.getFirst());
            }
            String command = "lock_transfer %s %s %s"
                    .formatted(Shell.quote(lock.progress()), Shell.quote(to.origin()), Shell.quote(to.holder()));
            if (!shell.onAnyMember(lock.node(), command).ok()) {
                throw new NodeException(
                        Phase.PROBE,
                        "the run has continued on %s since its lock was read; it is probably still in progress",
                        lock.node().name());
            }
        }
    }
}
