package holdfast.remote.remedy;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The note that a PAM module's settings have no effect, which does not apply if the same plan enables the module. */
public final class PamModule {

    private static final String UNUSED = " has no effect until a PAM stack uses pam_";
    private static final Pattern NOTE = Pattern.compile(".*" + UNUSED + "(\\w+)\\.so");

    private PamModule() {}

    public static String unusedNote(String file, String module) {
        return file + UNUSED + module + ".so";
    }

    /**
     * Whether this is such a note, and the plan enables its module.
     *
     * @param planned the new content of the plan's files, and the purposes of its commands
     */
    public static boolean isObsolete(String note, List<String> planned) {
        Matcher module = NOTE.matcher(note);
        return module.matches()
                && planned.stream()
                        .anyMatch(Pattern.compile(
                                        "(?m)^[^#\n]*\\spam_%1$s\\.so|^install libpam-%1$s$".formatted(module.group(1)))
                                .asPredicate());
    }
}
