package holdfast.operation.fix.apply;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.audit.scan.FixObstacles;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.DiskFlush;
import holdfast.model.record.NodeRecord;
import holdfast.model.record.NodeWork;
import holdfast.model.retention.HigherRetention;
import holdfast.model.service.LoadFault;
import holdfast.operation.access.AccountChanges;
import holdfast.operation.fix.guard.QuorumGuard;
import holdfast.operation.fix.guard.ReloadGuard;
import holdfast.operation.fix.login.LoginRound;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.node.ApiState;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.QuorumImpact;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Service;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies one target's plan: lock, save, arm, write, validate, activate, verify, confirm. Whatever fails, the node ends
 * up either unchanged or as planned: its rollback timer ensures this if the controller cannot.
 */
final class Applier implements AutoCloseable {

    private static final Duration VALIDATION = Duration.ofSeconds(30);

    private static final Duration STEP_LIMIT = NodeScript.STEP_LIMIT;
    private static final int OUTPUT_LIMIT = NodeScript.OUTPUT_LIMIT;

    private static final Duration RELOAD_LIMIT = Duration.ofSeconds(90);

    private final Sessions sessions;
    private final Logins logins;
    private final NodeHealth health;
    private final ChangeVerifier verifier;
    private final Confirmer confirmer;
    private final OperatorVerifier operator;
    private final Clock time;
    private final RunSettings settings;
    private final Recorder journal;
    private final RolloutListener watcher;
    private final Consumer<List<ConfigChange>> configChanges;

    /**
     * Settings for the entire run.
     *
     * @param run the run ID
     * @param holder the lock holder, written as {@code key=value} lines
     * @param confirm how long the node waits for confirmation before it rolls back
     * @param ignoreQuorum the clusters for which the operator disabled the quorum check
     * @param restartsNothing whether quorum alone is enough
     * @param endsAccess whether the run revokes access
     */
    record RunSettings(
            String run,
            Map<String, String> holder,
            Duration confirm,
            List<String> ignoreQuorum,
            boolean restartsNothing,
            boolean endsAccess) {
        RunSettings {
            holder = Map.copyOf(holder);
            ignoreQuorum = List.copyOf(ignoreQuorum);
        }
    }

    Applier(
            Sessions sessions,
            List<TargetPlan> changes,
            RunSettings settings,
            Recorder journal,
            RolloutListener watcher,
            OperatorVerifier operator,
            Consumer<List<ConfigChange>> configChanges) {
        this.configChanges = configChanges;
        this.operator = operator;
        this.sessions = sessions;
        this.logins = new Logins(sessions);
        this.health = new NodeHealth(sessions, logins, changes);
        this.verifier = new ChangeVerifier(logins, health, settings.confirm());
        this.confirmer = new Confirmer(logins);
        this.time = sessions.time();
        this.settings = settings;
        this.journal = journal;
        this.watcher = watcher;
    }

    @Override
    public void close() {
        health.close();
    }

    /** Takes a host whose account or inventory entry was not changed, so that its planned login would be refused. */
    void exclude(String host) {
        health.exclude(host);
    }

    /** Takes a change that will not be tried, so that nothing is kept for its turn. */
    void skipped(TargetPlan plan) {
        health.skipped(plan);
    }

    private ConfigChange.Kind kindOf(TargetPlan plan) {
        if (plan.isUndo()) {
            return ConfigChange.Kind.UNDO;
        }
        return "fix".equals(settings.holder().get("command")) ? ConfigChange.Kind.FIX : ConfigChange.Kind.ACCESS;
    }

    static Outcome notTouched(TargetPlan plan) {
        return new Outcome(plan, State.NOT_TOUCHED, "skipped because the run was stopped");
    }

