package holdfast.cli.options;

import holdfast.cli.console.Environment;
import holdfast.cli.console.InvalidOptionValueException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;

/** Parses a period that ends or begins now, given as a duration or as a day in UTC. The period includes that day. */
public final class DateOrDuration {

    private DateOrDuration() {}

    /** Returns the first moment of a day; empty if the text is no date. */
    public static Optional<Instant> startOfDay(String text) {
        try {
            return Optional.of(
                    LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant());
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private static Duration duration(String text) {
        try {
            return new DurationConverter().convert(text);
        } catch (InvalidOptionValueException e) {
            throw new InvalidOptionValueException("a duration such as 2h or 7d, or a date as YYYY-MM-DD", text, "");
        }
    }

    private static Duration between(Instant start, Instant end, String expected, String text) {
        Duration period = Duration.between(start, end).truncatedTo(ChronoUnit.SECONDS);
        if (!period.isPositive() || period.toDays() > DurationConverter.MAX_DAYS) {
            throw new InvalidOptionValueException(expected, text, "");
        }
        return period;
    }

    /** A period that ends now. */
    public record Past(Environment environment) implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return startOfDay(text)
                    .map(start -> between(start, environment.now(), "today or an earlier day, in UTC", text))
                    .orElseGet(() -> duration(text));
        }
    }

    /** A period that begins now. */
    public record Future(Environment environment) implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return startOfDay(text)
                    // The period starts a moment later, and must still end on that day.
                    .map(start -> start.plus(Duration.ofDays(1).minusMinutes(1)))
                    .map(end -> between(environment.now(), end, "today or a later day, in UTC", text))
                    .orElseGet(() -> duration(text));
        }
    }
}
