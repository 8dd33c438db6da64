package holdfast.remote.session;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Schedules changes so that the members of a cluster are never changed at the same time. */
public final class Lanes {

    private Lanes() {}

    /**
     * Groups the items by lane, and processes the lanes in parallel.
     *
     * @param laneOf returns the same key for all items that must not run at the same time
     * @param work processes the items of one lane, in their order
     * @return the results, by lane
     */
    public static <T, R> List<R> run(int forks, List<T> items, Function<T, ?> laneOf, Function<List<T>, List<R>> work) {
        Map<Object, List<T>> lanes =
                items.stream().collect(Collectors.groupingBy(laneOf, LinkedHashMap::new, Collectors.toList()));
        if (lanes.isEmpty()) {
            return List.of();
        }
        ExecutorService threads = Executors.newFixedThreadPool(
                Math.min(forks, lanes.size()),
                Thread.ofPlatform().name("lane-", 0).factory());
        try {
            List<Future<List<R>>> futures = lanes.values().stream()
                    .map(lane -> threads.submit(() -> work.apply(lane)))
                    .toList();
            List<R> results = new ArrayList<>();
            for (Future<List<R>> future : futures) {
                results.addAll(future.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            throw new IllegalStateException("unexpected interrupt: the work in each lane must be stopped instead", e);
        } finally {
            threads.shutdown();
        }
    }
}
