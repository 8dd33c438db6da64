package holdfast.node;

import holdfast.probe.LoginTest;
import java.util.Optional;
import java.util.function.Consumer;

/** Opens ways to nodes; shared by a whole run and safe for many threads. */
public interface Connector extends AutoCloseable {

    /**
     * Connects, checks the host key and logs in. Becoming root is the engine's work.
     *
     * @param progress told each phase as it begins
     * @throws NodeException naming the phase that failed and what to do next
     */
    Connection open(Target target, Consumer<Phase> progress) throws NodeException;

    /**
     * The same for whoever keeps another connection open until this one is made, or has a node's timer running: behind a jump host it
     * does not wait for others to leave.
     */
    default Connection openUrgently(Target target, Consumer<Phase> progress) throws NodeException {
        return open(target, progress);
    }

    /** A login with exactly one key, and no password. */
    interface KeyLogin {
        /** The connection; empty if the server refuses the login. It does not wait, as {@link #openUrgently}. */
        Optional<Connection> open() throws NodeException;
    }

    /** The login that a test needs; empty if this machine holds none of its keys. Nothing is contacted. */
    default Optional<KeyLogin> keyLogin(Target target, LoginTest test) throws NodeException {
        return Optional.empty();
    }

    /** Reaches the same nodes without logging in; empty where this connector cannot. */
    default Optional<HostKeyScanner> scanner() {
        return this instanceof HostKeyScanner scanner ? Optional.of(scanner) : Optional.empty();
    }

    @Override
    void close();
}
