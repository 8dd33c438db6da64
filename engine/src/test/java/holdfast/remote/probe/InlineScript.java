package holdfast.remote.probe;

/** Assembles the Perl code of a test with the files that its first line requires. */
public final class InlineScript {

    private InlineScript() {}

    /** Assembles code that requires only parts of the library. */
    public static PerlScript of(String text) {
        return beside(InlineScript.class, text);
    }

    /** Assembles code as if it were stored next to a class. */
    public static PerlScript beside(Class<?> type, String text) {
        return new PerlScript(type, "inline.pl", text);
    }

    /** Returns the shell command that runs code which requires only parts of the library. */
    public static String command(String text, String... arguments) {
        return Perl.command(of(text), arguments);
    }
}
