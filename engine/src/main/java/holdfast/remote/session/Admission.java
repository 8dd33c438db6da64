package holdfast.remote.session;

import holdfast.remote.node.Phase;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Limits concurrent node connections to what this machine and the network can sustain, up to the configured maximum.
 * Below that maximum, unresponsive nodes and nodes waiting for a jump host do not occupy a slot.
 */
final class Admission {

    /** A login that is unresponsive for this long keeps running but no longer counts toward the limit. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(2);

    /**
     * On a slow link, a login is queued behind earlier nodes' scripts. Each script extends the grace period by this
     * much.
     */
    private static final Duration SCRIPT = Duration.ofMillis(500);

    /** A script that has not started after this long is held up by its node, not by the link. */
    private static final Duration LONGEST_UPLOAD = Duration.ofSeconds(15);

    /** The number of responses that fit in memory while they are being parsed. */
    private static final int MAX_ACTIVE = 250;

    private final int maximum;
    private final LongSupplier clock;
    private final LoginLimit pace = new LoginLimit();
    private final UploadLimit uploads;
    private final Set<Slot> slots = new HashSet<>();

    /** Whether the last caller had to wait only because of the login limit. */
    private boolean isFull;

    /** The start time of the latest successful login. Everything sent before then has been transmitted. */
    private long drained = Long.MIN_VALUE;

    /** When a script last arrived. Until then, logins may have been queued behind it. */
    private long lastArrival = Long.MIN_VALUE;

    /** When the current load began. Only logins started later show whether the link can sustain more. */
    private long loaded = Long.MAX_VALUE;

    /**
     * Creates a limiter.
     *
     * @param maximum the maximum number of concurrent connections, at least 1
     * @param scriptBytes the approximate size of what each node is sent
     */
    Admission(int maximum, int scriptBytes) {
        this(maximum, scriptBytes, System::nanoTime);
    }

    /**
     * Creates a limiter with a custom clock.
     *
     * @param clock in nanoseconds
     */
    Admission(int maximum, int scriptBytes, LongSupplier clock) {
        this.maximum = Math.max(1, maximum);
        this.uploads = new UploadLimit(scriptBytes);
        this.clock = clock;
    }

    /** The slot of one connection, which reports its progress. */
    final class Slot implements Parallel.Ticket, AutoCloseable {
        private Phase phase = Phase.RESOLVE;
        private final long begun = clock.getAsLong();

        /** Unset before the first phase, when the delay is the password prompt shared by all nodes. */
        private long lastProgress = Long.MAX_VALUE;

        private boolean hasWaited;
        private boolean hasScript;

        private Slot() {}

        @Override
        public void reached(Phase reached) {
            synchronized (Admission.this) {
                if (isLogin() && reached.compareTo(Phase.BECOME) >= 0 && !hasWaited) {
                    loggedIn();
                }
                boolean makesRoom = isLogin() && (reached == Phase.WAIT || reached.compareTo(Phase.BECOME) >= 0);
                hasWaited |= reached == Phase.WAIT;
                phase = reached;
                lastProgress = clock.getAsLong();
                if (makesRoom) {
                    Admission.this.notifyAll();
                }
            }
        }

        @Override
        public void scriptArrived() {
            synchronized (Admission.this) {
                if (!hasScript) {
                    hasScript = true;
                    lastArrival = clock.getAsLong();
                    uploads.recordArrival(lastArrival);
                    Admission.this.notifyAll();
                }
            }
        }

        @Override
        public void close() {
            synchronized (Admission.this) {
                slots.remove(this);
                Admission.this.notifyAll();
            }
        }

        private boolean isLogin() {
            return phase.compareTo(Phase.BECOME) < 0;
        }

        private void loggedIn() {
            long now = clock.getAsLong();
            int before = pace.limit();
            pace.recordLogin(now - begun, isFull && begun >= loaded);
            loaded = pace.limit() > before ? now : Math.min(loaded, now);
            drained = Math.max(drained, begun);
        }

        private boolean awaitsScript() {
            return isLogin()
                    || (!hasScript
                            && lastProgress > drained
                            && clock.getAsLong() - lastProgress < LONGEST_UPLOAD.toNanos());
        }

        private boolean mayBeSending() {
            return !isLogin() && !hasScript && !hasWaited && lastProgress > drained;
        }

        /**
         * Whether this slot counts toward the limit.
         *
         * @param scripts the number of scripts that may be in transit
         */
        private boolean counts(int scripts) {
            long gracePeriod = GRACE_PERIOD.toNanos() + (lastProgress < drained ? 0 : scripts * SCRIPT.toNanos());
            long since = lastProgress < drained ? lastProgress : Math.max(lastProgress, lastArrival);
            return phase != Phase.WAIT
                    && !(isLogin() && lastProgress != Long.MAX_VALUE && clock.getAsLong() - since >= gracePeriod);
        }
    }

    /** Waits for a free slot. */
    synchronized Slot enter() throws InterruptedException {
        while (!hasRoom()) {
            // Poll, because no event signals that a login has become unresponsive.
            wait(100);
        }
        Slot slot = new Slot();
        slots.add(slot);
        return slot;
    }

    synchronized boolean hasRoom() {
        int scripts = (int) slots.stream().filter(Slot::mayBeSending).count();
        int active = 0;
        int logins = 0;
        int pending = 0;
        int unresponsive = 0;
        for (Slot slot : slots) {
            if (slot.counts(scripts)) {
                active++;
                logins += slot.isLogin() ? 1 : 0;
                pending += slot.awaitsScript() ? 1 : 0;
            } else if (slot.phase != Phase.WAIT) {
                unresponsive++;
            }
        }
        // While a site is down, no script arrives that could raise the limit. One login may always start:
        // if it succeeds, the earlier scripts have been sent, and only their nodes are slow.
        boolean linkHasRoom = logins == 0 || pending < Math.max(uploads.limit(clock.getAsLong()), unresponsive);
        boolean belowMaximum = slots.size() < maximum && active < MAX_ACTIVE && linkHasRoom;
        isFull = belowMaximum && logins >= pace.limit();
        return belowMaximum && !isFull;
    }
}
