package holdfast.base.yaml;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects characters that only look like a space or a quote. Web pages, chat apps and word processors add them to
 * copied text, and YAML and INI parsers treat them as part of the adjacent word.
 */
public final class Confusables {

    /** A character that looks like a space or like nothing, other than the ordinary space. */
    private static final String BLANK = "[\\p{Zs}\\u200b\\u2060\\ufeff&&[^ ]]";

    private static final String QUOTES = "\\u2018-\\u201f\\u00ab\\u00bb";
    private static final String QUOTE = "[" + QUOTES + "]";

    /** Such a character in the indentation, after the colon of a key, or before that colon. */
    private static final Pattern IN_YAML =
            Pattern.compile("^[ \\t-]*(?<start>" + BLANK + ")|(?:^[ \\t-]*|[{,]\\s*)[^\\s:#{\\[,]+:(?<colon>" + BLANK
                    + ")|^[^\\s#:]+(?<name>" + BLANK + ")\\s*:(?:\\s|$)");
    /** Such a character in the indentation, in a name, on either side of an equals sign, or between two variables. */
    private static final Pattern IN_INI = Pattern.compile("^\\s*(?<start>" + BLANK + ")|^\\s*[^\\s=#]*?(?<name>" + BLANK
            + ")|(?<equals>" + BLANK + ")\\s*=|=\\s*(?<value>" + BLANK + ")|(?<word>" + BLANK + ")\\s*[\\w.-]+=");
    /** A value that starts with a typographic quotation mark. */
    private static final Pattern OPENED = Pattern.compile("[=:]\\s*(" + QUOTE + ")");

    /** Such a value without a closing mark. */
    private static final Pattern LEFT_OPEN = Pattern.compile("=(" + QUOTE + ")[^" + QUOTES + "]*+$");

    private Confusables() {}

    /**
     * One such character in a line.
     *
     * @param column starting at 0
     */
    public record Found(int column, String message) {}

    /** Finds a look-alike space where a YAML line needs a separator. */
    static Optional<Found> inYaml(String line) {
        return hasBlank(line) ? found(IN_YAML.matcher(unquoted(line)), "YAML") : Optional.empty();
    }

    /** Finds a look-alike space where a line of an INI inventory needs a separator. */
    public static Optional<Found> inIni(String line) {
        return hasBlank(line) ? found(IN_INI.matcher(unquoted(line)), "an INI file") : Optional.empty();
    }

    private static Optional<Found> found(Matcher matcher, String where) {
        if (!matcher.find()) {
            return Optional.empty();
        }
        for (Place place : Place.values()) {
            String group = place.name().toLowerCase(Locale.ROOT);
            if (matcher.namedGroups().containsKey(group) && matcher.start(group) >= 0) {
                return Optional.of(new Found(
                        matcher.start(group),
                        "%s %s (copied from a web page?): %s requires a regular space"
                                .formatted(named(matcher.group(group).codePointAt(0)), place.description, where)));
            }
        }
        return Optional.empty();
    }

    /** The position of the character, named after the regex group that matched. */
    private enum Place {
        START("at the start of the line"),
        COLON("after the colon"),
        NAME("after the name"),
        EQUALS("before the ="),
        VALUE("after the ="),
        WORD("between two words");

        private final String description;

        Place(String description) {
            this.description = description;
        }
    }

    private static String named(int character) {
        String name = String.valueOf(Character.getName(character)).toLowerCase(Locale.ROOT);
        return ("aeiou".indexOf(name.charAt(0)) < 0 ? "a " : "an ") + name;
    }

    /** Removes the comment and masks quoted text, preserving column positions. */
    private static String unquoted(String line) {
        StringBuilder out = new StringBuilder(line);
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (quote != 0) {
                out.setCharAt(i, 'x');
                if (c == '\\' && quote == '"') {
                    i++;
                } else if (c == quote) {
                    quote = 0;
                }
            } else if (c == '"' || c == '\'') {
                quote = c;
                out.setCharAt(i, 'x');
            } else if (c == '#' && (i == 0 || Character.isWhitespace(line.charAt(i - 1)))) {
                out.setLength(i);
                break;
            }
        }
        return out.toString();
    }

    /** Finds a typographic quote at the start of a value. */
    static Optional<Found> quote(String line) {
        Matcher opened = OPENED.matcher(unquoted(line));
        return opened.find()
                ? Optional.of(new Found(
                        opened.start(1),
                        "the typographic quote " + opened.group(1) + " does not start a string: use \" or '"))
                : Optional.empty();
    }

    /** Returns the error for a value that starts with a typographic quote but ends before the closing one. */
    public static Optional<String> leftOpen(String word) {
        Matcher open = LEFT_OPEN.matcher(word);
        return open.find()
                ? Optional.of("the typographic quote " + open.group(1) + " does not group words: use \" or '")
                : Optional.empty();
    }

    /** Returns a hint to append if an invalid value is in typographic quotes; otherwise an empty string. */
    public static String remark(String value) {
        return value.matches(QUOTE + ".*")
                ? ": the typographic quote " + value.charAt(0) + " is part of the value; use \" or '"
                : "";
    }

    /** Strips leading and trailing whitespace of any kind. */
    static String strip(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isBlank(text.charAt(from))) {
            from++;
        }
        while (to > from && isBlank(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    /** Whether the text contains a look-alike space. */
    static boolean hasBlank(String text) {
        return text.chars().anyMatch(character -> character > 0x7f && isBlank((char) character));
    }

    private static boolean isBlank(char character) {
        return Character.isWhitespace(character)
                || Character.getType(character) == Character.SPACE_SEPARATOR
                || character == '\u200b'
                || character == '\u2060'
                || character == '\ufeff';
    }
}
