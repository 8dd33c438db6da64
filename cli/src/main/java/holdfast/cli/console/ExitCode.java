package holdfast.cli.console;

/** The exit codes shared by all commands. */
public final class ExitCode {

    /** Usage, inventory or policy error; no node was contacted. */
    public static final int USAGE = 2;

    /** Anything unexpected is a bug: sysexits(3) EX_SOFTWARE. */
    public static final int BUG = 70;

    private ExitCode() {}
}
