package holdfast.operation.fix.login;

import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.session.RootSession;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** One new login per node, shared by the steps that directly follow it. Only one thread at a time uses a node. */
public final class LoginRound implements AutoCloseable {

    private final Logins logins;
    private final LongSupplier until;
    private final Map<Target, RootSession> opened = new ConcurrentHashMap<>();

    /**
     * Starts a round.
     *
     * @param until the retry deadline, as a {@link System#nanoTime} value
     */
    public LoginRound(Logins logins, LongSupplier until) {
        this.logins = logins;
        this.until = until;
    }

    /** Returns this round's session on the node. The first call logs in. */
    public RootSession on(Target node) throws NodeException, InterruptedException {
        RootSession session = opened.get(node);
        if (session == null) {
            session = logins.open(node, until.getAsLong());
            opened.put(node, session);
        }
        return session;
    }

    /** Ends the sessions. A later {@link #on} logs in again. */
    @Override
    public void close() {
        opened.values().forEach(RootSession::close);
        opened.clear();
    }
}
