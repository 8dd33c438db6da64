package holdfast.base.text;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Quotes values for a POSIX shell. Every value that is not a literal in this program must be quoted here before it
 * becomes part of a command.
 */
public final class Shell {

    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:@,+=-]+");
    private static final Pattern NON_PRINTING = Pattern.compile("[\\x80-\\xa0\\xad]+");
    private static final Pattern BEYOND_ASCII = Pattern.compile("[^\\x00-\\x7f]+");

    private static final Pattern QUOTED_PART = Pattern.compile("'([^']*+)'|\\\\'");
    private static final Pattern WORD = Pattern.compile("(?:" + QUOTED_PART + "|[^ '])++");

    private Shell() {}

    /**
     * Returns {@code value} as one shell word. Single quotes preserve every character except the single quote itself
     * (POSIX 2.2.2).
     *
     * @throws IllegalArgumentException if the value contains a NUL character
     */
    public static String quote(String value) {
        if (value.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("a shell word cannot contain a NUL character");
        }
        return "'" + value.replace("'", "'\\''") + "'";
    }

    /** Like {@link #quote}, but adds quotes only if they are needed. */
    public static String word(String value) {
        return PLAIN.matcher(value).matches() ? value : quote(value);
    }

    /**
     * Replaces non-printing characters in single-quoted text with printf escapes. They occur when UTF-8 letters such as
     * ß and à are decoded as Latin-1.
     */
    public static String visible(String quoted) {
        return NON_PRINTING.matcher(quoted).replaceAll(found -> {
            StringBuilder octal = new StringBuilder();
            for (byte part : found.group().getBytes(StandardCharsets.UTF_8)) {
                octal.append("\\%03o".formatted(part & 0xff));
            }
            return Matcher.quoteReplacement("'\"$(printf '%s')\"'".formatted(octal));
        });
    }

    /**
     * Returns {@code value} as one shell word in Latin-1, which Proxmox VE uses for names, or in UTF-8 if Latin-1
     * cannot represent it.
     *
     * @throws IllegalArgumentException if the value contains a NUL character
     */
    public static String quoteLatin1(String value) {
        return value.chars().anyMatch(character -> character > 0xff)
                ? quote(value)
                : BEYOND_ASCII
                        .matcher(quote(value))
                        .replaceAll(letters -> Matcher.quoteReplacement("'\"$(printf '%s')\"'"
                                .formatted(letters.group()
                                        .chars()
                                        .mapToObj("\\%03o"::formatted)
                                        .collect(Collectors.joining()))));
    }

    /** Splits a line of words that {@link #word} has quoted. It knows no other syntax of the shell. */
    public static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> QUOTED_PART
                        .matcher(word.group())
                        .replaceAll(part -> Matcher.quoteReplacement(part.group(1) == null ? "'" : part.group(1))))
                .toList();
    }
}
