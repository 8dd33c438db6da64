package holdfast.model.accounts;

import holdfast.base.text.Cidr;
import java.time.LocalDate;
import java.util.Optional;

/**
 * An access that has been used.
 *
 * @param last the day of its last use; empty for an open connection
 * @param isLocal whether it comes from the node itself, which the firewall does not filter
 */
public record RecentClient(AccessPath path, Cidr from, Optional<LocalDate> last, boolean isLocal) {
    public boolean byPassword() {
        return path.method().equals(AccessPath.PASSWORD);
    }

    /** Returns another login from the same machine. */
    public RecentClient as(String user, String method) {
        return new RecentClient(AccessPath.login(user, method), from, last, isLocal);
    }

    /** Whether it is only a connection from the internet, without a login. */
    boolean mayBeScanner() {
        return path.user().isEmpty() && !from.isPrivate();
    }

    boolean isSshLogin() {
        return path.isLogin() && path.service().equals(AccessPath.SSH);
    }

    /** Identifies it in a saved plan. The users of a browser's address change, but one entry keeps them all. */
    String id() {
        return isSshLogin()
                ? "login as %s from %s with %s".formatted(path.user(), from.text(), path.method())
                : path.service() + " from " + from.text();
    }
}
