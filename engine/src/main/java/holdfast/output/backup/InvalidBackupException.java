package holdfast.output.backup;

/** Thrown if a file is not a configuration backup or cannot be opened. */
public final class InvalidBackupException extends Exception {

    private static final long serialVersionUID = 1;

    InvalidBackupException(String why) {
        super(why);
    }

    /** Returns the human-readable reason. */
    public String why() {
        return String.valueOf(getMessage());
    }
}