    /**
     * Applies the plan. An interrupt triggers a rollback.
     *
     * @param isStopped whether no more targets may be started; one that was queued at a jump host has not started yet
     */
    Outcome apply(TargetPlan plan, BooleanSupplier isStopped) {
        if (!plan.changes()) {
            return new Outcome(plan, State.UNCHANGED, "already up to date");
        }
        Attempt attempt = new Attempt(plan, settings.run(), settings.endsAccess(), time, journal, watcher);
        attempt.flushLimit = sessions.factor().scale(DiskFlush.LIMIT);
        try {
            Outcome outcome =
                    plan.leftBy().isPresent() ? finish(attempt, plan.leftBy().get()) : runAttempt(attempt, isStopped);
            health.ended(plan, outcome.state() == State.APPLIED);
            return outcome;
        } finally {
            watcher.disarmed(plan.target());
        }
    }

    /** Runs the rollback script that an interrupted run left on the node, and verifies that it completed. */
    private Outcome finish(Attempt attempt, String left) {
        try {
            attempt.step("roll back interrupted run %s".formatted(left));
            try (RootSession session = sessions.open(attempt.target)) {
                // The stored script may be damaged, and must match the functions that call it.
                RootSession.ScriptResult rolled = session.run(
                        new NodeScript(left).renewRollback().call("roll_back").text(),
                        Duration.ofMinutes(6),
                        OUTPUT_LIMIT);
                RootSession.ScriptResult status =
                        session.run(new NodeScript(left).call("status").text(), STEP_LIMIT, OUTPUT_LIMIT);
                return NodeScript.value(status.output(), "outcome").orElse("").equals("undone")
                        ? new Outcome(attempt.plan, State.APPLIED, "restored by the rollback script on the node")
                        : new Outcome(
                                attempt.plan,
                                State.UNCONFIRMED,
                                Rollback.incomplete(left, Rollback.failures(rolled.output())));
            }
        } catch (NodeException e) {
            return new Outcome(attempt.plan, State.UNCONFIRMED, Clean.line(e.why(), TextSize.MESSAGE));
        } catch (StepFailedException e) {
            return new Outcome(attempt.plan, State.REFUSED, e.why());
        }
    }

