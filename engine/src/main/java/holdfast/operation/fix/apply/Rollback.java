package holdfast.operation.fix.apply;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.journal.Entry.State;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Rolls back one failed attempt over any login that still works, and determines the node's state. */
public final class Rollback {

    /** How long after the timer's expiry the controller keeps trying. */
    private static final Duration GRACE = Duration.ofSeconds(45);

    /** Errors that waiting does not cure, unlike a missing quorum, end the rollback after this many attempts. */
    private static final int ATTEMPTS = 3;

    private static final String UNDO_ERROR = "@undo-error ";
    private static final String FLUSH_ERROR = "@failed-to-flush ";

    private final Sessions sessions;
    private final NodeHealth health;
    private final RolloutListener watcher;
    private final Attempt attempt;

    /** The failures that the rollback script reported. */
    private String failures = "";

    private int failedAttempts;

    /** Linux reports a write error only once, so a later attempt would seem to succeed. */
    private boolean hasWriteError;

    /** Whether the node's own rollback, or its timer, was running at the last query. */
    private boolean isRunning;

    Rollback(Sessions sessions, NodeHealth health, RolloutListener watcher, Attempt attempt) {
        this.sessions = sessions;
        this.health = health;
        this.watcher = watcher;
        this.attempt = attempt;
    }

