package holdfast.remote.session;

import holdfast.remote.node.Connector;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Secret;
import holdfast.remote.node.Target;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Opens root sessions on the nodes of a run.
 *
 * @param connector opens the connections; closed by {@link #close}
 * @param sudoPassword the password entered with -K, which takes precedence over a target's own
 * @param time the controller's clock, against which node clocks are compared
 * @param factor scales the limits of probes and queries
 * @param shared the sessions that {@link #open} reuses, once the caller has started it
 */
public record Sessions(
        Connector connector, Optional<Secret> sudoPassword, Clock time, TimeFactor factor, SharedSessions shared)
        implements AutoCloseable {

    public Sessions(Connector connector, Optional<Secret> sudoPassword, Clock time, TimeFactor factor) {
        this(connector, sudoPassword, time, factor, new SharedSessions());
    }

    public Sessions(Connector connector, Optional<Secret> sudoPassword, Clock time) {
        this(connector, sudoPassword, time, TimeFactor.NONE);
    }

    /**
     * Opens a new connection, logs in, and verifies the sudo password if one is needed. While sessions are {@link #shared},
     * it returns an idle one instead. The first script determines whether the session really has root privileges.
     *
     * @throws NodeException with the phase that failed
     */
    public RootSession open(Target target) throws NodeException {
        return open(target, phase -> {});
    }

    /**
     * Opens a session and reports its progress.
     *
     * @param progress called at the start of each phase
     */
    public RootSession open(Target target, Consumer<Phase> progress) throws NodeException {
        Optional<RootSession> kept = shared.take(target);
        if (kept.isPresent()) {
            return kept.get();
        }
        return RootSession.open(connector.open(target, progress), target, sudoPassword, time, factor, progress)
                .returningTo(shared);
    }

    /** Always makes a new login, without queuing; see {@link Connector#openUrgently}. */
    public RootSession openUrgently(Target target, Consumer<Phase> progress) throws NodeException {
        return RootSession.open(connector.openUrgently(target, progress), target, sudoPassword, time, factor, progress);
    }

    /** Returns a copy that uses another connector. */
    public Sessions through(Connector other) {
        return new Sessions(other, sudoPassword, time, factor);
    }

    /** Returns a copy without the sudo password, for a user to whom it does not belong. */
    public Sessions withoutPassword() {
        return new Sessions(connector, Optional.empty(), time, factor);
    }

    @Override
    public void close() {
        connector.close();
    }
}
