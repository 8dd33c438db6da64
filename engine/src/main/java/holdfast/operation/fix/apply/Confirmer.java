package holdfast.operation.fix.apply;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.proxmox.DiskFlush;
import holdfast.operation.fix.login.LoginRound;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.journal.Entry.State;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Confirms a verified change once it is on the disk of every node that has verified it. */
final class Confirmer {

    /** The number of cluster members that flush in parallel. */
    private static final int PARALLEL = 16;

    private final Logins logins;

    Confirmer(Logins logins) {
        this.logins = logins;
    }

    /**
     * Flushes and confirms the change. A revocation is confirmed even if a flush fails, so that no timer reverts it.
     *
     * @throws StepFailedException if any other change cannot be flushed
     */
    void confirm(Attempt attempt, LoginRound round) throws NodeException, StepFailedException, InterruptedException {
        flushOtherMembers(attempt, round);
        RootSession session = round.on(attempt.target);
        Duration flush = attempt.flushLimit;
        attempt.isConfirming = true;
        RootSession.ScriptResult result = attempt.call(
                session,
                attempt.script().flushingWithin(flush).call("confirm"),
                NodeScript.STEP_LIMIT.plus(flush.multipliedBy(2)));
        noteUnflushed(attempt, result.output());
    }

    /** Records the error with which a node has confirmed a revocation, if there is one. */
    static void noteUnflushed(Attempt attempt, String output) {
        NodeScript.value(output, "unflushed")
                .ifPresent(error ->
                        attempt.flushErrors.add(attempt.target.name() + ": " + Clean.line(error, TextSize.VALUE)));
    }

    /**
     * Returns the outcome of a confirmed change.
     *
     * @param remark what else the operator should know
     */
    static Outcome applied(Attempt attempt, Optional<String> remark) {
        String message =
                "changed, verified and confirmed" + remark.map("; "::concat).orElse("");
        if (!attempt.unreached.isEmpty()) {
            message += "; these members did not respond, and get the change from the others: "
                    + String.join("; ", attempt.unreached);
        }
        if (attempt.flushErrors.isEmpty()) {
            return attempt.endsAccess && !attempt.unreached.isEmpty()
                    ? Outcome.unflushed(attempt.plan, message)
                    : new Outcome(attempt.plan, State.APPLIED, message);
        }
        return Outcome.unflushed(
                attempt.plan,
                "%s, but a power failure could restore the access, because the change could not be written to disk on %s; %s"
                        .formatted(message, String.join("; ", attempt.flushErrors), DiskFlush.ADVICE));
    }

    /** Each member stores {@code /etc/pve} in a database of its own, and the executor may be down after a power failure. */
    private void flushOtherMembers(Attempt attempt, LoginRound round) throws StepFailedException, InterruptedException {
        List<Target> others = attempt.plan.verifiedOn().stream()
                .map(Assignment::target)
                .filter(member -> !member.name().equals(attempt.target.name()))
                .toList();
        for (Optional<String> error : Parallel.map(PARALLEL, others, member -> flush(attempt, round, member))) {
            if (error.isPresent() && !attempt.endsAccess) {
                throw new StepFailedException(false, true, "the change could not be written to disk on " + error.get());
            }
            error.ifPresent(attempt.flushErrors::add);
        }
    }

    private Optional<String> flush(Attempt attempt, LoginRound round, Target member) throws InterruptedException {
        boolean hasVerified = attempt.plan.guarded() || !attempt.plan.checks().isEmpty();
        // Waiting for a member that has verified nothing would use up the rollback timer.
        try (LoginRound once = new LoginRound(logins, System::nanoTime)) {
            return DiskFlush.ofClusterFiles((hasVerified ? round : once).on(member))
                    .map(error -> member.name() + ": " + error);
        } catch (NodeException e) {
            String error = member.name() + ": " + ChangeVerifier.loginError(e);
            if (hasVerified) {
                return Optional.of(error);
            }
            attempt.unreached.add(error);
            return Optional.empty();
        }
    }
}
