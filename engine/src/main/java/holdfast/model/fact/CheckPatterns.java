package holdfast.model.fact;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.function.Predicate;
import java.util.regex.MatchResult;

/** Compiles the patterns of check files. RE2/J matches in linear time, whatever a node sends. */
public final class CheckPatterns {

    private static final int MAX_LENGTH = 2000;

    /** RE2/J expands counted repetitions, and nested ones multiply. */
    private static final long MAX_EXPANSION = 100_000;

    private static final java.util.regex.Pattern REPETITION =
            java.util.regex.Pattern.compile("(\\)?)\\{(?:\\d{0,9},)?(\\d{1,9}),?}");

    private static final java.util.regex.Pattern UNSUPPORTED =
            java.util.regex.Pattern.compile("\\(\\?<?[=!]|\\\\[1-9]");

    private CheckPatterns() {}

    /**
     * Compiles a pattern in which {@code ^} and {@code $} match at each line.
     *
     * @throws IllegalArgumentException if it is invalid; the message is for the author
     */
    public static Pattern compile(String pattern) {
        if (pattern.length() > MAX_LENGTH || expansion(pattern) > MAX_EXPANSION) {
            throw new IllegalArgumentException(
                    "the pattern is too large: shorten it, or replace repetitions such as {100} with + or *");
        }
        try {
            return Pattern.compile(pattern, Pattern.MULTILINE);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "invalid pattern: %s (%s)".formatted(e.getDescription(), hint(pattern)), e);
        }
    }

    private static String hint(String pattern) {
        if (pattern.startsWith("*")) {
            return "this is a regular expression, not a glob: write .* for any text";
        }
        return UNSUPPORTED.matcher(pattern).find()
                ? "patterns use RE2 syntax, which has no lookaround or backreferences"
                : "patterns use RE2 syntax: put a backslash before a literal special character";
    }

    /** An upper bound that assumes that all repeated groups are nested. */
    private static double expansion(String pattern) {
        double groups = 1;
        double single = pattern.length();
        for (MatchResult repetition : REPETITION.matcher(pattern).results().toList()) {
            int count = Math.max(1, Integer.parseInt(repetition.group(2)));
            if (repetition.group(1).isEmpty()) {
                single += count;
            } else {
                groups *= count;
            }
        }
        return groups * single;
    }

    /** Returns a pattern that matches the text literally. */
    public static String quote(String text) {
        return Pattern.quote(text);
    }

    /** Returns a test for whether a text has a match. */
    public static Predicate<String> finder(String pattern) {
        Pattern compiled = compile(pattern);
        return text -> compiled.matcher(text).find();
    }
}
