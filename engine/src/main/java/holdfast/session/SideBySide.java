package holdfast.session;

import holdfast.node.Phase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;

/** The same work on many nodes at the same time. */
public final class SideBySide {

    /** Virtual threads pin their carriers in MINA's synchronized waits before JDK 24 (JEP 491). */
    private static final boolean VIRTUAL = Runtime.version().feature() >= 24;

    private SideBySide() {}

    /**
     * What is done with one item; what a node can do wrong is a part of its result.
     *
     * @param <T> the item
     * @param <R> what comes of it
     */
    public interface Work<T, R> {
        R on(T item) throws InterruptedException;
    }

    /**
     * Does the work, in the given order where not all can be done at once.
     *
     * @param most how many items are worked on at the same time
     * @return what came of each, in the order of the items
     * @throws InterruptedException when the thread is interrupted; the work under way is given up
     */
    public static <T, R> List<R> map(int most, List<T> items, Work<T, R> work) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(Math.max(1, Math.min(most, items.size())), factory());
        return done(threads, () -> {
            List<Future<R>> futures = new ArrayList<>();
            for (T item : items) {
                futures.add(threads.submit(() -> work.on(item)));
            }
            return futures;
        });
    }

    /**
     * A visit to a node.
     *
     * @param <T> the node
     * @param <R> what comes of it
     */
    public interface Visit<T, R> {

        R to(T node, Ticket ticket) throws InterruptedException;
    }

    /** Has to be told how far a visit has come: others are let in by it. */
    public interface Ticket {
        void reached(Phase phase);

        /** The script has left the line. */
        void scriptArrived();
    }

    /**
     * Visits nodes, in the given order, as many at the same time as this machine and the way to them bear.
     *
     * @param most how many nodes may be visited at the same time
     * @return what came of each, in the order of the nodes
     * @throws InterruptedException when the thread is interrupted; the visits under way are given up
     */
    public static <T, R> List<R> visit(int most, List<T> nodes, Visit<T, R> visit) throws InterruptedException {
        Admission admission = new Admission(Math.min(most, sockets()));
        ExecutorService threads = Executors.newThreadPerTaskExecutor(factory());
        return done(threads, () -> {
            List<Future<R>> futures = new ArrayList<>();
            for (T node : nodes) {
                Admission.Place place = admission.enter();
                futures.add(threads.submit(() -> {
                    try (place) {
                        return visit.to(node, place);
                    }
                }));
            }
            return futures;
        });
    }

    /** How many connections this process may open: what it reads and stores needs files, too. */
    private static int sockets() {
        try (Stream<String> limits = Files.lines(Path.of("/proc/self/limits"))) {
            return limits.filter(line -> line.startsWith("Max open files"))
                    .map(line -> line.split(" {2,}"))
                    .filter(words -> words[1].matches("\\d{1,9}"))
                    .mapToInt(words -> Math.max(8, (Integer.parseInt(words[1]) - 100) / 2))
                    .findFirst()
                    .orElse(Integer.MAX_VALUE);
        } catch (IOException | UncheckedIOException e) {
            return Integer.MAX_VALUE;
        }
    }

    private static ThreadFactory factory() {
        return VIRTUAL
                ? Thread.ofVirtual().name("node-", 0).factory()
                : Thread.ofPlatform().daemon().name("node-", 0).factory();
    }

    private interface Start<R> {
        List<Future<R>> all() throws InterruptedException;
    }

    private static <R> List<R> done(ExecutorService threads, Start<R> start) throws InterruptedException {
        try {
            List<Future<R>> futures = start.all();
            List<R> results = new ArrayList<>();
            for (Future<R> future : futures) {
                results.add(outcome(future));
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Waits for work of another thread; what it has thrown is thrown here: the user's mistake, a bug of ours, the end of memory. */
    public static <R> R outcome(Future<R> work) throws InterruptedException {
        try {
            return work.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof OutOfMemoryError full) {
                throw full;
            }
            throw e.getCause() instanceof RuntimeException problem ? problem : new IllegalStateException(e.getCause());
        }
    }
}
