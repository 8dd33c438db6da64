package holdfast.cli.console;

/** A user error: exit code 2, one clear sentence, no stack trace. */
public final class UsageError extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String why;

    public UsageError(String why) {
        super(why);
        this.why = why;
    }

    public String why() {
        return why;
    }
}
