package holdfast.session;

import holdfast.node.Connector;
import holdfast.node.NodeException;
import holdfast.node.Phase;
import holdfast.node.Secret;
import holdfast.node.Target;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * How a run gets into its nodes and becomes root there.
 *
 * @param connector opens the connections, and is closed by {@link #close}
 * @param sudoPassword what -K asked for; empty where no password is given to sudo
 * @param time the controller's clock, that the nodes' are compared with
 */
public record Sessions(Connector connector, Optional<Secret> sudoPassword, Clock time) implements AutoCloseable {

    /**
     * Opens a new connection, logs in, and makes sure that sudo's password is right where one is needed. Whether
     * root was reached is found out by the first script.
     *
     * @throws NodeException naming the phase that failed
     */
    public RootSession open(Target target) throws NodeException {
        return open(target, phase -> {});
    }

    /**
     * The same for somebody who waits for it.
     *
     * @param progress is told each phase
     */
    public RootSession open(Target target, Consumer<Phase> progress) throws NodeException {
        return RootSession.open(connector.open(target, progress), target, sudoPassword, time, progress);
    }

    /** The same for somebody who cannot wait for others, as {@link Connector#openUrgently} says. */
    public RootSession openUrgently(Target target, Consumer<Phase> progress) throws NodeException {
        return RootSession.open(connector.openUrgently(target, progress), target, sudoPassword, time, progress);
    }

    /** The same by other connections. */
    public Sessions through(Connector other) {
        return new Sessions(other, sudoPassword, time);
    }

    /** The same for a user whom the password for sudo does not belong to. */
    public Sessions withoutPassword() {
        return new Sessions(connector, Optional.empty(), time);
    }

    @Override
    public void close() {
        connector.close();
    }
}
