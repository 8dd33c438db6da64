package holdfast.cli.arguments;

/** How a command uses a file. */
public enum FileUse {
    /** An input without secrets. */
    CONFIGURATION,
    /** An input without secrets that may have group_vars and host_vars next to it. */
    INVENTORY,
    /** A directory of check files, or one such file. */
    CHECKS,
    /** An input that no other user should read. */
    SECRET,
    /** An output. */
    REPORT,
    /** The history database, which is read and written. */
    STORE
}
