package holdfast.run;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Starts the evaluation of a large fleet in batches. Evaluating nodes one after the other takes less CPU time than
 * evaluating each between two logins. The last nodes, and all of a small fleet, are evaluated as they arrive.
 */
final class EvaluationQueue {

    static final int BATCH = 32;

    private final Executor evaluators;
    private final List<Runnable> held = new ArrayList<>();
    private int unread;

    EvaluationQueue(Executor evaluators, int nodes) {
        this.evaluators = evaluators;
        this.unread = nodes;
    }

    /** Adds a task, which starts with the next batch. */
    synchronized <T> Future<T> add(Callable<T> task) {
        FutureTask<T> future = new FutureTask<>(task);
        held.add(future);
        return future;
    }

    /** Counts a node as read, after its tasks were added. */
    synchronized void nodeRead() {
        unread--;
        if (unread < BATCH || unread % BATCH == 0) {
            startAll();
        }
    }

    synchronized void startAll() {
        held.forEach(evaluators::execute);
        held.clear();
    }
}
