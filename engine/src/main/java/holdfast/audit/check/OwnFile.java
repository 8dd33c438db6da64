package holdfast.audit.check;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A file that the fix of a check writes.
 *
 * @param policyLines matches the lines whose values come from the policy. Only they are compared with a built-in
 *     template, so that a newer version of it is no difference
 */
public record OwnFile(String path, Optional<Pattern> policyLines) {
    /** For a file without such lines, or one whose check fails as soon as a value differs. */
    public static OwnFile of(String path) {
        return new OwnFile(path, Optional.empty());
    }

    public static OwnFile of(String path, String policyLines) {
        return new OwnFile(path, Optional.of(Pattern.compile(policyLines)));
    }
}
