package holdfast.operation.fix.apply;

import holdfast.audit.check.Check;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.DiskFlush;
import holdfast.model.record.NodeWork;
import holdfast.model.record.PendingChange;
import holdfast.operation.access.AccountChanges;
import holdfast.operation.fix.login.LoginRound;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.RecordedRun;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.node.NodeException;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the changes that a fix has left pending, before its resume reads the nodes. A change that is completely
 * written gets the verification that the fix would have made, and is then confirmed. Any other is rolled back, and
 * the resume plans it again.
 *
 * @param run the fix, whose process has ended
 * @param nodes the nodes that the resume has selected, by name
 * @param checks those that it has selected
 * @param confirm how long a node waits for confirmation
 * @param journal the resume's journal
 */
public record InterruptedRun(
        RecordedRun run,
        Sessions sessions,
        Map<String, Assignment> nodes,
        List<Check<?>> checks,
        Duration confirm,
        Recorder journal,
        RolloutListener watcher) {

    /** The time that a node gets for its rollback, and for loading the restored files. */
    private static final Duration ROLLBACK_TIME = Duration.ofSeconds(15);

    /**
     * What became of a change that was still pending.
     *
     * @param configChanges those that {@code config.drift} is to expect
     */
    public record Settled(Outcome outcome, List<ConfigChange> configChanges) {}

    public List<Settled> settle(int forks) throws InterruptedException {
        List<Entry.Planned> open =
                run.planned().values().stream().filter(this::mayBePending).toList();
        return Parallel.map(forks, open, this::settle).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private boolean mayBePending(Entry.Planned entry) {
        boolean lacksOutcome = run.stateOf(entry.target()).orElse(Entry.State.UNCONFIRMED) == Entry.State.UNCONFIRMED;
        return lacksOutcome && !run.steps(entry.target()).isEmpty() && nodes.containsKey(entry.node());
    }

    private Optional<Settled> settle(Entry.Planned entry) throws InterruptedException {
        Optional<WrittenChange> written = WrittenChange.in(run, entry.target());
        Attempt attempt = attempt(entry, written);
        try (RootSession session = sessions.open(attempt.target)) {
            Optional<PendingChange> pending = NodeWork.PROBE
                    .read(session.read(ClusterExclusion.COMMANDS))
                    .toOptional()
                    .flatMap(NodeWork::own)
                    .filter(change -> change.directory().equals(attempt.state()));
            return pending.isEmpty() ? Optional.empty() : Optional.of(decide(attempt, session, pending.get(), written));
        } catch (NodeException _) {
            // The change itself may block the login. If the node is down instead, the scan reports that.
            awaitTimer(entry.target(), written);
            return Optional.empty();
        } finally {
            watcher.disarmed(entry.target());
        }
    }

    private void awaitTimer(String target, Optional<WrittenChange> written) throws InterruptedException {
        Duration left = timeUntil(written.map(change -> change.deadline().plus(ROLLBACK_TIME)));
        if (left.isPositive()) {
            watcher.note(
                    target,
                    "the login fails, so holdfast waits %d s for the node to roll back the change of run %s"
                            .formatted(left.toSeconds(), run.id()));
            Thread.sleep(left);
        }
    }

    private Duration timeUntil(Optional<Instant> deadline) {
        return deadline.map(end -> Duration.between(sessions.time().instant(), end))
                .orElse(Duration.ZERO);
    }

    private Settled decide(Attempt attempt, RootSession session, PendingChange pending, Optional<WrittenChange> written)
            throws InterruptedException {
        Duration left = timeUntil(pending.deadline()).minus(NodeWork.ROLLBACK_TIME);
        attempt.waitsFor(left);
        NodeHealth health = new NodeHealth(sessions, new Logins(sessions), List.of(attempt.plan));
        String why;
        try {
            attempt.step("examine the pending change of run " + run.id());
            if (pending.state() != PendingChange.State.WAITING) {
                why = "its rollback timer is no longer running";
            } else if (written.isEmpty() || !hasPlannedFiles(attempt, session)) {
                why = "it was not completely written and ready for verification";
            } else if (!isVerifiable(attempt.plan, written.get())) {
                why = "the nodes and checks that verify it are not all selected";
            } else {
                attempt.rearm(session, Collections.max(List.of(left, confirm)));
                return verifyAndConfirm(attempt, health, written.get());
            }
        } catch (StepFailedException e) {
            why = e.certain ? e.why() : attempt.reason(e.why());
        } catch (NodeException e) {
            why = attempt.reason(Clean.line(e.why(), TextSize.MESSAGE));
        }
        attempt.recordRollback(why);
        return new Settled(new Rollback(sessions, health, watcher, attempt).run(session, why), List.of());
    }

    private Settled verifyAndConfirm(Attempt attempt, NodeHealth health, WrittenChange written)
            throws StepFailedException, NodeException, InterruptedException {
        Logins logins = new Logins(sessions);
        try (LoginRound round = new LoginRound(logins, () -> attempt.connectDeadline)) {
            new ChangeVerifier(logins, health, confirm).verify(attempt, round);
            attempt.step("confirm");
            new Confirmer(logins).confirm(attempt, round);
            RootSession session = round.on(attempt.target);
            Optional<AccountChanges> accounts = written.accessBefore()
                    .map(before -> AccountChanges.Start.parse(
                            before, attempt.plan.executor().policy(), changesUsers(attempt)))
                    .flatMap(start -> start.finish(session, NodeScript.BASE + "/" + attempt.state()));
            List<ConfigChange> configChanges = written.config()
                    .flatMap(saved -> watchAgain(attempt.plan, session).map(watch -> watch.restore(saved)))
                    .map(watch -> watch.finish(session, accounts))
                    .orElse(List.of());
            return new Settled(Confirmer.applied(attempt, Optional.empty()), configChanges);
        }
    }

    private Optional<ConfigWatch> watchAgain(TargetPlan plan, RootSession session) {
        return ConfigWatch.start(run.id(), ConfigChange.Kind.FIX, plan.effects(), plan.files(), session);
    }

    private static boolean changesUsers(Attempt attempt) {
        return AccountChanges.changesUsers(attempt.plan.entry(Instant.EPOCH).commands());
    }

    /** Another administrator, or a reboot, may have changed the files since the fix wrote them. */
    private static boolean hasPlannedFiles(Attempt attempt, RootSession session)
            throws NodeException, StepFailedException {
        String status = attempt.call(session, attempt.script().call("status"), NodeScript.STEP_LIMIT)
                .output();
        List<PlannedFile> files = attempt.plan.files();
        for (int i = 0; i < files.size(); i++) {
            Optional<String> planned =
                    Optional.of(PlannedFile.digest(files.get(i).after()));
            if (files.get(i).changes() && !planned.equals(NodeScript.value(status, "file " + NodeScript.number(i)))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isVerifiable(TargetPlan plan, WrittenChange written) {
        return plan.checks().size() == written.checks().size()
                && plan.verifiedOn().size() == written.requiredUsers().size();
    }

    private Attempt attempt(Entry.Planned entry, Optional<WrittenChange> written) {
        Map<String, List<String>> users =
                written.map(WrittenChange::requiredUsers).orElse(Map.of());
        List<Assignment> verifiedOn = (Stage.of(entry) == Stage.CLUSTER ? entry.members() : List.of(entry.node()))
                .stream()
                        .flatMap(name -> Stream.ofNullable(nodes.get(name)))
                        .map(node -> requiring(users.getOrDefault(node.target().name(), List.of()), node))
                        .toList();
        Assignment executor = verifiedOn.stream()
                .filter(node -> node.target().name().equals(entry.node()))
                .findFirst()
                .orElseThrow();
        List<PlannedCheck> planned =
                written.map(change -> checks(change, entry.node())).orElse(List.of());
        TargetPlan plan = RecordedPlan.of(entry, executor, verifiedOn, planned);
        Attempt attempt = new Attempt(plan, run.id(), /* endsAccess= */ false, sessions.time(), journal, watcher);
        attempt.begun = true;
        attempt.flushLimit = sessions.factor().scale(DiskFlush.LIMIT);
        written.ifPresent(change -> {
            attempt.healthy = baselines(change, verifiedOn);
            attempt.breakGlass = change.workingUsers();
            attempt.api = change.api();
        });
        return attempt;
    }

    private static Assignment requiring(List<String> users, Assignment node) {
        List<String> all = Stream.concat(users.stream(), node.policy().get(PolicyKeys.SSHD_BREAK_GLASS).stream())
                .distinct()
                .toList();
        return new Assignment(node.target(), node.policy().with(PolicyKeys.SSHD_BREAK_GLASS, all));
    }

    private List<PlannedCheck> checks(WrittenChange written, String node) {
        List<PlannedCheck> planned = new ArrayList<>();
        for (WrittenChange.Check recorded : written.checks()) {
            checks.stream()
                    .filter(check -> check.id().equals(recorded.id()))
                    .map(check -> PlannedCheck.toVerify(
                            check, node, recorded.guarded(), recorded.settle(), recorded.changes()))
                    .forEach(planned::add);
        }
        return planned;
    }

    private static List<NodeHealth.Baseline> baselines(WrittenChange written, List<Assignment> members) {
        List<NodeHealth.Baseline> baselines = new ArrayList<>();
        for (Assignment member : members) {
            Optional.ofNullable(written.healthy().get(member.target().name()))
                    .ifPresent(items -> baselines.add(new NodeHealth.Baseline(member.target(), items)));
        }
        return baselines;
    }
}
