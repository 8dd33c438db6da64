package holdfast.model.fact.linux;

import static holdfast.model.fact.ValueType.UNLIMITED;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How a program reads the value of a key. */
enum SettingForm {
    TEXT,
    /** Words that accumulate over several lines. */
    LIST,
    /** On if the key is present, whatever its value. */
    FLAG,
    /** On only if the value is "yes". */
    YES,
    BOOLEAN,
    /** A boolean or other text. */
    SWITCH,
    NUMBER,
    /** Octal with a leading 0, and hexadecimal with 0x. */
    C_NUMBER,
    /** A C_NUMBER that is unlimited if it is negative. */
    DAYS,
    /** A decimal fraction that is unlimited if it is negative. */
    MINUTES,
    /** A number that is unlimited if it is 0. */
    LIMIT,
    MODE,
    /** Bytes, with the suffixes of systemd. */
    SIZE,
    /** Seconds, as in systemd.time(7). */
    TIME,
    /** A TIME that is unlimited if it is 0. */
    TIME_LIMIT;

    private static final Pattern DECIMAL = Pattern.compile("[+-]?\\d{1,15}");
    private static final Pattern FRACTION = Pattern.compile("[+-]?\\d{1,15}(\\.\\d{1,9})?");
    private static final Pattern C_INTEGER =
            Pattern.compile("[+-]?(0[0-7]{0,15}|[1-9]\\d{0,15}|0[xX]\\p{XDigit}{1,12})");
    private static final Pattern OCTAL = Pattern.compile("0[0-7]{0,4}|[0-7]{3}");
    private static final Pattern BYTES = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?) ?([KMGTP]?)B?");
    private static final Pattern SPAN = Pattern.compile("\\G(\\d{1,12}(?:\\.\\d{1,9})?) *([A-Za-z]*) *");
    private static final String SUFFIXES = "KMGTP";

    /** Returns the standard form of a value in a file; empty if it is invalid there. */
    Optional<String> found(String text) {
        return switch (this) {
            case FLAG -> Optional.of("yes");
            case YES -> Optional.of(text.equalsIgnoreCase("yes") ? "yes" : "no");
            default -> parse(text);
        };
    }

    /** Returns the standard form of a value in a check; empty if it is invalid. */
    Optional<String> parse(String text) {
        return switch (this) {
            case TEXT, LIST -> Optional.of(text);
            case FLAG, YES, BOOLEAN -> bool(text.equals("1") ? "yes" : text.equals("0") ? "no" : text);
            case SWITCH -> bool(text).or(() -> Optional.of(text));
            case NUMBER -> matching(DECIMAL, text).map(Long::valueOf).map(String::valueOf);
            case C_NUMBER -> matching(C_INTEGER, text).map(Long::decode).map(String::valueOf);
            case DAYS -> C_NUMBER.parse(text).map(days -> days.startsWith("-") ? UNLIMITED : days);
            case MINUTES -> matching(FRACTION, text).map(time -> Double.parseDouble(time) < 0 ? UNLIMITED : time);
            case LIMIT -> NUMBER.parse(text.equals("never") ? "0" : text).map(SettingForm::zeroIsUnlimited);
            case MODE -> matching(OCTAL, text).map(mode -> "%03o".formatted(Integer.parseInt(mode, 8)));
            case SIZE -> text.equals("infinity") ? Optional.of(UNLIMITED) : bytes(text);
            case TIME -> text.equals("infinity") ? Optional.of(UNLIMITED) : seconds(text);
            case TIME_LIMIT -> TIME.parse(text).map(SettingForm::zeroIsUnlimited);
        };
    }

    /** Returns a value in the standard form as it is written to a file; empty if it is invalid. */
    Optional<String> written(String value) {
        if (value.equals(UNLIMITED)) {
            return switch (this) {
                case DAYS, MINUTES -> Optional.of("-1");
                case LIMIT, TIME_LIMIT -> Optional.of("0");
                case TIME -> Optional.of("infinity");
                default -> Optional.empty();
            };
        }
        return parse(value).map(valid -> switch (this) {
            case SIZE -> withSuffix(Long.parseLong(valid));
            // Without the leading 0, the shadow tools read a decimal number.
            case MODE -> valid.startsWith("0") ? valid : "0" + valid;
            default -> valid;
        });
    }

    private static Optional<String> matching(Pattern pattern, String text) {
        return pattern.matcher(text).matches() ? Optional.of(text) : Optional.empty();
    }

    private static String zeroIsUnlimited(String number) {
        return number.equals("0") ? UNLIMITED : number;
    }

    private static Optional<String> bool(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "yes", "true", "on", "y", "t" -> Optional.of("yes");
            case "no", "false", "off", "n", "f" -> Optional.of("no");
            default -> Optional.empty();
        };
    }

    private static Optional<String> bytes(String text) {
        Matcher size = BYTES.matcher(text);
        if (!size.matches()) {
            return Optional.empty();
        }
        int power = size.group(2).isEmpty() ? 0 : SUFFIXES.indexOf(size.group(2)) + 1;
        return Optional.of(Long.toString((long) Math.scalb(Double.parseDouble(size.group(1)), 10 * power)));
    }

    private static String withSuffix(long bytes) {
        int power = bytes == 0 ? 0 : Math.min(Long.numberOfTrailingZeros(bytes) / 10, SUFFIXES.length());
        return (bytes >> (10 * power)) + (power == 0 ? "" : SUFFIXES.substring(power - 1, power));
    }

    private static Optional<String> seconds(String text) {
        Matcher part = SPAN.matcher(text);
        double total = 0;
        int end = -1;
        while (part.find()) {
            total += Double.parseDouble(part.group(1)) * unit(part.group(2));
            end = part.end();
        }
        if (end != text.length() || Double.isNaN(total)) {
            return Optional.empty();
        }
        return Optional.of(total == Math.rint(total) ? Long.toString((long) total) : Double.toString(total));
    }

    private static double unit(String name) {
        return switch (name) {
            case "ms", "msec" -> 0.001;
            case "", "s", "sec", "second", "seconds" -> 1;
            case "m", "min", "minute", "minutes" -> 60;
            case "h", "hr", "hour", "hours" -> 3600;
            case "d", "day", "days" -> 86_400;
            case "w", "week", "weeks" -> 604_800;
            case "M", "month", "months" -> 2_629_800;
            case "y", "year", "years" -> 31_557_600;
            default -> Double.NaN;
        };
    }
}
