package holdfast.cli.maintain;

import holdfast.base.problem.ExitCode;
import holdfast.cli.console.Notices;
import holdfast.operation.maintenance.LockTakeover;
import holdfast.operation.maintenance.SshOperations;
import holdfast.remote.node.NodeException;
import java.time.Duration;
import java.util.List;

/** {@code --abort RUN --from-nodes}: shows the locks of another machine's run, and takes them over. */
record ForeignAbort(LockTakeover takeover, String run, MaintainView console, Notices notices) {

    void show() {
        for (LockTakeover.Lock lock : takeover.locks()) {
            boolean isRefused = !lock.refusals().isEmpty();
            console.heading(lock.node(), isRefused ? "refused" : "abort run " + run);
            console.lines("holder", List.of("%s, for %s".formatted(lock.holder(), age(lock.age()))));
            if (!lock.progress().isEmpty()) {
                console.lines(
                        "step",
                        List.of("%s, unchanged for %s".formatted(lock.step().label(), age(lock.idle()))));
            }
            console.lines(isRefused ? "refused" : "abort", isRefused ? lock.refusals() : lock.actions());
            if (lock.mayBeInUse()) {
                console.lines(
                        "warning",
                        List.of(
                                "a command or a person may still be working on this node, and its guests will return to it; contact the holder first"));
            }
            if (lock.mayBeActive()) {
                console.lines(
                        "warning",
                        List.of(
                                "the run has made progress recently, so it may still be active; contact the holder first"));
            }
        }
        takeover.unread().forEach(why -> notices.error("the lock could not be read on " + why));
        if (takeover.locks().isEmpty() && takeover.unread().isEmpty()) {
            notices.error("run %s holds no maintenance lock on the selected nodes, so there is nothing to abort"
                    .formatted(run));
        }
    }

    private static String age(Duration age) {
        return age.toMinutes() < 2
                ? age.toSeconds() + " s"
                : age.toHours() < 2 ? age.toMinutes() + " min" : age.toHours() + " h";
    }

    /** Returns 1 unless the run can be aborted everywhere. */
    int exitCode() {
        return !takeover.locks().isEmpty() && isComplete() ? ExitCode.OK : ExitCode.NEGATIVE;
    }

    private boolean isComplete() {
        return takeover.unread().isEmpty()
                && takeover.locks().stream().allMatch(lock -> lock.refusals().isEmpty());
    }

    /** Returns false after an error, which it has reported. */
    boolean takeLocks(SshOperations.Settings to) throws InterruptedException {
        try {
            takeover.transfer(to);
            return true;
        } catch (NodeException e) {
            notices.error("the run was not aborted: %s".formatted(e.why()));
            if (takeover.locks().size() > 1) {
                notices.error("run %1$s may now hold the locks of other clusters: %2$s --from-nodes"
                        .formatted(to.origin(), MaintainHints.command("--abort", to.origin())));
            }
            return false;
        }
    }

    void showRemaining() {
        if (!isComplete()) {
            notices.error(
                    "run %s may still hold the locks of the clusters that were refused or not read".formatted(run));
        }
    }
}
