package holdfast.operation.maintenance.run;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import holdfast.operation.fix.apply.Recorder;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.Pacing;
import holdfast.operation.maintenance.UnwritableException;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Records one node's progress in the journal, reports it, and waits for conditions. */
final class NodeTracker {

    /** The extra pauses after a refused login. A node refuses logins while it boots, and penalizes frequent failures. */
    private static final int PAUSES_AFTER_REFUSAL = 4;

    /** An action that was found safe must not wait long for the lock to be read. */
    private static final Duration LOCK_QUERY = Duration.ofSeconds(15);

    /** For this long, a wait polls more often. */
    private static final Duration EAGER = Duration.ofSeconds(30);

    private final MaintainedNode node;
    private final ClusterLock lock;
    private final Recorder journal;
    private final Maintenance.Listener listener;
    private final Pacing pacing;
    private final Duration limit;
    private Checkpoint state;
    private List<String> awaited = List.of();

    NodeTracker(
            MaintainedNode node,
            ClusterLock lock,
            Checkpoint state,
            Recorder journal,
            Maintenance.Listener listener,
            Pacing pacing,
            Duration limit) {
        this.node = node;
        this.lock = lock;
        this.state = state;
        this.journal = journal;
        this.listener = listener;
        this.pacing = pacing;
        this.limit = limit;
    }

    Checkpoint state() {
        return state;
    }

    Instant now() {
        return pacing.now();
    }

    /** Writes a checkpoint to the journal and the lock. What it describes may be done only after this method has returned. */
    void save(Checkpoint next) throws StopException, InterruptedException {
        // A write that reports an error may have succeeded, so the lock stays if either checkpoint needs it.
        state = next.step().holdsNode() && !state.step().holdsNode() ? next : state;
        record(next.entry(now(), node.name()));
        state = next;
        share();
    }

    /** Writes a checkpoint that no action depends on, so the lock need not have it. */
    void saveInJournal(Checkpoint next) throws StopException {
        record(next.entry(now(), node.name()));
        state = next;
    }

    /** Takes the cluster's lock, and stores the progress in it. */
    void lock(Duration atMost) throws StopException, InterruptedException {
        await(atMost, () -> {
            lock.take(node, state.step());
            return List.of();
        });
        if (state.has(CheckpointKey.LOCK_LOST)) {
            saveInJournal(state.with(CheckpointKey.LOCK_LOST, false));
        }
        share();
    }

    boolean isLockAnothers() {
        return lock.isAnothers();
    }

    private void share() throws StopException, InterruptedException {
        // An interrupt must not lose the record of a flag, so the first attempt does not check for one.
        try {
            lock.store(node, state);
        } catch (NodeException e) {
            await(() -> {
                lock.store(node, state);
                return List.of();
            });
        }
    }

    <T> void save(CheckpointKey<T> key, T value) throws StopException, InterruptedException {
        save(state.with(key, value));
    }

    <T> void add(CheckpointKey<List<T>> key, Collection<T> values) throws StopException, InterruptedException {
        if (!values.isEmpty()) {
            save(state.adding(key, values));
        }
    }

    Pacing pacing() {
        return pacing;
    }

    /** Records and reports an action that is about to start, if the run still has its lock. */
    void announce(String action) throws StopException, InterruptedException {
        awaitLock();
        report(action);
    }

    /** Verifies that the run still has its lock. Returns whether the query had to be repeated, which takes time. */
    boolean awaitLock() throws StopException, InterruptedException {
        AtomicInteger attempts = new AtomicInteger();
        await(LOCK_QUERY, () -> {
            attempts.incrementAndGet();
            lock.require(node);
            return List.of();
        });
        return attempts.get() > 1;
    }

    /** Records and shows a line of progress. */
    void report(String text) throws StopException {
        record(new Entry.Step(now(), node.name(), state.step().label(), text));
        listener.progress(node.name(), state.step(), text);
    }

    private void record(Entry entry) throws StopException {
        try {
            journal.add(entry);
        } catch (JournalException e) {
            throw new StopException(e.why());
        }
    }

    /** A condition to wait for. */
    interface Condition {
        /** Returns what is still missing; empty if the condition holds. */
        List<String> unmet() throws NodeException, StopException, InterruptedException;
    }

    /** A query or a repeatable change. */
    interface Attempt<T> {
        T result() throws NodeException, StopException, InterruptedException;
    }

    void await(Condition condition) throws StopException, InterruptedException {
        await(limit, condition);
    }

    /** Also allows for a shutdown that may take longer than other conditions. */
    void awaitShutdown(Duration shutdownLimit, Condition condition) throws StopException, InterruptedException {
        await(
                shutdownLimit.isZero() ? limit : Collections.max(List.of(limit, shutdownLimit.plusMinutes(1))),
                condition);
    }

    /** Waits until this time. */
    void sleepUntil(Instant end, String reason) throws StopException, InterruptedException {
        unmet(Duration.between(now(), end), () -> now().isBefore(end) ? List.of(reason) : List.of());
    }

    void await(Duration atMost, Condition condition) throws StopException, InterruptedException {
        List<String> unmet = unmet(atMost, condition);
        if (!unmet.isEmpty()) {
            throw new StopException("timed out after %s: %s".formatted(duration(atMost), String.join("\n", unmet)));
        }
    }

    /**
     * Polls until the condition holds, and returns what is still missing after this time. A node that cannot be read does
     * not meet any condition.
     */
    @CanIgnoreReturnValue
    List<String> unmet(Duration atMost, Condition condition) throws StopException, InterruptedException {
        Instant deadline = now().plus(atMost);
        Instant eagerUntil = now().plus(EAGER);
        awaited = List.of();
        try {
            while (true) {
                pacing.checkInterrupt();
                int pauses = now().isBefore(eagerUntil) ? 0 : 1;
                List<String> unmet;
                try {
                    unmet = condition.unmet();
                } catch (NodeException e) {
                    if (UnwritableException.caused(e)) {
                        throw new StopException(e.why());
                    }
                    unmet = List.of(e.why());
                    pauses = 1
                            + (e.phase() == Phase.AUTHENTICATE || e.phase() == Phase.BECOME ? PAUSES_AFTER_REFUSAL : 0);
                }
                if (unmet.isEmpty() || !now().isBefore(deadline)) {
                    awaited = List.of();
                    return unmet;
                }
                awaited = unmet.stream().flatMap(String::lines).toList();
                listener.waiting(node.name(), state.step(), awaited, deadline);
                if (pauses == 0) {
                    pacing.pauseBriefly();
                }
                for (int i = 0; i < pauses; i++) {
                    pacing.pause();
                }
            }
        } finally {
            listener.waiting(node.name(), state.step(), List.of(), deadline);
        }
    }

    /** What was still missing when a wait was interrupted. */
    List<String> awaited() {
        return awaited;
    }

    /** Repeats an attempt until the node responds. */
    <T> T retry(Attempt<T> attempt) throws StopException, InterruptedException {
        List<T> result = new ArrayList<>();
        await(() -> {
            result.add(attempt.result());
            return List.of();
        });
        return result.getFirst();
    }

    static String duration(Duration length) {
        return length.toSeconds() % 60 == 0 && !length.isZero()
                ? length.toMinutes() + " min"
                : length.toSeconds() + " s";
    }
}
