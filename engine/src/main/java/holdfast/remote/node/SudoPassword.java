package holdfast.remote.node;

import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** One host's sudo password from the inventory. All logins to the host share it, so that sudo rejects it only once. */
public final class SudoPassword {

    /** Decrypts the password. Not called for a login without sudo, because a vault password script may prompt. */
    public interface Source {
        Secret read() throws NodeException;
    }

    private final String origin;
    private final Source source;
    private final Lock attempt = new ReentrantLock();
    private volatile boolean rejected;

    /**
     * Creates the password.
     *
     * @param origin the variable and its location, for messages
     */
    public SudoPassword(String origin, Source source) {
        this.origin = origin;
        this.source = source;
    }

    /**
     * Returns the password.
     *
     * @throws NodeException if it cannot be decrypted, or sudo has rejected it
     */
    public Secret read() throws NodeException {
        if (rejected) {
            throw rejection();
        }
        return source.read();
    }

    /** Prevents further attempts, and returns the error to report. */
    public NodeException reject() {
        rejected = true;
        return rejection();
    }

    /** The lock to hold while a login tests the password, so that parallel logins wait for the result. */
    public Lock attempt() {
        return attempt;
    }

    private NodeException rejection() {
        return new NodeException(Phase.BECOME, "incorrect sudo password in %s: correct it, or use -K", origin);
    }
}
