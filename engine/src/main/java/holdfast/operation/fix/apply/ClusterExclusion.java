package holdfast.operation.fix.apply;

import holdfast.audit.scan.FixObstacles;
import holdfast.model.record.ChangeReach;
import holdfast.model.record.MaintenanceHold;
import holdfast.model.record.NodeWork;
import holdfast.model.record.PendingChange;
import holdfast.operation.fix.guard.KeyRemovals;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.QuorumImpact;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps a change from overlapping with another run or a maintenance in the same cluster. Each of them announces itself
 * first and looks for the others afterward, so at most one proceeds.
 */
record ClusterExclusion(TargetPlan plan, Applier.RunSettings settings) {

    static final List<ProbeCommand> COMMANDS = NodeWork.PROBE.commands().toList();

    /** The time in which the later of two simultaneous runs withdraws. */
    private static final Duration WITHDRAWAL = Duration.ofSeconds(5);

    /** Returns what the other commands need to know about this change. */
    ChangeReach reach(QuorumImpact impact) {
        Set<String> areas = plan.checks().stream()
                .map(planned -> ChangeReach.areaOf(planned.check().id()))
                .collect(Collectors.toSet());
        boolean runsCommands = plan.commands().stream().anyMatch(command -> !command.isSideEffect());
        boolean isShared =
                plan.stage() == Stage.CLUSTER || plan.files().stream().anyMatch(ClusterExclusion::isReadByAllMembers);
        return new ChangeReach(areas, runsCommands, isShared, editsSharedKeys(), impact == QuorumImpact.MEMBER);
    }

    private boolean editsSharedKeys() {
        return plan.files().stream().anyMatch(file -> isReadByAllMembers(file) && FixObstacles.isKeyFile(file.path()));
    }

    private static boolean isReadByAllMembers(PlannedFile file) {
        return file.onClusterFileSystem() && !file.path().startsWith("/etc/pve/nodes/");
    }

    /** Returns why the change must not start, given the output of {@link #COMMANDS}. */
    Optional<String> refusal(Source source) {
        return switch (NodeWork.PROBE.read(source)) {
            case Reading.Known<NodeWork>(var work) ->
                obstacle(work).map(PendingChange::explanation).or(() -> maintenance(work));
            case Reading.Unknown<NodeWork>(var why) -> undetermined("this node", why);
        };
    }

    private Optional<String> undetermined(String place, String why) {
        return isUrgent()
                ? Optional.empty()
                : Optional.of(
                        "could not determine whether another run is changing %s: %s; try again, with --time-factor if the node is slow"
                                .formatted(place, why));
    }

    /** Looks again, once this run has announced its change. Of two runs that see each other, the earlier one proceeds. */
    Optional<String> refusalAfterAnnouncing(RootSession session) throws NodeException, InterruptedException {
        Source source = session.read(COMMANDS);
        Optional<NodeWork> work = NodeWork.PROBE.read(source).toOptional();
        boolean isEarlier = work.flatMap(this::obstacle)
                .filter(other -> settings.run().compareTo(other.run()) < 0)
                .isPresent();
        if (isEarlier) {
            Thread.sleep(WITHDRAWAL);
        }
        if (isEarlier || work.flatMap(NodeWork::unread).isPresent()) {
            source = session.read(COMMANDS);
        }
        Optional<String> unread = NodeWork.PROBE.read(source).toOptional().flatMap(NodeWork::unread);
        return refusal(source).or(() -> unread.flatMap(why -> undetermined("the cluster", why)));
    }

    /** An access that is being ended may be in the wrong hands, so it waits only for a change of its own node. */
    boolean isUrgent() {
        return settings.endsAccess() || KeyRemovals.isOnlyPurposeOf(plan);
    }

    private Optional<PendingChange> obstacle(NodeWork work) {
        return work.obstacleFor(settings.run())
                .filter(other -> !isUrgent() || other.member().equals(work.member()) || wouldRestoreKeys(other));
    }

    private boolean wouldRestoreKeys(PendingChange other) {
        return editsSharedKeys() && other.reach().editsSharedKeys();
    }

    private Optional<String> maintenance(NodeWork work) {
        return work.maintenance().filter(_ -> !settings.restartsNothing()).map(MaintenanceHold::explanation);
    }
}
