package holdfast.operation.fix.apply;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.DiskFlush;
import holdfast.operation.fix.node.ApiState;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.remedy.Change;
import holdfast.remote.session.RootSession;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/** The state of one attempt to change one target. */
final class Attempt {
    /** The part of the confirmation window that is reserved for the confirmation itself. */
    static final Duration MARGIN = Duration.ofSeconds(3);

    /** The part reserved for the rollback if the node does not respond; a later login would be too late. */
    private static final Duration RESERVE = Duration.ofSeconds(15);

    static final String TIMER_EXPIRED = "the rollback timer expired before the change was verified";

    final TargetPlan plan;
    final Target target;

    /** Whether the change revokes access, and must therefore stay even if it cannot be flushed. */
    final boolean endsAccess;

    /** The nodes that could not flush such a change, each with its error. */
    final List<String> flushErrors = new ArrayList<>();

    /** The members that could not be reached to flush it, likewise. */
    final List<String> unreached = Collections.synchronizedList(new ArrayList<>());

    /** How long the node waits for its disk. */
    Duration flushLimit = DiskFlush.LIMIT;

    private final String run;
    private final Clock time;
    private final Recorder journal;
    private final RolloutListener watcher;

    String step = "";
    boolean begun;
    long windowEnds;

    /** The checks whose fixes are the cause if the current step fails. */
    List<String> causes = List.of();

    /** What worked before the change, and must also work after its rollback. */
    List<NodeHealth.Baseline> healthy = List.of();

    List<String> breakGlass = List.of();
    ApiState api = ApiState.UNKNOWN;

    /** Whether the node may have received the confirmation. */
    boolean isConfirming;

    /** Whether the node has refused the change because one of its files differs from the plan. */
    boolean isPlanOutdated;

    /** The deadline for retrying a connection that gets no response. */
    long connectDeadline;

    /**
     * Creates an attempt.
     *
     * @param run the run ID
     */
    Attempt(TargetPlan plan, String run, boolean endsAccess, Clock time, Recorder journal, RolloutListener watcher) {
        this.run = run;
        this.endsAccess = endsAccess;
        this.time = time;
        this.journal = journal;
        this.watcher = watcher;
        this.plan = plan;
        this.target = plan.executor().target();
    }

    /** Records a step. A step that cannot be journaled is not executed, because it could not be undone. */
    void step(String name) throws StepFailedException {
        Entry.Step entry = new Entry.Step(time.instant(), plan.target(), name, "");
        step = entry.displayName();
        causes = List.of();
        watcher.step(plan.target(), step);
        try {
            journal.add(entry);
        } catch (JournalException e) {
            throw new StepFailedException(!begun, e.why());
        }
    }

    /** Records the start of the rollback, which proceeds even if that fails. */
    void recordRollback(String why) {
        Entry.Step entry = new Entry.Step(time.instant(), plan.target(), "put everything back", why);
        step = entry.displayName();
        watcher.step(plan.target(), step);
        try {
            journal.add(entry);
        } catch (JournalException e) {
            watcher.note(plan.target(), e.why());
        }
    }

    /** Attributes a failure of the current step to the checks whose fixes have such a change. */
    void concerns(Predicate<Change> change) {
        causes = plan.checks().stream()
                .filter(check -> check.changes().stream().anyMatch(change))
                .map(check -> check.check().id())
                .distinct()
                .toList();
    }

    /** Returns the reason for the rollback. A failure after the timer has fired is attributed to the timer. */
    String reason(String why) {
        if (begun && left().isNegative()) {
            causes = List.of();
            return step + ": " + TIMER_EXPIRED + "; try a longer --confirm-timeout, or --time-factor for a slow node";
        }
        // The error of a command already names its step.
        return why.startsWith(step + ": ") ? why : step + ": " + why;
    }

    /** Returns the name of the state directory on the node. */
    String state() {
        return NodeScript.state(run, plan.stage());
    }

    NodeScript script() {
        NodeScript script = new NodeScript(state());
        // A disk that hangs must not use up the time limit of the step.
        return endsAccess
                ? script.despiteFlush().flushingWithin(DiskFlush.LIMIT.dividedBy(2))
                : script.flushingWithin(flushLimit);
    }

    RootSession.ScriptResult call(RootSession session, NodeScript script, Duration limit)
            throws NodeException, StepFailedException {
        // The local clock starts first, so that the local deadline is never later than the node's.
        long started = System.nanoTime();
        RootSession.ScriptResult result = session.run(script.text(), limit, NodeScript.OUTPUT_LIMIT);
        NodeScript.value(result.output(), "armed")
                .filter(seconds -> seconds.matches("-?\\d{1,9}"))
                .ifPresent(seconds ->
                        waitsFor(Duration.ofSeconds(Long.parseLong(seconds)).minusNanos(System.nanoTime() - started)));
        result.output()
                .lines()
                .filter(line -> line.startsWith("@note "))
                .forEach(line -> watcher.note(plan.target(), Clean.line(line.substring(6), TextSize.SENTENCE)));
        if (result.ok()) {
            return result;
        }
        NodeScript.value(result.output(), "failed-file")
                .ifPresent(path -> concerns(change -> change.paths().anyMatch(path::equals)));
        throw new StepFailedException(!begun, NodeScript.failureMessage(result.output()));
    }

    /** Starts a script that first gives the node's timer this window, as far as the longest time of the plan allows. */
    NodeScript scriptWithin(Duration window) {
        return script().call("rearm", Long.toString(window.toSeconds()));
    }

    /** Only sets the timer, as {@link #scriptWithin} does. */
    void rearm(RootSession session, Duration window) throws NodeException, StepFailedException {
        call(session, scriptWithin(window), NodeScript.STEP_LIMIT);
    }

    /** Notes when the node's timer fires. */
    void waitsFor(Duration window) {
        windowEnds = System.nanoTime() + window.toNanos();
        connectDeadline =
                windowEnds - Math.min(RESERVE.toNanos(), window.dividedBy(4).toNanos());
        watcher.armed(plan.target(), window);
    }

    /** Returns the time left in the confirmation window. */
    Duration left() {
        return Duration.ofNanos(windowEnds - System.nanoTime());
    }

    /** Fails if too little time is left to verify the change. */
    void requireTimeLeft() throws StepFailedException, InterruptedException {
        checkInterrupted();
        if (left().compareTo(MARGIN) < 0) {
            throw new StepFailedException(
                    false, "verification took longer than the rollback timer allows; try a longer --confirm-timeout");
        }
    }

    static void checkInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
