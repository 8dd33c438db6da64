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
 * The ways through one jump host that are in use. All share one connection, so their number is found as TCP's slow start finds its
 * window: few at first, one more for each visit that has ended, fewer after a slow login or a refusal. Waiting for one's turn is our
 * own doing and no trouble of the host behind, so it takes as long as it takes. Where all stand still for a while, one more goes in.
 */
final class Tunnels {

    /** So many log in at a time, and so many are asked of any jump host. */
    static final int FEW = 10;

    /** Each takes a file descriptor there, of usually 1,024; MaxSessions does not count them (sshd_config(5)). */
    static final int MOST = 250;

    /** A login that takes so long stands behind too much of others, or its host is dead. */
    static final Duration SLOW = Duration.ofSeconds(2);

    /** Only the first in line watches for room. */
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

    /** @param clock in nanoseconds */
    Tunnels(LongSupplier clock) {
        this.clock = clock;
        this.moved = clock.getAsLong();
        this.lastMany = moved;
    }

    /** The right to one tunnel. */
    final class Turn {
        private final long number = ++turns;
        private final int inUseThen = inUse.size() + 1;
        private long dialled = clock.getAsLong();

        /** Not before it dials and not after the key exchange: then it may be a person that is waited for. */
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

        /** It was refused by the jump host, and given back. Whether that may have been for their number. */
        boolean refused() {
            synchronized (Tunnels.this) {
                backOff();
                return Math.max(inUseThen, inUse.size() + 1) > FEW;
            }
        }

        /** Gives it back; a second time does nothing. */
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

        /** It is not a full line that holds it up where a later one has got in, or no script is on its way. */
        private boolean isSilent() {
            return awaitsHost && isSlow() && (newestLoggedIn > number || logins.size() == inUse.size());
        }
    }

    /** Takes one that is free. */
    synchronized Optional<Turn> tryEnter() {
        return hasRoom() ? Optional.of(take()) : Optional.empty();
    }

    /**
     * Takes one beyond the limit, and waits only for logins that have just begun. Each who is in may need such ones, too: few others
     * are let in until all have left.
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
     * Waits for one.
     *
     * @param standstill after so long without anybody coming or going one more is let in
     */
    Turn enter(Duration standstill) throws InterruptedException {
        line.lockInterruptibly();
        try {
            return enterWhen(this::hasRoom, standstill);
        } finally {
            line.unlock();
        }
    }

    /** The same for whom the jump host has refused among many; the others pass him. */
    Turn enterAmongFew(Duration standstill) throws InterruptedException {
        // The jump host closes its ends later than we do.
        return enterWhen(() -> inUse.size() < FEW && clock.getAsLong() - lastMany >= SLOW.toNanos(), standstill);
    }

    private synchronized Turn enterWhen(BooleanSupplier mayEnter, Duration standstill) throws InterruptedException {
        while (!mayEnter.getAsBoolean() && clock.getAsLong() - moved < standstill.toNanos()) {
            // Silence is not told by anybody.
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
