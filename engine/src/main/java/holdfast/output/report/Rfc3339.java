package holdfast.output.report;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Formats report timestamps: RFC 3339, UTC, millisecond precision. */
final class Rfc3339 {

    private Rfc3339() {}

    static String of(Instant instant) {
        return instant.truncatedTo(ChronoUnit.MILLIS).toString();
    }
}
