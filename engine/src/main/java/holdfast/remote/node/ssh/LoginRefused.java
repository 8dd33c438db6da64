package holdfast.remote.node.ssh;

/** The server rejected the credentials, or closed the connection during authentication. */
final class LoginRefused extends Exception {

    private static final long serialVersionUID = 1L;

    LoginRefused(Exception cause) {
        super(cause);
    }
}
