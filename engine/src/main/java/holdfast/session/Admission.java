package holdfast.session;

import holdfast.node.Phase;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Lets as many nodes be visited at the same time as this machine and the way to them bear, and never more than somebody allowed.
 * Within that, a node that does not answer holds nobody's place, and neither does one that waits for its jump host.
 */
final class Admission {

    /** Whoever has said nothing for so long during the login is waited for, but not counted. */
    private static final Duration SILENCE = Duration.ofSeconds(2);

    /** On a slow line a login stands behind the scripts of those before it: for each it may be silent so much longer. */
    private static final Duration SCRIPT = Duration.ofMillis(500);

    /** So many answers fit into the memory while they are being read. */
    private static final int LIVING = 250;

    private final int most;
    private final LongSupplier clock;
    private final Pace pace = new Pace();
    private final Set<Place> places = new HashSet<>();

    /** Whether the last one who asked was kept waiting by the logins alone. */
    private boolean isFull;

    /** When the latest login began that has got in: what was sent before has left the line. */
    private long drained = Long.MIN_VALUE;

    /** Since when the line has had its present load: only a login that began later shows whether it bears more. */
    private long loaded = Long.MAX_VALUE;

    /** @param most how many nodes may be visited at the same time, at least 1 */
    Admission(int most) {
        this(most, System::nanoTime);
    }

    /** @param clock in nanoseconds */
    Admission(int most, LongSupplier clock) {
        this.most = Math.max(1, most);
        this.clock = clock;
    }

    /** One visit, which tells how far it has come. */
    final class Place implements SideBySide.Ticket, AutoCloseable {
        private Phase phase = Phase.RESOLVE;
        private final long begun = clock.getAsLong();

        /** Before the first phase it is a person that is waited for: his password is asked for once, for all. */
        private long heard = Long.MAX_VALUE;

        private boolean hasWaited;
        private boolean hasScript;

        private Place() {}

        @Override
        public void reached(Phase reached) {
            synchronized (Admission.this) {
                if (isLogin() && reached.compareTo(Phase.BECOME) >= 0 && !hasWaited) {
                    loggedIn();
                }
                boolean makesRoom = isLogin() && (reached == Phase.WAIT || reached.compareTo(Phase.BECOME) >= 0);
                hasWaited |= reached == Phase.WAIT;
                phase = reached;
                heard = clock.getAsLong();
                if (makesRoom) {
                    Admission.this.notifyAll();
                }
            }
        }

        @Override
        public void scriptArrived() {
            synchronized (Admission.this) {
                hasScript = true;
            }
        }

        @Override
        public void close() {
            synchronized (Admission.this) {
                places.remove(this);
                Admission.this.notifyAll();
            }
        }

        private boolean isLogin() {
            return phase.compareTo(Phase.BECOME) < 0;
        }

        private void loggedIn() {
            long now = clock.getAsLong();
            int before = pace.limit();
            pace.learn(now - begun, isFull && begun >= loaded);
            loaded = pace.limit() > before ? now : Math.min(loaded, now);
            drained = Math.max(drained, begun);
        }

        private boolean mayBeSending() {
            return !isLogin() && !hasScript && !hasWaited && heard > drained;
        }

        /** @param scripts how many may be on their way */
        private boolean counts(int scripts) {
            long patience = SILENCE.toNanos() + (heard < drained ? 0 : scripts * SCRIPT.toNanos());
            return phase != Phase.WAIT
                    && !(isLogin() && heard != Long.MAX_VALUE && clock.getAsLong() - heard >= patience);
        }
    }

    /** Waits until one more may be visited. */
    synchronized Place enter() throws InterruptedException {
        while (!hasRoom()) {
            // Silence is not told by anybody.
            wait(100);
        }
        Place place = new Place();
        places.add(place);
        return place;
    }

    synchronized boolean hasRoom() {
        int scripts = (int) places.stream().filter(Place::mayBeSending).count();
        int living = 0;
        int logins = 0;
        for (Place place : places) {
            if (place.counts(scripts)) {
                living++;
                logins += place.isLogin() ? 1 : 0;
            }
        }
        boolean mayMore = places.size() < most && living < LIVING;
        isFull = mayMore && logins >= pace.limit();
        return mayMore && !isFull;
    }
}
