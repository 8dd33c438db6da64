package holdfast.cli.options;

import holdfast.cli.console.InvalidOptionValueException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;

/** Parses a duration: a number of seconds, or a number followed by s, m, h or d. */
public class DurationConverter implements ITypeConverter<Duration> {

    private static final Pattern TIME = Pattern.compile("(\\d{1,7})(s|m|min|h|d)?");

    @Override
    public Duration convert(String value) {
        Matcher matcher = TIME.matcher(value);
        if (!matcher.matches()) {
            throw new InvalidOptionValueException("a duration such as 90s, 30m or 2h", value, "");
        }
        long number = Long.parseLong(matcher.group(1));
        return switch (String.valueOf(matcher.group(2))) {
            case "m", "min" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            case "d" -> Duration.ofDays(number);
            default -> Duration.ofSeconds(number);
        };
    }

    /** A duration to wait, of at most 24 hours. */
    public static final class OfWaiting extends DurationConverter {

        private static final Duration LONGEST = Duration.ofHours(24);

        @Override
        public Duration convert(String value) {
            Duration time = super.convert(value);
            if (time.compareTo(LONGEST) > 0) {
                throw new InvalidOptionValueException("a duration of at most 24h, such as 90s, 10m or 2h", value, "");
            }
            return time;
        }
    }
}
