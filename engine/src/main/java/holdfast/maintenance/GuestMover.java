package holdfast.maintenance;

import holdfast.node.NodeException;
import holdfast.proxmox.HighAvailability;
import holdfast.text.Plural;
import holdfast.text.Shell;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Empties a node and returns its guests. Success is judged by where guests run, not by exit codes. */
record GuestMover(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {

    /** HA acts once in 10 s, and needs a few rounds to begin a migration. */
    private static final Duration HA_REACTION = Duration.ofSeconds(60);

    void drain() throws StopException, InterruptedException, NodeException {
        // A container is stopped during its migration, so the node can look empty to a resumed run.
        awaitJobs(List.of(node.name()));
        Set<String> running = running();
        List<GuestMove> moves = tracker.state().guests().stream()
                .filter(move -> running.contains(move.guest()))
                .toList();
        if (!moves.isEmpty()) {
            // A destination may be unavailable when a run is resumed.
            tracker.await(() -> operations.cluster(node).faults());
        }
        // These come first: if one ignores the request, no other guest has been moved yet.
        for (GuestMove move : moves) {
            if (move.action() == GuestMove.Action.SHUTDOWN) {
                shutDown(move);
            }
        }
        enterHaMaintenance();
        for (GuestMove move : moves) {
            if (move.action() != GuestMove.Action.SHUTDOWN
                    && !move.managed()
                    && running().contains(move.guest())) {
                tracker.announce("%s %s to %s"
                        .formatted(move.interrupts() ? "restart and move" : "migrate", move.guest(), move.detail()));
                finish(node.name(), new Job.Migrate(move.guest(), move.detail(), request.shutdownLimit()));
                if (running().contains(move.guest())) {
                    throw new StopException("%s still runs on this node after its migration; migrate it manually"
                            .formatted(move.guest()));
                }
            }
        }
        tracker.await(() -> {
            Set<String> left = planned(operations.status(node.name()).guests());
            return left.isEmpty()
                    ? operations.cluster(node).haActivity()
                    : List.of("HA has not moved %s yet".formatted(Plural.list(new TreeSet<>(left), 8)));
        });
    }

    private Set<String> running() throws StopException, InterruptedException {
        return tracker.retry(() -> planned(operations.status(node.name()).guests()));
    }

    /** Nobody has decided what happens to a guest that was started after the gate. */
    private Set<String> planned(Set<String> running) throws StopException {
        Set<String> unplanned = new TreeSet<>(running);
        tracker.state().guests().forEach(move -> unplanned.remove(move.guest()));
        refuseStarted(unplanned);
        return running;
    }

    static void refuseStarted(Set<String> guests) throws StopException {
        StopException.throwIfAny(guests.stream()
                .sorted()
                .map("%s was started on this node during the maintenance; migrate it or shut it down"::formatted)
                .toList());
    }

    private void shutDown(GuestMove move) throws StopException, InterruptedException, NodeException {
        StopException.throwIfAny(move.refusal(request).stream().toList());
        tracker.announce("shut down " + move.guest()
                + (move.mayPowerOff(request)
                        ? ", or power it off after " + NodeTracker.duration(request.shutdownLimit())
                        : ""));
        boolean force = request.unmovable() == MaintenanceRequest.Unmovable.STOP;
        Operations.JobResult result = run(node.name(), new Job.Shutdown(move.guest(), request.shutdownLimit(), force));
        if (move.managed() && result.succeeded()) {
            // The command has only queued a request.
            tracker.await(() -> {
                refuseHaErrors(List.of(move));
                return operations.status(node.name()).guests().contains(move.guest())
                        ? List.of("HA has not stopped %s yet".formatted(move.guest()))
                        : List.of();
            });
        } else if (running().contains(move.guest())) {
            refuseHaErrors(List.of(move));
            throw new StopException(
                    "%s did not shut down within %s; shut it down manually, or resume with --unmovable stop to power it off\n%s"
                            .formatted(move.guest(), NodeTracker.duration(request.shutdownLimit()), result.output()));
        }
    }

    /** HA gives up on a container that ignores the shutdown. It keeps running, but HA no longer protects it. */
    private void refuseHaErrors(List<GuestMove> moves) throws StopException, InterruptedException {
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

    /** Also needed without local HA guests, so that HA does not place any here. */
    private void enterHaMaintenance() throws StopException, InterruptedException, NodeException {
        HighAvailability ha = tracker.retry(() -> operations.cluster(node)).ha();
        if (node.peers().isEmpty() || ha.services().isEmpty() || ha.inMaintenance(node.member())) {
            return;
        }
        running();
        tracker.save(Checkpoint.Key.HA_MAINTENANCE, List.of(node.member()));
        tracker.announce("enable HA maintenance mode");
        operations.setHaMaintenance(node, true);
        tracker.await(() -> operations.cluster(node).ha().inMaintenance(node.member())
                ? List.of()
                : List.of("HA has not processed the request yet"));
    }

    /** Returns the guests to the node, and starts those that were shut down. */
    void moveBack() throws StopException, InterruptedException, NodeException {
        List<GuestMove> moves = tracker.state().guests();
        awaitHa(moves.stream()
                .filter(move -> move.managed() && move.action() != GuestMove.Action.SHUTDOWN)
                .toList());
        for (GuestMove move : moves) {
            String host = locate(move.guest());
            if (host.equals(node.name())) {
                continue;
            }
            if (host.isEmpty() && move.action() == GuestMove.Action.SHUTDOWN) {
                tracker.announce("start " + move.guest());
                finish(node.name(), new Job.Start(move.guest()));
            } else if (host.isEmpty()) {
                throw stopped(move);
            } else if (move.managed() || move.action() == GuestMove.Action.SHUTDOWN) {
                tracker.announce("%s stays on %s, where %s placed it"
                        .formatted(move.guest(), host, move.managed() ? "HA" : "an operator"));
                continue;
            } else {
                tracker.announce("%s %s back from %s"
                        .formatted(move.interrupts() ? "restart and move" : "migrate", move.guest(), host));
                finish(host, new Job.Migrate(move.guest(), node.member(), request.shutdownLimit()));
            }
            tracker.await(
                    () -> node.name().equals(operations.cluster(node).running().get(move.guest()))
                            ? List.of()
                            : List.of(move.guest() + " is not running on this node yet"));
        }
        refuseHaErrors(moves);
    }

    /** A guest that stopped after its migration may have crashed, so the run stops once for it. */
    private StopException stopped(GuestMove move) throws StopException {
        tracker.save(
                Checkpoint.Key.GUESTS,
                tracker.state().guests().stream()
                        .filter(other -> !other.equals(move))
                        .map(GuestMove::text)
                        .toList());
        return new StopException(
                "%s was running before the maintenance, but runs on no member now; start it if necessary. A resumed run ignores it"
                        .formatted(move.guest()));
    }

    /** Returns the member on which a guest runs, once no job is moving it; empty if it is not running. */
    private String locate(String guest) throws StopException, InterruptedException {
        if (tracker.retry(() -> operations.status(node.name())).guests().contains(guest)) {
            return node.name();
        }
        awaitJobs(node.members());
        return tracker.retry(() -> operations.cluster(node)).running().getOrDefault(guest, "");
    }

    /** An interrupted run may have queued a request to stop an HA guest, which shows only once HA has read it. */
    void awaitQueuedRequests() throws StopException, InterruptedException {
        if (tracker.state().step() == Step.DRAIN
                && tracker.state().guests().stream()
                        .anyMatch(move -> move.managed() && move.action() == GuestMove.Action.SHUTDOWN)) {
            Instant read = tracker.now().plus(HA_REACTION);
            tracker.await(() ->
                    tracker.now().isBefore(read) ? List.of("HA may still have a request to stop a guest") : List.of());
        }
    }

    /** Waits for the jobs that an interrupted run has left running. */
    void awaitJobs(List<String> members) throws StopException, InterruptedException {
        for (String member : members) {
            tracker.await(() -> operations.status(member).jobs().stream()
                    .map(job -> "the job %s is running on %s".formatted(job, member))
                    .toList());
        }
    }

    /** HA returns its guests unless its rules prefer another member, which shows only in that it does nothing. */
    private void awaitHa(List<GuestMove> managed) throws StopException, InterruptedException {
        if (managed.isEmpty()) {
            return;
        }
        Instant giveUp = tracker.now().plus(HA_REACTION);
        tracker.await(() -> {
            ClusterStatus cluster = operations.cluster(node);
            List<String> unmet = new ArrayList<>(cluster.haActivity());
            boolean mayReturn = tracker.now().isBefore(giveUp) && !cluster.ha().inMaintenance(node.member());
            for (GuestMove move : managed) {
                String host = cluster.running().get(move.guest());
                boolean starting = host == null
                        && cluster.ha().services().stream()
                                .anyMatch(service -> service.id().equals(move.guest())
                                        && service.state().equals("started"));
                if (starting || (mayReturn && !node.name().equals(host))) {
                    unmet.add("HA has not returned %s yet".formatted(move.guest()));
                }
            }
            return unmet;
        });
    }

    /** Runs a job that must succeed. */
    void finish(String host, Job job) throws StopException, InterruptedException, NodeException {
        Operations.JobResult result = run(host, job);
        if (!result.succeeded()) {
            throw new StopException("the job %s failed on %s\n%s".formatted(job.name(), host, result.output()));
        }
    }

    private Operations.JobResult run(String host, Job job) throws StopException, InterruptedException, NodeException {
        operations.start(host, job);
        tracker.await(() -> operations.result(host, job).isPresent()
                ? List.of()
                : List.of("the job %s is running".formatted(job.name())));
        return tracker.retry(() -> operations.result(host, job))
                .orElseThrow(() ->
                        new StopException("the job %s was started again by another program".formatted(job.name())));
    }
}
