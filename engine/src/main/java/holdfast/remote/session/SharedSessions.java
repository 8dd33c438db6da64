package holdfast.remote.session;

import holdfast.remote.node.Target;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Lets consecutive stages use one login for each node. While sharing is on, closing a session keeps it open for the next
 * {@link Sessions#open} of its target. A session serves one caller at a time, so a concurrent caller gets a new login.
 */
public final class SharedSessions {

    /** A jump host starts with ten tunnels, and idle sessions must leave some of them free. */
    private static final int MAX_BEHIND_JUMP_HOSTS = 5;

    private final Map<Target, RootSession> idle = new HashMap<>();
    private boolean isOn;

    public synchronized void start() {
        isOn = true;
    }

    /** Closes the idle sessions. From now on, every session is a new login again. */
    public synchronized void stop() {
        isOn = false;
        idle.values().forEach(RootSession::disconnect);
        idle.clear();
    }

    synchronized Optional<RootSession> take(Target target) {
        RootSession session = idle.remove(target);
        if (session != null && !session.isReusable()) {
            session.disconnect();
            return Optional.empty();
        }
        return Optional.ofNullable(session);
    }

    synchronized boolean keep(Target target, RootSession session) {
        if (!isOn || !session.isReusable() || (session.usesJumpHost() && !hasSpareTunnel())) {
            return false;
        }
        return idle.computeIfAbsent(target, free -> session) == session;
    }

    private boolean hasSpareTunnel() {
        return idle.values().stream().filter(RootSession::usesJumpHost).count() < MAX_BEHIND_JUMP_HOSTS;
    }
}
