package holdfast.cli.options;

import holdfast.base.text.Durations;
import holdfast.cli.console.InvalidOptionValueException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.ITypeConverter;

/** Parses a duration: a number of seconds, or a number followed by s, m, h or d. */
public class DurationConverter implements ITypeConverter<Duration> {

    /** Keeps calculations with dates from overflowing. */
    static final long MAX_DAYS = 9_999_999;

    @Override
    public Duration convert(String value) {
        return Durations.parse(value, ChronoUnit.SECONDS)
                .filter(time -> time.toDays() <= MAX_DAYS)
                .orElseThrow(() -> new InvalidOptionValueException("a duration such as 90s, 30m or 2h", value, ""));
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
