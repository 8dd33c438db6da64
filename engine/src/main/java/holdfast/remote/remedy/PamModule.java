package holdfast.remote.remedy;

import java.util.List;
import java.util.regex.Pattern;

/** Declares that a fix configures a PAM module that is not in use. Its note does not apply if the plan enables it. */
public record PamModule(String file, String name) implements Change.Description {

    public String note() {
        return "%s has no effect until a PAM stack uses pam_%s.so".formatted(file, name);
    }

    /** Takes the new content of a plan's files, and the effects of its commands. */
    public boolean isEnabledBy(List<String> files, List<Effect> effects) {
        Pattern use = Pattern.compile("(?m)^[^#\n]*\\spam_%s\\.so".formatted(Pattern.quote(name)));
        return effects.contains(Effect.Kind.PACKAGE.of("libpam-" + name))
                || files.stream().anyMatch(use.asPredicate());
    }
}