    /**
     * Rolls back, and closes the session.
     *
     * @param why the failure of the change
     */
    Outcome run(@Nullable RootSession open, String why) {
        long deadline = Math.max(attempt.windowEnds, System.nanoTime()) + GRACE.toNanos();
        RootSession session = open;
        try {
            while (true) {
                try {
                    if (session == null) {
                        session = sessions.openUrgently(attempt.target, phase -> {});
                    }
                    Optional<Outcome> settled = request(session, why);
                    if (settled.isPresent()) {
                        return verified(settled.get(), session);
                    }
                    if (hasWriteError || failedAttempts == ATTEMPTS || System.nanoTime() > deadline) {
                        return unfinished(session, why);
                    }
                } catch (NodeException e) {
                    if (session != null) {
                        session.close();
                        session = null;
                    }
                    if (System.nanoTime() > deadline) {
                        return unreachable(why, e);
                    }
                }
                Thread.sleep(2000);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return unknown(why, "the rollback was interrupted");
        } finally {
            if (session != null) {
                session.close();
            }
        }
    }

    private Outcome verified(Outcome outcome, RootSession session) throws NodeException, InterruptedException {
        if (outcome.state() == State.APPLIED || outcome.state() == State.REFUSED) {
            return outcome;
        }
        Optional<String> stopped = StoppedPmxcfs.find(attempt.plan, session);
        Outcome explained = stopped.isEmpty()
                ? outcome
                : new Outcome(
                        attempt.plan,
                        outcome.state(),
                        stopped.get() + "; the change failed with: " + outcome.message());
        return new RollbackVerifier(new Logins(sessions), health, attempt, session)
                .lostAccess()
                .map(explained::losing)
                .orElse(explained);
    }

    /** A slow node can complete its rollback while the logins are tested, so its outcome is read last. */
    private Outcome unfinished(RootSession session, String why) throws NodeException, InterruptedException {
        Outcome incomplete = verified(incomplete(why), session);
        Optional<Outcome> settled = hasWriteError ? Optional.empty() : readOutcome(session, why);
        return settled.isPresent() ? verified(settled.get(), session) : incomplete;
    }

    /** The node responds, and its rollback script keeps failing or is still running. */
    private Outcome incomplete(String why) {
        if (failures.isEmpty() && isRunning) {
            String running = "the node is still rolling the change back; a scan shows when that has ended";
            return new Outcome(attempt.plan, State.UNCONFIRMED, why + "; " + running);
        }
        return new Outcome(attempt.plan, State.UNCONFIRMED, why + "; " + incomplete(attempt.state(), failures));
    }

    /**
     * Describes a rollback that has failed.
     *
     * @param state the name of its directory on the node
     */
    static String incomplete(String state, String failures) {
        String directory = NodeScript.BASE + "/" + state;
        return "MANUAL INTERVENTION REQUIRED, because the rollback is incomplete%s. Inspect %s on the node, and roll back with 'sh %s/rollback'"
                .formatted(failures.isEmpty() ? "" : ": " + failures, directory, directory);
    }

    /** Returns the failures that the rollback script printed, or an empty text. */
    public static String failures(String output) {
        List<String> failures = new ArrayList<>();
        for (String line : output.lines().toList()) {
            if (line.startsWith(FLUSH_ERROR)) {
                failures.add("the files are restored, but could not be written to disk: "
                        + Clean.line(line.substring(FLUSH_ERROR.length()), TextSize.VALUE));
            } else if (line.startsWith("@failed-to-")) {
                failures.add(Clean.line(line.substring(1).replaceFirst("-to-", " to "), TextSize.VALUE));
            } else if (line.startsWith(UNDO_ERROR)) {
                failures.add(Clean.line(line.substring(UNDO_ERROR.length()).strip(), TextSize.MESSAGE));
            }
        }
        return Clean.line(String.join("; ", failures), TextSize.PARAGRAPH);
    }

    private Outcome unreachable(String why, NodeException problem) {
        String error = ChangeVerifier.loginError(problem);
        Outcome unknown =
                unknown(why, "the rollback could not be verified" + (why.endsWith(error) ? "" : ": " + error));
        if (problem.phase() != Phase.AUTHENTICATE) {
            return unknown;
        }
        // The node responds, and still refuses the login after its timer has fired.
        return unknown.losing(new Outcome.LostAccess(
                List.of("the SSH login on %s no longer works".formatted(attempt.target.name())),
                List.of(
                        "complete the rollback: sh %s/%s/rollback".formatted(NodeScript.BASE, attempt.state()),
                        "if the login still fails, find the cause: journalctl -n 30 -u ssh")));
    }

    private Outcome unknown(String why, String obstacle) {
        long seconds = attempt.left().toSeconds();
        String timer = seconds >= 0
                ? "the node's timer rolls the change back within %d s".formatted(seconds + 5)
                : "the node's timer has rolled the change back, or its next boot will";
        String condition = attempt.isConfirming ? "unless the confirmation arrived, " : "";
        return new Outcome(
                attempt.plan,
                State.UNCONFIRMED,
                "%s%s; the change failed with: %s; %s".formatted(condition, timer, why, obstacle));
    }

    private Optional<Outcome> request(RootSession session, String why) throws NodeException {
        String directory = NodeScript.BASE + "/" + attempt.state();
        RootSession.ScriptResult rolled = session.run(
                "if [ -e %1$s/rollback ]; then flush_seconds=%2$d sh %1$s/rollback; fi"
                        .formatted(directory, attempt.flushLimit.toSeconds()),
                Duration.ofMinutes(6),
                NodeScript.OUTPUT_LIMIT);
        rolled.output()
                .lines()
                .filter(line -> line.startsWith("@note "))
                .forEach(line -> watcher.note(attempt.plan.target(), Clean.line(line.substring(6), TextSize.SENTENCE)));
        String reported = failures(rolled.output());
        // While another attempt is in progress, the script reports nothing.
        if (!reported.isEmpty()) {
            failures = reported;
        }
        if (rolled.output().lines().anyMatch(line -> line.startsWith(FLUSH_ERROR))) {
            hasWriteError = true;
        } else if (rolled.output().lines().anyMatch(line -> line.startsWith(UNDO_ERROR))) {
            failedAttempts++;
        }
        return readOutcome(session, why);
    }

    /** Returns empty while the change is neither confirmed nor completely rolled back. */
    private Optional<Outcome> readOutcome(RootSession session, String why) throws NodeException {
        RootSession.ScriptResult status =
                session.run(attempt.script().call("status").text(), NodeScript.STEP_LIMIT, NodeScript.OUTPUT_LIMIT);
        String outcome = NodeScript.value(status.output(), "outcome").orElse("");
        isRunning = NodeScript.value(status.output(), "guard").isPresent();
        if (outcome.equals("confirmed")) {
            // The confirmation arrived; only its response was lost.
            Confirmer.noteUnflushed(attempt, status.output());
            return Optional.of(Confirmer.applied(attempt, Optional.empty()));
        }
        if (outcome.equals("none")) {
            return Optional.of(new Outcome(attempt.plan, State.REFUSED, why));
        }
        if (!outcome.equals("undone")) {
            return Optional.empty();
        }
        for (int i = 0; i < attempt.plan.files().size(); i++) {
            PlannedFile file = attempt.plan.files().get(i);
            Optional<String> now = NodeScript.value(status.output(), "file " + NodeScript.number(i));
            if (file.restorable() && now.isPresent() && !now.get().equals(file.beforeDigest())) {
                return Optional.empty();
            }
        }
        return Optional.of(new Outcome(attempt.plan, State.ROLLED_BACK, why, attempt.causes));
    }
}
