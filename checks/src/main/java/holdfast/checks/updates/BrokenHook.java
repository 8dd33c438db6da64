package holdfast.checks.updates;

import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Sections;
import java.util.List;
import java.util.Locale;

/**
 * A command in apt's configuration that fails whenever apt runs it.
 *
 * @param option such as {@code DPkg::Pre-Invoke}
 * @param file the configuration file that sets it
 * @param program the file that is missing or cannot be run, or {@code -} for a syntax error
 */
record BrokenHook(
        @FieldSyntax("[\\w:-]+") String option,
        @FieldSyntax("\\S+") String file,
        @FieldSyntax("\\S+") String program) {

    static List<BrokenHook> of(Sections sections) {
        return sections.section("hooks").isPresent() ? sections.rows("hooks", BrokenHook.class) : List.of();
    }

    /** After a later hook, apt reports an error but has done its work. */
    boolean stopsApt() {
        return option.toLowerCase(Locale.ROOT).contains("::pre-");
    }

    String describe() {
        return "%s, because its hook %s in %s %s"
                .formatted(
                        stopsApt() ? "apt cannot install updates" : "apt ends with an error",
                        option,
                        file,
                        hasSyntaxError()
                                ? "has a shell syntax error"
                                : "needs %s, which is missing or cannot be run".formatted(program));
    }

    String advice() {
        return hasSyntaxError()
                ? "correct the hook, or remove it from " + file
                : "restore %s as an executable program, or remove its hook from %s".formatted(program, file);
    }

    private boolean hasSyntaxError() {
        return program.equals("-");
    }
}
