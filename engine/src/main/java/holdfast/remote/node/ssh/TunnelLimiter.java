package holdfast.remote.node.ssh;

import holdfast.remote.node.Phase;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Limits the concurrent tunnels through one jump host. They share one connection, so the limit adapts like TCP slow
 * start: it starts low, grows by one for each completed session, and shrinks after a slow login or a refusal. Waiting
 * for a slot is not the target's fault and has no timeout. If all tunnels stall for a while, one more is admitted.
 */
final class TunnelLimiter {

    /** The maximum number of concurrent logins, and the number of tunnels that any jump host is expected to support. */
    static final int MIN_LIMIT = 10;

    /**
     * Each tunnel uses one of the jump host's file descriptors (usually 1,024); MaxSessions does not apply
     * (sshd_config(5)).
     */
    static final int MAX_LIMIT = 250;

    /** A login this slow is either queued behind too much other traffic, or its host is down. */
    static final Duration SLOW = Duration.ofSeconds(2);

    /** Only the first waiting thread checks for a free slot. */
    private final Lock queue = new ReentrantLock(true);

    private final LongSupplier clock;
    private final Set<Slot> inUse = new HashSet<>();
    private final Set<Slot> logins = new HashSet<>();
    private int maxLimit = MAX_LIMIT;
    private int limit = MIN_LIMIT;
    private boolean isQuick;
    private long turns;
    private long newestLoggedIn;
    private long lastActivity;
    private long lastMany;

    /**
     * Creates a limiter.
     *
     * @param clock in nanoseconds
     */
    TunnelLimiter(LongSupplier clock) {
        this.clock = clock;
        this.lastActivity = clock.getAsLong();
        this.lastMany = lastActivity;
    }

    /** A permit for one tunnel. */
    final class Slot {
        private final long number = ++turns;
        private final int inUseThen = inUse.size() + 1;
        private long connectStarted = clock.getAsLong();

        /** False before connecting and after the key exchange, when the delay may be a user prompt. */
        private boolean awaitsHost;

        private Slot() {}

        void reached(Phase phase) {
            synchronized (TunnelLimiter.this) {
                if (phase == Phase.CONNECT) {
                    connectStarted = clock.getAsLong();
                }
                awaitsHost = phase == Phase.CONNECT || phase == Phase.HOST_KEY;
            }
        }

        void loggedIn() {
            synchronized (TunnelLimiter.this) {
                logins.remove(this);
                newestLoggedIn = Math.max(newestLoggedIn, number);
                isQuick = !isSlow();
                if (!isQuick) {
                    backOff();
                }
                TunnelLimiter.this.notifyAll();
            }
        }

        /**
         * Records that the jump host refused this tunnel, which has been released. Returns whether the number of
         * tunnels may be the cause.
         */
        boolean refused() {
            synchronized (TunnelLimiter.this) {
                backOff();
                return Math.max(inUseThen, inUse.size() + 1) > MIN_LIMIT;
            }
        }

        /** Releases the slot. Idempotent. */
        void release() {
            synchronized (TunnelLimiter.this) {
                if (inUse.remove(this)) {
                    boolean wasIn = !logins.remove(this);
                    if (wasIn && isQuick) {
                        limit = Math.min(maxLimit, limit + 1);
                    }
                    maxLimit = inUse.isEmpty() ? MAX_LIMIT : maxLimit;
                    lastActivity = clock.getAsLong();
                    lastMany = inUse.size() >= MIN_LIMIT ? lastActivity : lastMany;
                    TunnelLimiter.this.notifyAll();
                }
            }
        }

        private boolean isSlow() {
            return clock.getAsLong() - connectStarted >= SLOW.toNanos();
        }

        /** Congestion is ruled out as the cause if a later login has succeeded or no script is being sent. */
        private boolean isUnresponsive() {
            return awaitsHost && isSlow() && (newestLoggedIn > number || logins.size() == inUse.size());
        }
    }

    /** Takes a slot if one is free. */
    synchronized Optional<Slot> tryEnter() {
        return hasRoom() ? Optional.of(take()) : Optional.empty();
    }

    /**
     * Takes a slot regardless of the limit, waiting only for logins that have just started. Every open session may need
     * such a slot too, so the limit stays low until all have closed.
     */
    synchronized Slot enterUrgently() throws InterruptedException {
        while (logins.stream().filter(slot -> !slot.isSlow()).count() >= MIN_LIMIT) {
            wait(100);
        }
        maxLimit = MIN_LIMIT;
        limit = MIN_LIMIT;
        return take();
    }

    /**
     * Waits for a slot.
     *
     * @param stallTimeout how long without any tunnel opening or closing before one more is admitted
     */
    Slot enter(Duration stallTimeout) throws InterruptedException {
        queue.lockInterruptibly();
        try {
            return enterWhen(this::hasRoom, stallTimeout);
        } finally {
            queue.unlock();
        }
    }

    /** Waits until few tunnels are open, to retry one that was refused under load. Other callers may overtake it. */
    Slot enterAmongFew(Duration stallTimeout) throws InterruptedException {
        // The jump host closes its side later than we do.
        return enterWhen(
                () -> inUse.size() < MIN_LIMIT && clock.getAsLong() - lastMany >= SLOW.toNanos(), stallTimeout);
    }

    private synchronized Slot enterWhen(BooleanSupplier mayEnter, Duration stallTimeout) throws InterruptedException {
        while (!mayEnter.getAsBoolean() && clock.getAsLong() - lastActivity < stallTimeout.toNanos()) {
            // Poll, because no event signals that a login has become unresponsive.
            wait(100);
        }
        return take();
    }

    private boolean hasRoom() {
        long unresponsive = logins.stream().filter(Slot::isUnresponsive).count();
        return inUse.size() - unresponsive < limit && logins.size() - unresponsive < MIN_LIMIT;
    }

    private void backOff() {
        limit = Math.clamp(inUse.size() * 3L / 4, MIN_LIMIT, limit);
    }

    private Slot take() {
        Slot slot = new Slot();
        inUse.add(slot);
        logins.add(slot);
        lastActivity = clock.getAsLong();
        return slot;
    }
}
