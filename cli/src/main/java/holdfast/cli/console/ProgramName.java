package holdfast.cli.console;

/** The name of this program in the commands that it suggests. */
public final class ProgramName {
    private ProgramName() {}

    /** Returns how the user invoked holdfast, such as {@code ./holdfast}. */
    public static String asTyped() {
        return System.getProperty("holdfast.program", "holdfast");
    }
}
