package holdfast.base.text;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the durations of options and check files: a number, followed by s, m, min, h or d. */
public final class Durations {

    private static final Pattern DURATION = Pattern.compile("(\\d{1,12})(s|m|min|h|d|)");

    private Durations() {}

    /**
     * Returns the duration, or empty if the text is not one.
     *
     * @param defaultUnit the unit of a number without one
     */
    public static Optional<Duration> parse(String text, ChronoUnit defaultUnit) {
        Matcher parts = DURATION.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        ChronoUnit unit = switch (parts.group(2)) {
            case "s" -> ChronoUnit.SECONDS;
            case "m", "min" -> ChronoUnit.MINUTES;
            case "h" -> ChronoUnit.HOURS;
            case "d" -> ChronoUnit.DAYS;
            default -> defaultUnit;
        };
        return Optional.of(Duration.of(Long.parseLong(parts.group(1)), unit));
    }

    /** Accepts only 1 to {@code maxDays} days, as {@code 90d} or {@code 90}. Elsewhere, {@code 6m} often means months. */
    public static Optional<Duration> parseDays(String text, long maxDays) {
        boolean isInDays = text.matches("\\d+d?");
        return parse(text, ChronoUnit.DAYS).filter(time -> isInDays && time.isPositive() && time.toDays() <= maxDays);
    }
}
