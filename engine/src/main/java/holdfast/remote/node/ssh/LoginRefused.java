package holdfast.remote.node.ssh;

import java.util.List;
import java.util.Optional;

/** The server rejected the credentials, or closed the connection during authentication. */
public final class LoginRefused extends Exception {

    private static final long serialVersionUID = 1L;

    /** Whether the server accepted one credential, and requires another. */
    final boolean needsSecondFactor;

    private final boolean acceptsPassword;
    private final String login;
    private final boolean triedPassword;
    private final String user;
    private final transient List<String> offeredKeys;
    private final String problem;
    private final String details;
    private final String advice;

    LoginRefused(Exception cause, ConnectionContext context, String problem, String advice) {
        this(cause, context, problem, "", advice);
    }

    LoginRefused(Exception cause, ConnectionContext context, String problem, String details, String advice) {
        super(cause);
        this.needsSecondFactor = context.needsSecondFactor();
        String methods = context.serverMethods();
        this.acceptsPassword =
                methods != null && (methods.contains("password") || methods.contains("keyboard-interactive"));
        this.login = context.host.login();
        this.triedPassword = context.password.isPresent();
        this.user = context.host.user();
        this.offeredKeys = context.offeredKeys();
        this.problem = problem;
        this.details = details;
        this.advice = advice;
    }

    /** Returns the refusal that has caused an error. */
    public static Optional<LoginRefused> of(Exception error) {
        for (Throwable cause = error.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof LoginRefused refused) {
                return Optional.of(refused);
            }
        }
        return Optional.empty();
    }

    /** Whether the server offers a method that takes a password. */
    public boolean acceptsPassword() {
        return acceptsPassword;
    }

    /** Returns {@code USER@HOST}. */
    public String login() {
        return login;
    }

    public boolean triedPassword() {
        return triedPassword;
    }

    public String user() {
        return user;
    }

    /** Returns the fingerprints of the keys that the server refused. */
    public List<String> offeredKeys() {
        return offeredKeys;
    }

    public String problem() {
        return details.isEmpty() ? problem : "%s (%s)".formatted(problem, details);
    }

    /** Returns the problem without the offered credentials. */
    public String summary() {
        return problem;
    }

    public String advice() {
        return advice;
    }
}
