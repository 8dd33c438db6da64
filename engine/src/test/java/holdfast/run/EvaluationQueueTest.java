package holdfast.run;

import static holdfast.run.EvaluationQueue.BATCH;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

final class EvaluationQueueTest {

    /** Returns how many evaluations are waiting after each node of a fleet was read. */
    private static List<Long> waiting(int nodes) {
        EvaluationQueue queue = new EvaluationQueue(Runnable::run, nodes);
        List<Future<String>> evaluations = new ArrayList<>();
        List<Long> waiting = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            evaluations.add(queue.add(() -> "done"));
            queue.nodeRead();
            waiting.add(evaluations.stream().filter(one -> !one.isDone()).count());
        }
        return waiting;
    }

    @Test
    void smallFleetIsEvaluatedAsItArrives() {
        assertThat(waiting(BATCH)).containsOnly(0L);
    }

    @Test
    void largeFleetIsEvaluatedInBatchesExceptForItsLastNodes() {
        List<Long> waiting = waiting(100);
        assertThat(waiting).contains(BATCH - 1L).allMatch(count -> count < BATCH);
        assertThat(waiting.subList(100 - BATCH, 100)).containsOnly(0L);
    }

    @Test
    void taskThatIsAddedAfterTheLastNodeCanBeStarted() {
        EvaluationQueue queue = new EvaluationQueue(Runnable::run, 0);
        Future<String> evaluation = queue.add(() -> "done");
        queue.startAll();
        assertThat(evaluation.resultNow()).isEqualTo("done");
    }
}
