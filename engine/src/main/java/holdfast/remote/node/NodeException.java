package holdfast.remote.node;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A node could not be reached or queried. The message says what happened and what to do next. */
public final class NodeException extends Exception {

    private static final long serialVersionUID = 1L;

    private final Phase phase;
    private @Nullable LoginFailure loginFailure;

    @FormatMethod
    public NodeException(Phase phase, String message, Object... args) {
        super(message.formatted(args));
        this.phase = phase;
    }

    @FormatMethod
    public NodeException(Throwable cause, Phase phase, String message, Object... args) {
        super(message.formatted(args), cause);
        this.phase = phase;
    }

    /** Sets the cause of a failed login, and returns this exception. */
    public NodeException causedBy(Optional<LoginFailure> failure) {
        loginFailure = failure.orElse(null);
        return this;
    }

    /** Empty for other errors, including the failed login to a jump host. */
    public Optional<LoginFailure> loginFailure() {
        return Optional.ofNullable(loginFailure);
    }

    public Phase phase() {
        return phase;
    }

    /** The message, never null. */
    public String why() {
        String message = getMessage();
        return message == null ? toString() : message;
    }
}
