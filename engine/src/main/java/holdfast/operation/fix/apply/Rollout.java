package holdfast.operation.fix.apply;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.record.NodeRecord;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.login.LoginSwitch;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.node.NodeException;
import holdfast.remote.remedy.Effect;
import holdfast.remote.session.Lanes;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Applies a plan to a fleet: first one canary node, then batch by batch. Never changes two members of a cluster at the
 * same time, and applies cluster-wide changes after node changes. Stops when the failure limit is exceeded.
 */
public final class Rollout {

    private final Sessions sessions;
    private final RolloutListener watcher;
    private final Logins logins;
    private final InventoryLogins inventory;
    private final Settings settings;
    private final Recorder journal;
    private final Clock time;
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicInteger failures = new AtomicInteger();

    /** The nodes whose account or inventory entry was not changed. The later stages depend on that change. */
    private final Set<String> withoutLogin = ConcurrentHashMap.newKeySet();

    /** What the run has not completed, for the records on the nodes. */
    private final Set<String> missed = new LinkedHashSet<>();

    private final List<ConfigChange> configChanges = new ArrayList<>();
    private Consumer<List<ConfigChange>> store = _ -> {};
    private boolean endsAccess;

    /**
     * The settings of a rollout.
     *
     * @param run the run ID
     * @param operator the user who started the run
     * @param controller the machine that it was started on
     * @param serial the batch sizes
     * @param maxFail how many nodes may fail before the rest are skipped
     * @param forks how many clusters and standalone nodes are changed in parallel
     * @param confirm how long a node waits for confirmation before it rolls back
     * @param ignoreQuorum the clusters for which the operator disabled the quorum check
     * @param clustersFirst whether cluster-wide changes precede node changes, as in an undo
     * @param restartsNothing whether the changes cannot take a member down, so that quorum alone is enough
     */
    public record Settings(
            String run,
            String operator,
            String controller,
            Serial serial,
            Share maxFail,
            int forks,
            Duration confirm,
            List<String> ignoreQuorum,
            boolean clustersFirst,
            boolean restartsNothing) {
        public Settings {
            ignoreQuorum = List.copyOf(ignoreQuorum);
        }
    }

    /**
     * Creates a rollout.
     *
     * @param journal records every action before it is performed
     */
    public Rollout(
            Sessions sessions,
            Settings settings,
            Recorder journal,
            RolloutListener watcher,
            InventoryLogins inventory) {
        this.logins = new Logins(sessions);
        this.inventory = inventory;
        this.settings = settings;
        this.journal = journal;
        this.time = sessions.time();
        this.sessions = sessions;
        this.watcher = watcher;
    }

    /** Notes a target that the plan omits although it was selected. Call this before {@link #run}. */
    public void omits(String target) {
        missed.add(target);
    }

    /** Declares that the plan revokes access. A change is then confirmed even if it cannot be written to disk. */
    public void endsAccess() {
        endsAccess = true;
    }

    /**
     * Applies the targets that have changes.
     *
     * @param about what the nodes record about the run, such as its {@code command}
     * @return an outcome for each, in plan order
     * @throws JournalException if the plan cannot be recorded; nothing was changed
     */
    public List<Outcome> run(Plan plan, Map<String, String> about, OperatorVerifier operator) throws JournalException {
        if (plan.changing().stream().map(TargetPlan::target).distinct().count()
                != plan.changing().size()) {
            throw new IllegalStateException("the plan has two targets with the same name");
        }
        record(plan);
        try (Applier applier = applier(plan, about, operator)) {
            return applyStages(plan, applier);
        }
    }

    private List<Outcome> applyStages(Plan plan, Applier applier) {
        Map<String, Outcome> outcomes = new LinkedHashMap<>();
        Map<Stage, List<TargetPlan>> stages =
                plan.changing().stream().collect(Collectors.groupingBy(TargetPlan::stage));
        // A node is counted once, however many stages change it.
        int allowed = settings.maxFail().of(Math.max(1, (int) plan.changing().stream()
                .map(target -> target.cluster().isPresent()
                        ? target.target()
                        : target.executor().target().name())
                .distinct()
                .count()));
        List<Stage> order = List.of(Stage.values());
        boolean isReversed = settings.clustersFirst()
                && !LoginSwitch.leavesRoot(plan)
                && plan.changing().stream()
                        .allMatch(target -> preparations(target).isEmpty());
        for (Stage stage : isReversed ? order.reversed() : order) {
            List<TargetPlan> targets = stages.getOrDefault(stage, List.of());
            if (targets.isEmpty()) {
                continue;
            }
            // The canary goes alone; then the batches.
            if (stage != Stage.CLUSTER || !isReversed) {
                collect(outcomes, lanes(applier, targets.subList(0, 1), allowed));
            }
            for (List<TargetPlan> batch : settings.serial().batches(targets)) {
                List<TargetPlan> rest = batch.stream()
                        .filter(target -> !outcomes.containsKey(target.target()))
                        .toList();
                collect(outcomes, lanes(applier, rest, allowed));
            }
        }
        closeIncomplete(plan, List.copyOf(outcomes.values()));
        return plan.changing().stream()
                .map(target ->
                        Optional.ofNullable(outcomes.get(target.target())).orElseThrow())
                .toList();
    }

