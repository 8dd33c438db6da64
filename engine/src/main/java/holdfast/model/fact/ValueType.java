package holdfast.model.fact;

import holdfast.base.text.Durations;
import holdfast.base.text.PackageVersion;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringTokenizer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The type of an attribute: how its values are written and ordered. */
public enum ValueType {
    /** One line. Compared as a number by {@code at_least} and {@code at_most}. */
    TEXT("text"),
    /** A decimal number, or {@code unlimited}, which is greater than every number. */
    NUMBER("a number"),
    BOOLEAN("true or false"),
    /** Four octal digits. A mode is at most another if it has no additional bit. */
    MODE("an octal mode such as \"0600\""),
    /** Whole seconds. */
    DURATION("a duration such as 90s, 15m, 12h or 7d"),
    VERSION("a Debian package version"),
    /** A set of words, separated by spaces or commas. */
    WORDS("a list of words"),
    /** The content of a file. It never appears in a message, because it may contain a password. */
    CONTENT("text"),
    /** The output of a program. It is no part of a fingerprint, because it may be a measurement. */
    OUTPUT("text");

    public static final String UNLIMITED = "unlimited";

    private static final Pattern DECIMAL = Pattern.compile("[+-]?\\d{1,40}(\\.\\d{1,40})?");
    private static final Pattern OCTAL = Pattern.compile("(?:0o|0)?([0-7]{3,4}|0)");
    private static final Pattern DEBIAN = Pattern.compile("(\\d{1,9}:)?\\d[A-Za-z0-9.+~:-]{0,200}");
    private static final String SEPARATORS = ", \t\n\u000b\f\r";

    private final String expected;

    ValueType(String expected) {
        this.expected = expected;
    }

    /** Describes the valid values. */
    public String expected() {
        return expected;
    }

    /** Whether {@code at_least} and {@code at_most} apply. */
    public boolean isOrdered() {
        return this != BOOLEAN && this != WORDS && this != CONTENT;
    }

    /** Whether {@code contains} and {@code matches} apply. */
    public boolean isText() {
        return this == TEXT || this == VERSION || this == WORDS || this == CONTENT || this == OUTPUT;
    }

    /** Whether a change of the value between two runs is drift. */
    public boolean isStable() {
        return this != DURATION && this != CONTENT && this != OUTPUT;
    }

    /** Returns a value from a check file in its standard form; empty if it is invalid. */
    public Optional<String> parse(String text) {
        return switch (this) {
            case TEXT, WORDS, CONTENT, OUTPUT -> Optional.of(text);
            case NUMBER -> Optional.of(text).filter(ValueType::isNumber);
            case VERSION ->
                Optional.of(text).filter(value -> DEBIAN.matcher(value).matches());
            case BOOLEAN ->
                switch (text.toLowerCase(Locale.ROOT)) {
                    case "true", "yes", "on" -> Optional.of("true");
                    case "false", "no", "off" -> Optional.of("false");
                    default -> Optional.empty();
                };
            case MODE -> {
                Matcher octal = OCTAL.matcher(text);
                yield octal.matches() ? Optional.of(mode(Integer.parseInt(octal.group(1), 8))) : Optional.empty();
            }
            case DURATION -> Durations.parse(text, ChronoUnit.SECONDS).map(time -> Long.toString(time.toSeconds()));
        };
    }

    /** Returns a value as it is shown in a message. */
    public String show(String value) {
        if (this == DURATION) {
            Duration time = Duration.ofSeconds(Long.parseLong(value));
            return time.toDays() >= 2
                    ? time.toDays() + "d"
                    : time.toHours() >= 2 ? time.toHours() + "h" : time.toSeconds() + "s";
        }
        boolean isPlain = !value.isEmpty() && value.chars().noneMatch(Character::isWhitespace);
        return isPlain ? value : "'" + value + "'";
    }

    public static String mode(int bits) {
        String octal = Integer.toOctalString(bits & 0xfff);
        return "0".repeat(4 - octal.length()) + octal;
    }

    public static List<String> words(String value) {
        List<String> words = new ArrayList<>();
        for (StringTokenizer all = new StringTokenizer(value, SEPARATORS); all.hasMoreTokens(); ) {
            words.add(all.nextToken());
        }
        return words;
    }

    static boolean isNumber(String text) {
        return text.equals(UNLIMITED) || DECIMAL.matcher(text).matches();
    }

    /** Whether two values are the same. */
    public boolean same(String one, String other) {
        return one.equals(other)
                || switch (this) {
                    case CONTENT, OUTPUT -> one.stripTrailing().equals(other.stripTrailing());
                    case WORDS ->
                        words(one).containsAll(words(other)) && words(other).containsAll(words(one));
                    case NUMBER, VERSION ->
                        atMost(one, other).orElse(false) && atMost(other, one).orElse(false);
                    case TEXT, BOOLEAN, MODE, DURATION -> false;
                };
    }

    /** Whether {@code one} does not exceed {@code other}; empty if they cannot be ordered. */
    Optional<Boolean> atMost(String one, String other) {
        if (this == MODE) {
            return Optional.of((Integer.parseInt(one, 8) & ~Integer.parseInt(other, 8)) == 0);
        }
        if (this == VERSION) {
            return Optional.of(PackageVersion.ORDER.compare(one, other) <= 0);
        }
        if (isSmallInteger(one) && isSmallInteger(other)) {
            return Optional.of(Long.parseLong(one) <= Long.parseLong(other));
        }
        if (!isNumber(one) || !isNumber(other)) {
            return Optional.empty();
        }
        return Optional.of(other.equals(UNLIMITED)
                || (!one.equals(UNLIMITED) && new BigDecimal(one).compareTo(new BigDecimal(other)) <= 0));
    }

    /** The common case, which a filter tests for every row of a table. It needs no pattern and no BigDecimal. */
    private static boolean isSmallInteger(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (text.charAt(at) < '0' || text.charAt(at) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() < 19;
    }
}
