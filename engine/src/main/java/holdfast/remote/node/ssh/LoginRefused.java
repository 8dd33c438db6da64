package holdfast.remote.node.ssh;

/** The server rejected the credentials, or closed the connection during authentication. */
final class LoginRefused extends Exception {

    private static final long serialVersionUID = 1L;

    /** Whether the server accepted one credential, and requires another. */
    final boolean needsSecondFactor;

    LoginRefused(Exception cause, boolean needsSecondFactor) {
        super(cause);
        this.needsSecondFactor = needsSecondFactor;
    }
}
