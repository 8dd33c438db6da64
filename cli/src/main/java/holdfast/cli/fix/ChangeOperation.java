package holdfast.cli.fix;

import holdfast.base.problem.ExitCode;
import holdfast.cli.console.SafeText;
import holdfast.cli.history.Archive;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.model.record.PendingChange;
import holdfast.operation.fix.apply.OperatorVerifier;
import holdfast.operation.fix.apply.Rollout;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.Refusal;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.session.TimeFactor;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Confirms a plan and applies it under rollback timers, for fix, undo and each {@link DirectChange}. */
public final class ChangeOperation {

    /** How long an interrupted run may take to roll back the changes in progress. */
    private static final Duration ROLLBACK_GRACE_PERIOD = Duration.ofSeconds(75);

    /**
     * The result of carrying out a plan.
     *
     * @param declined whether the operator declined
     * @param configChanges the changes that {@code config.drift} is to expect
     */
    public record Result(Plan plan, List<Outcome> outcomes, boolean declined, List<ConfigChange> configChanges) {

        public Result(Plan plan, List<Outcome> outcomes, boolean declined) {
            this(plan, outcomes, declined, List.of());
        }

        /** Whether the plan contained changes. */
        boolean planned() {
            return !plan.changing().isEmpty();
        }

        /** Whether any node may have changed. */
        public boolean touched() {
            return outcomes.stream().anyMatch(outcome -> outcome.state() != State.NOT_TOUCHED);
        }

        boolean isAllApplied() {
            return outcomes.stream().allMatch(Outcome::isDone);
        }

        /** Combines the outcomes with the exit code for the state after the change. */
        public int exitCode(int ofState) {
            if (outcomes.stream().anyMatch(outcome -> outcome.state() == State.UNCONFIRMED)) {
                return ExitCode.UNCONFIRMED;
            }
            if (outcomes.stream().anyMatch(outcome -> outcome.state() == State.ROLLED_BACK)) {
                return ExitCode.CHANGE_FAILED;
            }
            return ofState == ExitCode.OK && (declined || !isAllApplied()) ? ExitCode.NEGATIVE : ofState;
        }
    }

    private final JournaledRun run;
    private final FleetContext fleet;
    private final Confirmation confirmation;
    private final Rollout rollout;
    private boolean logsTargets;
    private List<String> customTemplates = List.of();
    private Map<String, String> holderLines = Map.of();
    private List<String> resumeWith = List.of();
    private Map<String, PendingChange> blocked = Map.of();
    private Optional<String> warning = Optional.empty();
    private Optional<OperatorConsole> operator = Optional.empty();

    public ChangeOperation(
            JournaledRun run, Confirmation confirmation, Rollout.Settings settings, InventoryLogins inventory) {
        this.run = run;
        this.fleet = run.fleet();
        this.confirmation = confirmation;
        this.rollout = new Rollout(
                fleet.sessions(), settings, this::record, fleet.notices().progress(), inventory);
    }

    /** Without a terminal, prints a line for each finished target, so that a log shows how far a killed job came. */
    ChangeOperation loggingTargets() {
        logsTargets = true;
        return this;
    }

    /** Stores what {@code config.drift} is to expect. */
    public ChangeOperation storingIn(Archive archive) {
        rollout.storeConfigChanges(archive::saveConfigChanges);
        return this;
    }

    /** Confirms the changes even if they cannot be written to disk, so that no timer restores revoked access. */
    ChangeOperation endingAccess() {
        rollout.endsAccess();
        return this;
    }

    /** Starts the prompt with this sentence. */
    ChangeOperation warning(Optional<String> sentence) {
        warning = sentence;
        return this;
    }

    /** Also verifies the operator's login, if holdfast runs on a node. */
    ChangeOperation verifying(OperatorConsole console) {
        operator = Optional.of(console);
        return this;
    }

    /** Names the hosts that a resume must select together with the unreachable nodes. */
    ChangeOperation resumingWith(List<String> members) {
        resumeWith = members;
        return this;
    }

    /** Records that these hosts remain to be done, because another run has a pending change. */
    ChangeOperation leavingOut(Map<String, PendingChange> hosts) {
        blocked = hosts;
        return this;
    }

