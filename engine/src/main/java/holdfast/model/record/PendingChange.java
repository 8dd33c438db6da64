package holdfast.model.record;

import holdfast.base.text.Shell;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.Set;

/**
 * A change on a node that is neither confirmed nor rolled back yet.
 *
 * @param directory the name of the run's directory on the node, which is the run's ID with the suffix of its stage
 * @param member the node's name in its cluster
 * @param deadline when the node rolls the change back at the latest, by this machine's clock; empty if that is unknown
 * @param isInQuorum whether the node belongs to the part of its cluster that has quorum
 */
public record PendingChange(
        String directory,
        String operator,
        String controller,
        String member,
        State state,
        Optional<Instant> deadline,
        boolean isInQuorum,
        ChangeReach reach) {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'").withZone(ZoneOffset.UTC);

    /** The checks that say why a rollback waits, and how to repair that. */
    private static final Set<String> CAUSES_OF_DELAY = Set.of("cluster.filesystem", "cluster.quorum");

    /** What the node is doing about the change. */
    public enum State {
        /** The rollback timer is running. */
        WAITING,
        /** The rollback has begun, or is due. Without quorum, it can last for any time. */
        ROLLING_BACK,
        /** Neither the timer nor the rollback is running. The next boot would roll the change back. */
        STALLED,
        /** The lock file names no run. */
        INVALID
    }

    /** Returns the ID of the run. */
    public String run() {
        return directory.replaceFirst("-(account|cluster)$", "");
    }

    /** Whether no other run may change another member now. A node without quorum, or past its deadline, blocks only itself. */
    public boolean blocksCluster() {
        return state == State.WAITING && isInQuorum;
    }

    /** Whether the change can affect the result of a check on this member of its cluster. */
    public boolean affects(String node, String check) {
        return node.equals(member) ? affectsNode(check) : affectsOtherMembers(check);
    }

    private boolean affectsNode(String check) {
        boolean explainsDelay = state != State.WAITING && CAUSES_OF_DELAY.contains(check);
        return state != State.INVALID && !explainsDelay && (reach.runsCommands() || reach.filesAffect(check));
    }

    /** Whether it can affect a result of the cluster. */
    public boolean affectsCluster(String check) {
        return switch (state) {
            case WAITING -> affectsNode(check);
            case ROLLING_BACK -> isBeingRestored(check) || check.startsWith("config.");
            case STALLED, INVALID -> check.startsWith("config.");
        };
    }

    /** The checks that remove keys stay known as far as possible, because a key may be stolen. */
    private boolean affectsOtherMembers(String check) {
        boolean hasOwnKeys = check.equals("host.admin-account")
                || (check.equals("sshd.authorized-keys") && !reach.editsSharedKeys());
        return reach.isShared()
                && !hasOwnKeys
                && switch (state) {
                    case WAITING -> reach.filesAffect(check);
                    case ROLLING_BACK -> isBeingRestored(check);
                    case STALLED, INVALID -> false;
                };
    }

    /** A rollback can wait for any time, so it hides as little as possible. */
    private boolean isBeingRestored(String check) {
        boolean isOfItsAreas = reach.areas().isEmpty() || reach.areas().contains(ChangeReach.areaOf(check));
        return isOfItsAreas && !CAUSES_OF_DELAY.contains(check);
    }

    /** Names the run, its operator and the deadline. */
    public String description() {
        String change =
                "run %s by %s on %s has an unconfirmed change on %s".formatted(run(), operator, controller, member);
        String when = deadline.map(time -> "by " + TIME.format(time)).orElse("when its timer expires");
        return switch (state) {
            case WAITING -> "%s, which is rolled back %s unless that run confirms it".formatted(change, when);
            case ROLLING_BACK -> change + ", which is being rolled back";
            case STALLED -> change + ", and its rollback timer is no longer running";
            case INVALID -> "%s/lock on %s is not a valid holdfast lock file".formatted(NodeWork.BASE, member);
        };
    }

    /** Says what lets a command proceed. */
    public String advice() {
        String files = NodeWork.BASE + "/" + directory;
        return switch (state) {
            case WAITING -> "try again after that, or if it was interrupted, see 'holdfast status' on its machine";
            case ROLLING_BACK ->
                "try again when the rollback has ended; if it waits, %s/restore.log on that node says why"
                        .formatted(files);
            case STALLED ->
                "roll it back with 'holdfast undo %s' on the machine that made it, or with 'sh %s/rollback' on that node, then try again"
                        .formatted(Shell.word(run()), files);
            case INVALID -> "inspect it, then remove it";
        };
    }

    /** Returns the description and the advice. */
    public String explanation() {
        return description() + "; " + advice();
    }
}
