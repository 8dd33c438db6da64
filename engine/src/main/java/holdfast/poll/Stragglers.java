package holdfast.poll;

import holdfast.node.Connection;
import holdfast.node.Connector;
import holdfast.node.NodeException;
import holdfast.node.Phase;
import holdfast.node.Target;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Knows who is still being connected to, and gives up on those who are not worth waiting for. A login that is under way
 * is left alone: a person may be touching a security key, and it has a limit of its own.
 */
final class Stragglers implements Connector {

    private final Connector connector;
    private final Set<Attempt> attempts = ConcurrentHashMap.newKeySet();

    /** @param connector opens the ways; stays the caller's to close */
    Stragglers(Connector connector) {
        this.connector = connector;
    }

    /** One thread on its way to a node. */
    private static final class Attempt {
        final String node;
        private @Nullable Thread thread = Thread.currentThread();
        private boolean connecting;
        private long since;
        private boolean givenUp;

        Attempt(String node) {
            this.node = node;
        }

        synchronized void reached(Phase phase) {
            boolean now = phase == Phase.RESOLVE || phase == Phase.CONNECT || phase == Phase.HOST_KEY;
            if (now && !connecting) {
                since = System.nanoTime();
            }
            connecting = now;
        }

        synchronized boolean late(long nanos) {
            return thread != null && connecting && !givenUp && System.nanoTime() - since > nanos;
        }

        synchronized void giveUp() {
            if (thread != null && connecting) {
                givenUp = true;
                thread.interrupt();
            }
        }

        /** Whether it was given up; from now on it cannot be. */
        synchronized boolean end() {
            thread = null;
            if (givenUp) {
                // The interrupt was for this way alone: the thread has other nodes to visit.
                var unused = Thread.interrupted();
            }
            return givenUp;
        }
    }

    /** The nodes that have been connected to for longer than that, without having shown who they are. */
    List<String> late(long nanos) {
        return attempts.stream()
                .filter(attempt -> attempt.late(nanos))
                .map(attempt -> attempt.node)
                .toList();
    }

    /** Ends the way to a node; its visit tells that it did not answer. */
    void giveUp(String node) {
        attempts.stream().filter(attempt -> attempt.node.equals(node)).forEach(Attempt::giveUp);
    }

    @Override
    public Connection open(Target target, Consumer<Phase> progress) throws NodeException {
        Attempt attempt = new Attempt(target.name());
        long start = System.nanoTime();
        attempts.add(attempt);
        try {
            return connector.open(target, phase -> {
                attempt.reached(phase);
                progress.accept(phase);
            });
        } catch (NodeException e) {
            if (!attempt.end()) {
                throw e;
            }
            throw new NodeException(
                    e,
                    Phase.CONNECT,
                    "no answer within %d s, when enough others had answered",
                    (System.nanoTime() - start) / 1_000_000_000L);
        } finally {
            attempt.end();
            attempts.remove(attempt);
        }
    }

    @Override
    public void close() {
        // The ways are the caller's.
    }
}