    /** Has the nodes record these custom templates, so that a later run notices when one is no longer used. */
    ChangeOperation withTemplates(List<String> names) {
        customTemplates = names;
        return this;
    }

    /** Has the nodes add these lines to their records of the run. */
    ChangeOperation recording(Map<String, String> lines) {
        holderLines = lines;
        return this;
    }

    private void record(Entry entry) throws JournalException {
        if (logsTargets && entry instanceof Entry.Finished end && end.state() != State.NOT_TOUCHED) {
            fleet.notices().log("%s: %s".formatted(end.target(), FixView.label(end.state())));
        }
        run.add(entry);
    }

    /** The default rollback timer stays short, because a change that locks the operator out lasts this long. */
    public static Duration defaultTimer(TimeFactor factor) {
        return Duration.ofSeconds(Math.min(60 * factor.value(), 300));
    }

    /**
     * Begins the journal, prompts if required, and applies the plan, which the caller has shown.
     *
     * @param unreachable the nodes that could not be queried, so that a later run can be limited to failed nodes
     */
    public Result execute(Plan plan, JournaledRun.Scope scope, List<String> unreachable) throws InterruptedException {
        try {
            run.beginExclusively(scope, confirmation.isDryRun());
            if (confirmation.isDryRun()) {
                rollout.record(plan);
                return new Result(plan, List.of(), false);
            }
            for (String node : unreachable) {
                if (!resumeWith.isEmpty()) {
                    run.add(new Entry.Step(
                            fleet.environment().now(), node, Entry.Step.RESUME_WITH, String.join(",", resumeWith)));
                }
                finished(node, State.REFUSED, "the node could not be queried");
                rollout.omits(node);
            }
            for (Map.Entry<String, PendingChange> host : blocked.entrySet()) {
                finished(host.getKey(), State.REFUSED, host.getValue().description());
                rollout.omits(host.getKey());
            }
            // An undo refuses an entire target, and a fix only one of its checks.
            for (Refusal refusal : scope.undoes().isPresent() ? plan.refusals() : List.<Refusal>of()) {
                finished(refusal.target(), State.REFUSED, refusal.why());
                rollout.omits(refusal.target());
            }
            if (plan.changing().isEmpty()) {
                return new Result(plan, List.of(), false);
            }
            String question = "Apply these changes to %s?".formatted(PlanView.count(plan.changing()));
            CharSequence prompt = warning.isPresent() ? SafeText.format("%s\n%s", warning.get(), question) : question;
            if (!confirmation.confirms(fleet.screen(), prompt)) {
                rollout.record(plan);
                for (TargetPlan target : plan.changing()) {
                    finished(target.target(), State.NOT_TOUCHED, "declined by the operator");
                }
                return new Result(plan, List.of(), true);
            }
        } catch (JournalException e) {
            throw JournaledRun.unrecorded(e);
        }
        OperatorVerifier verifier = operator.map(OperatorConsole::verifier).orElse(OperatorVerifier.NONE);
        run.onInterrupt(
                this::stop,
                ROLLBACK_GRACE_PERIOD,
                "timed out waiting for the rollback; the nodes will roll back when their timers expire");
        List<Outcome> outcomes = fleet.withProgress(plan.changing().size(), () -> apply(plan, scope, verifier));
        return new Result(plan, outcomes, false, rollout.configChanges());
    }

    private List<Outcome> apply(Plan plan, JournaledRun.Scope scope, OperatorVerifier verifier) {
        Map<String, String> about = new HashMap<>(
                Map.of("command", run.command(), "undoes", scope.undoes().orElse("")));
        about.putAll(run.author());
        about.putAll(holderLines);
        customTemplates.forEach(name -> about.put(name, "custom"));
        try {
            return rollout.run(plan, about, verifier);
        } catch (JournalException e) {
            throw JournaledRun.unrecorded(e);
        }
    }

    private void finished(String target, State state, String why) throws JournalException {
        run.add(new Entry.Finished(fleet.environment().now(), target, state, why));
    }

    /** Starts no new changes, and rolls back those in progress. */
    private String stop() {
        List<String> inProgress = rollout.inProgress();
        rollout.stop();
        return "rolling back changes in progress: " + (inProgress.isEmpty() ? "none" : String.join(", ", inProgress));
    }
}
