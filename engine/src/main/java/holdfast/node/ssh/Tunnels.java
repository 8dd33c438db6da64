package holdfast.node.ssh;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * The ways through one jump host that are in use. Few log in at a time, since all share one connection; of those that are in and wait
 * for their node it carries many, until it refuses one. Waiting for one's turn is our own doing and no trouble of the host behind, so
 * it takes as long as it takes. Only where all stand still for a while does one more go in: a fix keeps a node's session open while
 * it proves itself through a new one.
 */
final class Tunnels {

    /** So many log in at a time, and so many are asked of any jump host. */
    static final int FEW = 10;

    /** Each takes a file descriptor there, of usually 1,024; MaxSessions does not count them (sshd_config(5)). */
    static final int MOST = 250;

    /** A host whose login takes longer may be dead. */
    static final Duration SILENCE = Duration.ofSeconds(2);

    /** Only the first in line watches for room. */
    private final Lock line = new ReentrantLock(true);

    private final LongSupplier clock;
    private final Set<Turn> inUse = new HashSet<>();
    private final Set<Turn> logins = new HashSet<>();
    private int limit = MOST;
    private long turns;
    private long newestLoggedIn;
    private long moved;

    /** @param clock in nanoseconds */
    Tunnels(LongSupplier clock) {
        this.clock = clock;
        this.moved = clock.getAsLong();
    }

    /** The right to one tunnel. */
    final class Turn {
        private final long number = ++turns;
        private final long begun = clock.getAsLong();
        private final int limitThen = limit;
        private final int inUseThen = inUse.size() + 1;

        private Turn() {}

        void loggedIn() {
            synchronized (Tunnels.this) {
                logins.remove(this);
                newestLoggedIn = Math.max(newestLoggedIn, number);
                Tunnels.this.notifyAll();
            }
        }

        /** The jump host has refused it. Whether that may have been for their number: there are fewer then. */
        boolean backOff() {
            synchronized (Tunnels.this) {
                int asked = Math.min(limitThen, Math.max(inUseThen, inUse.size()));
                // Among few it was meant for this host, and so may the refusals before have been.
                limit = asked <= FEW ? MOST : Math.clamp(asked * 3L / 4, FEW, limit);
                return asked > FEW;
            }
        }

        /** Gives it back; a second time does nothing. */
        void leave() {
            synchronized (Tunnels.this) {
                logins.remove(this);
                if (inUse.remove(this)) {
                    moved = clock.getAsLong();
                    Tunnels.this.notifyAll();
                }
            }
        }

        /** It is not a full line that holds it up where a later one has got in, or no script is on its way. */
        private boolean isSilent() {
            return clock.getAsLong() - begun >= SILENCE.toNanos()
                    && (newestLoggedIn > number || logins.size() == inUse.size());
        }
    }

    /** Takes one that is free. */
    synchronized Optional<Turn> tryEnter() {
        return hasRoom() ? Optional.of(take()) : Optional.empty();
    }

    /**
     * Waits for one.
     *
     * @param standstill after so long without anybody coming or going one more is let in
     */
    Turn enter(Duration standstill) throws InterruptedException {
        line.lockInterruptibly();
        try {
            synchronized (this) {
                while (!hasRoom() && clock.getAsLong() - moved < standstill.toNanos()) {
                    // Silence is not told by anybody.
                    wait(100);
                }
                return take();
            }
        } finally {
            line.unlock();
        }
    }

    private boolean hasRoom() {
        return inUse.size() < limit
                && logins.stream().filter(turn -> !turn.isSilent()).count() < FEW;
    }

    private Turn take() {
        Turn turn = new Turn();
        inUse.add(turn);
        logins.add(turn);
        moved = clock.getAsLong();
        return turn;
    }
}