    private Outcome runAttempt(Attempt attempt, BooleanSupplier isStopped) {
        TargetPlan plan = attempt.plan;
        String why = null;
        RootSession session = null;
        Set<Phase> phases = ConcurrentHashMap.newKeySet();
        BooleanSupplier stoppedWhileQueued = () -> phases.contains(Phase.WAIT) && isStopped.getAsBoolean();
        try {
            attempt.step("log in");
            session = sessions.open(attempt.target, phases::add);
            if (stoppedWhileQueued.getAsBoolean()) {
                return notTouched(plan);
            }
            checkCluster(attempt, session);
            attempt.healthy = health.before(attempt, session, note -> watcher.note(plan.target(), note));
            attempt.breakGlass = verifier.workingBreakGlassUsers(plan, session.login());
            attempt.api = ApiState.read(
                    session,
                    plan.executor().policy(),
                    ReloadGuard.services(plan).contains(Service.PVEPROXY));
            Optional<AccountChanges.Start> access = readAccess(attempt, session);
            Optional<ConfigWatch> config =
                    ConfigWatch.start(settings.run(), kindOf(plan), plan.effects(), plan.files(), session);
            prepare(attempt, session);
            requireSoleRun(attempt, session);
            ReloadGuard guard = guardReloads(attempt, session);
            writeFirst(attempt, session);
            Attempt.checkInterrupted();
            validate(attempt, session);
            activate(attempt, session, config, guard);
            recordWritten(attempt, access, config);
            try (LoginRound round = new LoginRound(logins, () -> attempt.connectDeadline)) {
                verifier.verify(attempt, round);
                Optional<String> remark = operator.verify(attempt, round);
                confirm(attempt, round, access, config);
                return Confirmer.applied(attempt, remark);
            }
        } catch (StepFailedException e) {
            if (attempt.isPlanOutdated && verifier.isNoLongerNeeded(attempt)) {
                return new Outcome(plan, State.UNCHANGED, "no longer needed, because another change has fixed it");
            }
            if (e.refused) {
                return new Outcome(
                        plan, State.REFUSED, e.certain ? e.why() : "%s: %s".formatted(attempt.step, e.why()));
            }
            why = e.certain ? e.why() : attempt.reason(e.why());
        } catch (NodeException e) {
            if (session == null && stoppedWhileQueued.getAsBoolean()) {
                return notTouched(plan);
            }
            if (!attempt.begun) {
                return new Outcome(
                        plan, State.REFUSED, "%s: %s".formatted(attempt.step, Clean.line(e.why(), TextSize.MESSAGE)));
            }
            attempt.causes = List.of();
            why = attempt.reason(Clean.line(e.why(), TextSize.MESSAGE));
        } catch (InterruptedException e) {
            if (!attempt.begun) {
                Thread.currentThread().interrupt();
                return new Outcome(plan, State.REFUSED, attempt.step + ": interrupted before anything was changed");
            }
            attempt.causes = List.of();
            why = attempt.step + ": interrupted";
        } catch (RuntimeException e) {
            // A bug must not leave this node waiting for its timer or prevent the other nodes from being changed.
            if (!attempt.begun) {
                return new Outcome(
                        plan,
                        State.REFUSED,
                        "%s: internal error in holdfast, please report it: %s".formatted(attempt.step, e));
            }
            why = "%s: internal error in holdfast, please report it: %s".formatted(attempt.step, e);
        } finally {
            // Keep the session for the rollback: it may be the only remaining access.
            if (session != null && why == null) {
                session.close();
            }
        }
        // The rollback handles the interrupt; a set flag would abort it.
        boolean interrupted = Thread.interrupted();
        try {
            attempt.recordRollback(why);
            return new Rollback(sessions, health, watcher, attempt).run(session, why);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    // ------------------------------------------------------------------ before anything is changed

    private QuorumImpact impactOf(TargetPlan plan) {
        return settings.restartsNothing() ? QuorumImpact.NOTHING : plan.quorumImpact();
    }

    /** Refuses the change if another run is changing the cluster, or if the cluster cannot afford it. */
    private void checkCluster(Attempt attempt, RootSession session) throws NodeException, StepFailedException {
        attempt.step("ask for quorum");
        QuorumImpact impact = impactOf(attempt.plan);
        long started = System.nanoTime();
        Source source =
                session.read(Stream.concat(ClusterExclusion.COMMANDS.stream(), QuorumGuard.commands(impact).stream())
                        .distinct()
                        .toList());
        Optional<String> busy = new ClusterExclusion(attempt.plan, settings).refusal(source);
        if (busy.isPresent()) {
            throw new StepFailedException(/* refused= */ true, /* certain= */ true, busy.get());
        }
        if (impact != QuorumImpact.NOTHING) {
            health.loggedIn(attempt.plan, QuorumGuard.peers(source).keySet(), started);
        }
        Optional<String> blocked = QuorumGuard.blocked(source, impact);
        if (blocked.isEmpty()) {
            return;
        }
        Optional<String> cluster = QuorumGuard.cluster(source);
        if (cluster.isPresent() && settings.ignoreQuorum().contains(cluster.get())) {
            watcher.note(attempt.plan.target(), "--ignore-quorum: " + blocked.get());
            return;
        }
        List<String> undeclared = attempt.plan.checks().stream()
                .filter(check -> FixObstacles.lacksVoteKey(check.changes()))
                .map(check -> check.check().id())
                .toList();
        boolean keyHelps = !undeclared.isEmpty()
                && QuorumGuard.blocked(source, QuorumImpact.SERVICE).isEmpty();
        throw new StepFailedException(
                true,
                Clean.line(blocked.get(), TextSize.SENTENCE)
                        + (keyHelps ? "; %s: %s".formatted(Plural.list(undeclared, 3), FixObstacles.DECLARE_VOTE) : "")
                        + cluster.filter(name -> !settings.restartsNothing())
                                .map(name -> "; to override: --ignore-quorum "
                                        + Shell.quote(Clean.line(name, TextSize.NAME)))
                                .orElse(""));
    }

    /** Another operator may have changed an account while the prompt was open. */
    private Optional<AccountChanges.Start> readAccess(Attempt attempt, RootSession session) throws StepFailedException {
        TargetPlan plan = attempt.plan;
        if (!plan.mayChangeAccess()) {
            return Optional.empty();
        }
        AccountChanges.Start start = AccountChanges.Start.of(
                session,
                plan.executor().policy(),
                AccountChanges.changesUsers(plan.entry(time.instant()).commands()));
        Optional<String> modified = plan.access()
                .reversal()
                .flatMap(undo -> start.before().isEmpty()
                        ? Optional.of("the accounts could not be read again; try again")
                        : undo.modified(start.before().get())
                                .map("the %s has been modified since the plan was created"::formatted));
        if (modified.isPresent()) {
            attempt.step("compare access");
            throw new StepFailedException(true, modified.get());
        }
        return Optional.of(start);
    }

    private void prepare(Attempt attempt, RootSession session)
            throws NodeException, StepFailedException, InterruptedException {
        TargetPlan plan = attempt.plan;
        attempt.step("lock");
        Duration longest = plan.longestUnconfirmed(settings.confirm()).plus(operator.longestWait(plan));
        NodeScript script = attempt.script().callWithBytes(holder(attempt, longest), "take_lock");
        // If the script fails after taking the lock, it cleans up everything.
        script.call("unless_sealed_abandon");
        for (int i = 0; i < plan.files().size(); i++) {
            PlannedFile file = plan.files().get(i);
            if (file.keptOnNode() || file.changes()) {
                script.call("keep", NodeScript.number(i), file.path(), file.beforeDigest());
                Optional<String> restored =
                        HigherRetention.of(file.named(), session).keptIn(file.before(), file.after());
                if (!restored.equals(file.before())) {
                    script.callWithBytes(restored.orElseThrow(), "retain", NodeScript.number(i));
                }
            }
        }
        for (int i = 0; i < plan.commands().size(); i++) {
            PlannedCommand command = plan.commands().get(i);
            script.callWithScript(
                    command.undo().isEmpty() ? ":" : command.undo(),
                    "keep_undo",
                    NodeScript.number(i),
                    command.purpose());
        }
        script.callWithScript(NodeScript.reloads(plan.reloads()), "store", "reload");
        if (!plan.rescues().isEmpty()) {
            script.callWithScript(joined(plan.rescues(), Change.Rescue::command), "store", "rescue");
            script.callWithScript(joined(plan.rescues(), Change.Rescue::end), "store", "rescue-end");
        }
        script.callWithScript(plan.entry(time.instant()).line(), "store", "plan");
        CommandWrites.of(plan.commands(), plan.reloads())
                .ifPresent(paths -> script.callWithScript(String.join("\n", paths), "store", "writes"));
        script.storeRollback();
        script.call("seal");
        if (plan.inCluster().isPresent() && !plan.peers().name().isEmpty()) {
            boolean isUrgent = new ClusterExclusion(plan, settings).isUrgent();
            script.call("announce", plan.peers().name(), isUrgent ? "urgent" : "normal");
        }
        script.call("arm", Long.toString(settings.confirm().toSeconds()), Long.toString(longest.toSeconds()));
        script.call("sealed");
        attempt.windowEnds = System.nanoTime() + settings.confirm().toNanos();
        RootSession.ScriptResult result;
        try {
            result = session.run(script.text(), session.scaled(STEP_LIMIT), OUTPUT_LIMIT);
        } catch (NodeException e) {
            // Only the response may have been lost: the node may hold the lock with its timer running.
            attempt.begun = true;
            throw e;
        }
        result.output()
                .lines()
                .filter(line -> line.startsWith("@note "))
                .forEach(line -> watcher.note(plan.target(), Clean.line(line.substring(6), TextSize.SENTENCE)));
        if (!result.ok()) {
            String failure = NodeScript.value(result.output(), "failed").orElse("");
            attempt.isPlanOutdated = failure.startsWith("changed ");
            Optional<String> busy = failure.startsWith("locked ")
                    ? new ClusterExclusion(plan, settings).refusal(session.read(ClusterExclusion.COMMANDS))
                    : Optional.empty();
            throw new StepFailedException(true, busy.orElse(NodeScript.failureMessage(result.output())));
        }
        attempt.begun = true;
        attempt.waitsFor(settings.confirm());
        Attempt.checkInterrupted();
    }

    /** Returns the text of the lock, from which {@link NodeWork} learns of the change. */
    private String holder(Attempt attempt, Duration longest) {
        Map<String, String> lines = new LinkedHashMap<>(settings.holder());
        lines.putAll(new ClusterExclusion(attempt.plan, settings)
                .reach(impactOf(attempt.plan))
                .lines());
        Instant deadline = time.instant().plus(longest).plus(NodeWork.ROLLBACK_TIME);
        lines.put(NodeWork.DEADLINE, Long.toString(deadline.getEpochSecond()));
        lines.put("run", attempt.state());
        return NodeRecord.holder(lines);
    }

    /** Another run may have started since {@link #checkCluster}. */
    private void requireSoleRun(Attempt attempt, RootSession session)
            throws NodeException, StepFailedException, InterruptedException {
        Optional<String> busy = new ClusterExclusion(attempt.plan, settings).refusalAfterAnnouncing(session);
        if (busy.isPresent()) {
            attempt.call(session, attempt.script().call("abandon"), STEP_LIMIT);
            throw new StepFailedException(/* refused= */ true, /* certain= */ true, busy.get());
        }
    }

    /** Examines the services' files again under the lock: they may have been edited while the prompt was open. */
    private ReloadGuard guardReloads(Attempt attempt, RootSession session) throws NodeException, StepFailedException {
        ReloadGuard guard = new ReloadGuard(attempt.plan, session);
        Optional<PlanException.RefusalReason> refusal = guard.refusal();
        if (refusal.isPresent()) {
            // Nothing was written, so this only releases the lock and stops the timer.
            attempt.call(session, attempt.script().call("roll_back"), STEP_LIMIT);
            throw new StepFailedException(true, true, refusal.get().why() + "; correct that, and try again");
        }
        if (!guard.corrected().isEmpty()) {
            storeReloads(attempt, session, guard.corrected());
        }
        return guard;
    }

    /** Keeps a rollback from reloading the omitted services, which still run with the settings from before the change. */
    private static void storeReloads(Attempt attempt, RootSession session, List<Service> omitted)
            throws NodeException, StepFailedException {
        List<Change.Reload> reloads = new ArrayList<>(attempt.plan.reloads());
        for (Service service : omitted) {
            reloads.removeIf(reload -> reload.loads().includes(service));
        }
        attempt.call(
                session, attempt.script().callWithScript(NodeScript.reloads(reloads), "store", "reload"), STEP_LIMIT);
    }

    private static void requireLoadable(Attempt attempt, RootSession session, ReloadGuard guard)
            throws NodeException, StepFailedException {
        List<LoadFault> faults = guard.beforeReload();
        if (!faults.isEmpty()) {
            storeReloads(
                    attempt, session, faults.stream().map(LoadFault::service).toList());
            throw new StepFailedException(false, true, String.join("; ", LoadFault.describe(faults)));
        }
        if (!guard.corrected().isEmpty()) {
            storeReloads(attempt, session, List.of());
        }
    }

    /** Writes the files that the commands of the plan need. */
    private void writeFirst(Attempt attempt, RootSession session)
            throws NodeException, StepFailedException, InterruptedException {
        TargetPlan plan = attempt.plan;
        if (plan.files().stream().anyMatch(PlannedFile::writtenFirst)) {
            attempt.step("write");
            NodeScript writes = attempt.script();
            for (int i = 0; i < plan.files().size(); i++) {
                PlannedFile file = plan.files().get(i);
                if (file.writtenFirst()) {
                    put(writes, i, file, file.beforeDigest(), file.staged());
                }
            }
            attempt.call(session, writes, session.scaled(STEP_LIMIT));
        }
    }

    private static String joined(List<Change.Rescue> rescues, Function<Change.Rescue, String> part) {
        return rescues.stream().map(part).collect(Collectors.joining("\n"));
    }

    private static void put(NodeScript script, int number, PlannedFile file, String expected, Optional<String> text) {
        script.callWithBytes(
                text.orElse(""),
                "put",
                NodeScript.number(number),
                expected,
                PlannedFile.digest(text),
                file.mode(),
                file.clusterLock());
    }

    // ------------------------------------------------------------------ before the change takes effect

    private void validate(Attempt attempt, RootSession session)
            throws NodeException, StepFailedException, InterruptedException {
        TargetPlan plan = attempt.plan;
        if (!plan.validations().isEmpty()) {
            attempt.step("validate");
            String seconds = Long.toString(session.scaled(VALIDATION).toSeconds());
            for (var validation : plan.validations()) {
                attempt.concerns(validation::equals);
                attempt.call(
                        session,
                        attempt.scriptWithin(settings.confirm())
                                .callWithScript(validation.command(), "validate", seconds, validation.purpose()),
                        session.scaled(STEP_LIMIT));
                Attempt.checkInterrupted();
            }
        }
        List<PlannedCheck> first = plan.checks().stream()
                .filter(check -> check.evaluatedFirst() && check.isComplete())
                .toList();
        if (!first.isEmpty()) {
            attempt.step("judge the merged files");
            Policy policy = plan.executor().policy();
            Source source = ChangeVerifier.read(session, first, policy);
            for (PlannedCheck planned : first) {
                if (planned.check() instanceof Check.OfNode<?> check
                        && Evaluator.written(check, source, policy) instanceof Verdict.Fail fail) {
                    attempt.causes = List.of(check.id());
                    throw new StepFailedException(
                            false,
                            "%s would still fail with the new files: %s"
                                    .formatted(check.id(), Clean.line(fail.because(), TextSize.SENTENCE)));
                }
            }
        }
    }

    // ------------------------------------------------------------------ activation

    private void activate(Attempt attempt, RootSession session, Optional<ConfigWatch> config, ReloadGuard guard)
            throws NodeException, StepFailedException, InterruptedException {
        TargetPlan plan = attempt.plan;
        perform(attempt, session, config, false);
        Duration window = settings.confirm().plus(plan.timerExtension());
        if (!plan.guarded()) {
            window = window.plus(plan.settlingTime());
        }
        attempt.step("arm the way back");
        attempt.rearm(session, window);
        if (plan.files().stream().anyMatch(PlannedFile::live)) {
            attempt.step("switch on");
            NodeScript writes = attempt.script();
            for (int i = 0; i < plan.files().size(); i++) {
                PlannedFile file = plan.files().get(i);
                if (file.live()) {
                    put(writes, i, file, PlannedFile.digest(file.staged()), file.after());
                }
            }
            attempt.call(session, writes, session.scaled(STEP_LIMIT));
        }
        perform(attempt, session, config, true);
        if (!plan.reloads().isEmpty()) {
            attempt.step("reload");
            requireLoadable(attempt, session, guard);
            // An undo removes PAM profiles first, so a file that its commands edit is complete only after the reloads.
            List<Effect> declared = plan.isUndo()
                    ? plan.effects()
                    : plan.reloads().stream()
                            .flatMap(reload -> reload.effects().stream())
                            .toList();
            config.ifPresent(watch -> watch.beforeStep(declared, session));
            Duration limit = untilTimer(session.scaled(RELOAD_LIMIT), attempt);
            attempt.call(
                    session,
                    attempt.script().call("activate", Long.toString(limit.toSeconds())),
                    limit.plusSeconds(10));
            config.ifPresent(watch -> watch.afterStep(session));
        }
        Attempt.checkInterrupted();
    }

    /** A rollback waits for the running step, which must therefore end when the timer fires. */
    private static Duration untilTimer(Duration limit, Attempt attempt) {
        return Duration.ofSeconds(Math.clamp(attempt.left().toSeconds() + 1, 1, Math.max(1, limit.toSeconds())));
    }

    private void perform(Attempt attempt, RootSession session, Optional<ConfigWatch> config, boolean guarded)
            throws NodeException, StepFailedException, InterruptedException {
        TargetPlan plan = attempt.plan;
        for (int i = 0; i < plan.commands().size(); i++) {
            PlannedCommand command = plan.commands().get(i);
            if (command.guarded() != guarded) {
                continue;
            }
            attempt.step(command.purpose());
            attempt.concerns(
                    change -> change instanceof Change.Run run && run.command().equals(command.command()));
            config.ifPresent(watch -> watch.beforeStep(command.effects(), session));
            StringBuilder touched = new StringBuilder();
            for (int file = 0; file < plan.files().size(); file++) {
                if (plan.files().get(file).keptOnNode()
                        && command.touches().contains(plan.files().get(file).named())) {
                    touched.append(NodeScript.number(file)).append(' ');
                }
            }
            // The timer already allows for the guarded commands.
            NodeScript script = guarded
                    ? attempt.script()
                    : attempt.scriptWithin(settings.confirm().plus(command.limit()));
            Duration limit = guarded ? untilTimer(command.limit(), attempt) : command.limit();
            attempt.call(
                    session,
                    script.callWithScript(
                            command.command(),
                            "perform",
                            NodeScript.number(i),
                            Long.toString(limit.toSeconds()),
                            command.purpose(),
                            touched.toString().strip()),
                    limit.plusSeconds(20));
            config.ifPresent(watch -> watch.afterStep(session));
            Attempt.checkInterrupted();
        }
    }

    // ------------------------------------------------------------------ confirmation and rollback

    /** Lets a resume verify and confirm the change. Only this process can wait for the operator's login. */
    private void recordWritten(Attempt attempt, Optional<AccountChanges.Start> access, Optional<ConfigWatch> config)
            throws StepFailedException {
        if (kindOf(attempt.plan) != ConfigChange.Kind.FIX || operator.concerns(attempt.plan)) {
            return;
        }
        try {
            Instant now = time.instant();
            journal.add(WrittenChange.of(attempt, access, config, now).entry(now, attempt.plan.target()));
        } catch (JournalException e) {
            throw new StepFailedException(false, e.why());
        }
    }

    /** Confirms over a new login: the session that made the change does not show that access still works. */
    private void confirm(
            Attempt attempt, LoginRound round, Optional<AccountChanges.Start> access, Optional<ConfigWatch> config)
            throws NodeException, StepFailedException, InterruptedException {
        attempt.step("confirm");
        confirmer.confirm(attempt, round);
        RootSession session = round.on(attempt.target);

        // After the confirmation, so that a slow home directory cannot cause a rollback.
        Optional<AccountChanges> logins =
                access.flatMap(start -> start.finish(session, NodeScript.BASE + "/" + attempt.state()));
        config.ifPresent(watch -> configChanges.accept(watch.finish(session, logins)));
    }
}