    /** Returns what the confirmed targets changed in the files of {@code config.drift}, in order. */
    public synchronized List<ConfigChange> configChanges() {
        return List.copyOf(configChanges);
    }

    /** Passes them on as each target is confirmed, one at a time, so that those of a killed run are no drift. */
    public void storeConfigChanges(Consumer<List<ConfigChange>> receiver) {
        store = receiver;
    }

    private synchronized void confirmed(List<ConfigChange> changes) {
        configChanges.addAll(changes);
        store.accept(changes);
    }

    /** Whether every node only gets or loses a preparation, as in the redo of a grant. That restarts nothing. */
    private static boolean onlyPrepares(Plan plan) {
        List<PlannedCommand> commands = plan.changing().stream()
                .filter(target -> target.stage() != Stage.CLUSTER)
                .flatMap(target -> target.commands().stream())
                .toList();
        return !commands.isEmpty()
                && plan.changing().stream()
                        .allMatch(target ->
                                target.files().isEmpty() && target.reloads().isEmpty())
                && commands.stream()
                        .allMatch(one ->
                                one.effects().stream().anyMatch(effect -> effect.kind() == Effect.Kind.PREPARATION));
    }

    private static List<PlannedCommand> preparations(TargetPlan target) {
        return target.commands().stream()
                .filter(command ->
                        command.effects().stream().anyMatch(effect -> effect.applies(Effect.Kind.PREPARATION)))
                .toList();
    }

    /**
     * Records on the changed nodes what the run did not complete, because the other nodes have no record of it.
     *
     * @param outcomes in the order of execution
     */
    private void closeIncomplete(Plan plan, List<Outcome> outcomes) {
        if (outcomes.stream().allMatch(Outcome::isDone)) {
            return;
        }
        // Only the login of a node's latest change is known to work.
        Map<String, TargetPlan> latest = new LinkedHashMap<>();
        for (Outcome outcome : outcomes) {
            TargetPlan target = outcome.plan();
            String node = target.executor().target().name();
            if (outcome.state() != State.APPLIED) {
                missed.add(target.stage() == Stage.CLUSTER ? target.target() : node);
            } else if (target.stage() != Stage.INVENTORY && target.leftBy().isEmpty()) {
                latest.put(node, target);
            }
        }
        boolean isClusterUnchanged = outcomes.stream()
                .filter(outcome -> outcome.plan().stage() == Stage.CLUSTER)
                .noneMatch(outcome -> outcome.state() == State.APPLIED || outcome.state() == State.UNCONFIRMED);
        String changes = Clean.line(changes(plan), TextSize.VALUE);
        Lanes.run(settings.forks(), List.copyOf(latest.values()), TargetPlan::target, lane -> {
            TargetPlan target = lane.getFirst();
            close(target, changes, isClusterUnchanged ? preparations(target) : List.of());
            return List.of();
        });
    }

    private void close(TargetPlan target, String changes, List<PlannedCommand> unneeded) {
        try (RootSession session = sessions.open(target.executor().target())) {
            // The last line with a key applies.
            session.run(
                    "printf 'changes=%%s\\n' %s >>%s/%s/holder"
                            .formatted(
                                    Shell.quote(changes),
                                    NodeScript.BASE,
                                    NodeScript.state(settings.run(), target.stage())),
                    NodeScript.STEP_LIMIT,
                    NodeScript.OUTPUT_LIMIT);
            for (PlannedCommand command : unneeded) {
                boolean isReverted = session.run(command.undo(), NodeScript.STEP_LIMIT, NodeScript.OUTPUT_LIMIT)
                        .ok();
                watcher.note(
                        target.target(),
                        "the cluster was not changed; %s: %s"
                                .formatted(isReverted ? "reverted" : "could not revert", command.purpose()));
            }
        } catch (NodeException e) {
            watcher.note(
                    target.target(),
                    "could not record that the run is incomplete: " + Clean.line(e.why(), TextSize.SENTENCE));
        }
    }

