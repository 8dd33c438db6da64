package holdfast.node.ssh;

import holdfast.node.Phase;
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
final class Tunnels {

    /** The maximum number of concurrent logins, and the number of tunnels that any jump host is expected to support. */
    static final int FEW = 10;

    /**
     * Each tunnel uses one of the jump host's file descriptors (usually 1,024); MaxSessions does not apply
     * (sshd_config(5)).
     */
    static final int MOST = 250;

    /** A login this slow is either queued behind too much other traffic, or its host is down. */
    static final Duration SLOW = Duration.ofSeconds(2);

    /** Only the first waiting thread checks for a free slot. */
    private final Lock line = new ReentrantLock(true);

    private final LongSupplier clock;
    private final Set<Turn> inUse = new HashSet<>();
    private final Set<Turn> logins = new HashSet<>();
    private int most = MOST;
    private int limit = FEW;
    private boolean isQuick;
    private long turns;
    private long newestLoggedIn;
    private long moved;
    private long lastMany;

    /**
     * Creates a limiter.
     *
     * @param clock in nanoseconds
     */
    Tunnels(LongSupplier clock) {
        this.clock = clock;
        this.moved = clock.getAsLong();
        this.lastMany = moved;
    }

    /** A permit for one tunnel. */
    final class Turn {
        private final long number = ++turns;
        private final int inUseThen = inUse.size() + 1;
        private long dialled = clock.getAsLong();

        /** False before connecting and after the key exchange, when the delay may be a user prompt. */
        private boolean awaitsHost;

        private Turn() {}

        void reached(Phase phase) {
            synchronized (Tunnels.this) {
                if (phase == Phase.CONNECT) {
                    dialled = clock.getAsLong();
                }
                awaitsHost = phase == Phase.CONNECT || phase == Phase.HOST_KEY;
            }
        }

        void loggedIn() {
            synchronized (Tunnels.this) {
                logins.remove(this);
                newestLoggedIn = Math.max(newestLoggedIn, number);
                isQuick = !isSlow();
                if (!isQuick) {
                    backOff();
                }
                Tunnels.this.notifyAll();
            }
        }

        /**
         * Records that the jump host refused this tunnel, which has been released. Returns whether the number of
         * tunnels may be the cause.
         */
        boolean refused() {
            synchronized (Tunnels.this) {
                backOff();
                return Math.max(inUseThen, inUse.size() + 1) > FEW;
            }
        }

        /** Releases the slot. Idempotent. */
        void leave() {
            synchronized (Tunnels.this) {
                if (inUse.remove(this)) {
                    boolean wasIn = !logins.remove(this);
                    if (wasIn && isQuick) {
                        limit = Math.min(most, limit + 1);
                    }
                    most = inUse.isEmpty() ? MOST : most;
                    moved = clock.getAsLong();
                    lastMany = inUse.size() >= FEW ? moved : lastMany;
                    Tunnels.this.notifyAll();
                }
            }
        }

        private boolean isSlow() {
            return clock.getAsLong() - dialled >= SLOW.toNanos();
        }

        /** Congestion is ruled out as the cause if a later login has succeeded or no script is being sent. */
        private boolean isSilent() {
            return awaitsHost && isSlow() && (newestLoggedIn > number || logins.size() == inUse.size());
        }
    }

    /** Takes a slot if one is free. */
    synchronized Optional<Turn> tryEnter() {
        return hasRoom() ? Optional.of(take()) : Optional.empty();
    }

    /**
     * Takes a slot regardless of the limit, waiting only for logins that have just started. Every open session may need
     * such a slot too, so the limit stays low until all have closed.
     */
    synchronized Turn enterUrgently() throws InterruptedException {
        while (logins.stream().filter(turn -> !turn.isSlow()).count() >= FEW) {
            wait(100);
        }
        most = FEW;
        limit = FEW;
        return take();
    }

    /**
     * Waits for a slot.
     *
     * @param standstill how long without any tunnel opening or closing before one more is admitted
     */
    Turn enter(Duration standstill) throws InterruptedException {
        line.lockInterruptibly();
        try {
            return enterWhen(this::hasRoom, standstill);
        } finally {
            line.unlock();
        }
    }

    /** Waits until few tunnels are open, to retry one that was refused under load. Other callers may overtake it. */
    Turn enterAmongFew(Duration standstill) throws InterruptedException {
        // The jump host closes its side later than we do.
        return enterWhen(() -> inUse.size() < FEW && clock.getAsLong() - lastMany >= SLOW.toNanos(), standstill);
    }

    private synchronized Turn enterWhen(BooleanSupplier mayEnter, Duration standstill) throws InterruptedException {
        while (!mayEnter.getAsBoolean() && clock.getAsLong() - moved < standstill.toNanos()) {
            // Poll, because no event signals that a login has become unresponsive.
            wait(100);
        }
        return take();
    }

    private boolean hasRoom() {
        long silent = logins.stream().filter(Turn::isSilent).count();
        return inUse.size() - silent < limit && logins.size() - silent < FEW;
    }

    private void backOff() {
        limit = Math.clamp(inUse.size() * 3L / 4, FEW, limit);
    }

    private Turn take() {
        Turn turn = new Turn();
        inUse.add(turn);
        logins.add(turn);
        moved = clock.getAsLong();
        return turn;
    }
}
