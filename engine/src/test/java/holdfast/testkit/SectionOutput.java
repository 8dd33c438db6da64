package holdfast.testkit;

/** Builds output in the format of {@link holdfast.remote.probe.Sections}, as printed by its shell functions. */
public final class SectionOutput {

    private SectionOutput() {}

    /** Returns the section of a successful command. */
    public static String section(String name, String text) {
        return section(name, text, 0);
    }

    public static String section(String name, String text, int exit) {
        return "#: %s\n%s\n#= %d\n".formatted(name, text.isEmpty() || text.endsWith("\n") ? text : text + "\n", exit);
    }

    /** Returns the end marker of a script. */
    public static String finished() {
        return section("finished", "");
    }

    /** Returns the section of a file that does not exist. */
    public static String absent(String name) {
        return "#: %s\n#= 44\n".formatted(name);
    }
}