    /** Returns the value for {@link NodeRecord#changes}. */
    private String changes(Plan plan) {
        return (plan.changing().stream().anyMatch(TargetPlan::changesLogins) ? "logins " : "")
                + (plan.changing().stream().anyMatch(target -> target.cluster().isPresent()) ? "cluster" : "")
                + missed.stream()
                        .map(name -> " " + NodeRecord.MISSED + name.replace(' ', '+'))
                        .collect(Collectors.joining());
    }

    private Applier applier(Plan plan, Map<String, String> about, OperatorVerifier operator) {
        Map<String, String> holder = new HashMap<>(about);
        holder.put("operator", settings.operator());
        holder.put("controller", settings.controller());
        holder.put("changes", changes(plan));
        return new Applier(
                sessions,
                plan.changing(),
                new Applier.RunSettings(
                        settings.run(),
                        holder,
                        settings.confirm(),
                        settings.ignoreQuorum(),
                        settings.restartsNothing() || onlyPrepares(plan),
                        endsAccess),
                journal,
                watcher,
                operator,
                this::confirmed);
    }

    /** Records the plan without applying it, as in a dry run. */
    public boolean record(Plan plan) throws JournalException {
        for (TargetPlan target : plan.changing()) {
            journal.add(target.entry(time.instant()));
        }
        return !plan.changing().isEmpty();
    }

    private static void collect(Map<String, Outcome> all, List<Outcome> more) {
        more.forEach(outcome -> all.put(outcome.plan().target(), outcome));
    }

    /** Changes the members of a cluster sequentially, and different clusters in parallel. */
    private List<Outcome> lanes(Applier applier, List<TargetPlan> targets, int allowed) {
        // Clusters with the same name share a lane, to be sure that two members are never changed at once.
        return Lanes.run(settings.forks(), targets, TargetPlan::lane, lane -> oneByOne(applier, lane, allowed));
    }

    /** After an unconfirmed rollback, the remaining members of that cluster are skipped. */
    private List<Outcome> oneByOne(Applier applier, List<TargetPlan> lane, int allowed) {
        List<Outcome> outcomes = new ArrayList<>();
        boolean lost = false;
        for (TargetPlan target : lane) {
            Outcome outcome = one(applier, target, allowed, lost);
            lost |= outcome.state() == State.UNCONFIRMED;
            outcomes.add(outcome);
        }
        return outcomes;
    }

    private Outcome one(Applier applier, TargetPlan target, int allowed, boolean lost) {
        Outcome outcome;
        if (stopped.get() || lost) {
            outcome = Applier.notTouched(target);
        } else if (target.verifiedOn().stream()
                .anyMatch(node -> withoutLogin.contains(node.target().name()))) {
            outcome = new Outcome(
                    target, State.NOT_TOUCHED, "skipped because a required account or inventory change failed");
        } else {
            current.put(Thread.currentThread(), target.target());
            try {
                outcome = target.stage() == Stage.INVENTORY
                        ? LoginSwitch.apply(target, logins, inventory)
                        : applier.apply(target, stopped::get);
            } finally {
                current.remove(Thread.currentThread());
            }
        }
        if (outcome.state() == State.NOT_TOUCHED) {
            applier.skipped(target);
        }
        if (outcome.state() != State.APPLIED
                && (target.stage() == Stage.ACCOUNT || target.stage() == Stage.INVENTORY)) {
            withoutLogin.add(target.executor().target().name());
            applier.exclude(target.executor().target().name());
        }
        if (outcome.failed() && failures.incrementAndGet() > allowed) {
            stopped.set(true);
        }
        try {
            journal.add(new Entry.Finished(time.instant(), target.target(), outcome.state(), outcome.fullMessage()));
        } catch (JournalException e) {
            // The node still has the actual state. Without a journal, no more targets are started.
            stopped.set(true);
            return new Outcome(
                    target,
                    outcome.state(),
                    outcome.fullMessage() + "; " + e.why(),
                    List.of(),
                    Optional.empty(),
                    outcome.isUnflushed());
        }
        return outcome;
    }

    private final Map<Thread, String> current = new ConcurrentHashMap<>();

    /** Starts no more targets and interrupts those in progress, which then roll back. */
    public void stop() {
        stopped.set(true);
        current.keySet().forEach(Thread::interrupt);
    }

    /** Returns the targets in progress. */
    public List<String> inProgress() {
        return List.copyOf(current.values());
    }
}
