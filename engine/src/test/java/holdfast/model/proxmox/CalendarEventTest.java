package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CalendarEventTest {

    /** A Friday. */
    private static final Instant START = Instant.parse("2026-11-20T17:05:00Z");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            */15                     | 2026-11-20T17:15:00Z
            5                        | 2026-11-20T18:05:00Z
            */2:00                   | 2026-11-20T19:00:00Z
            2,22:30                  | 2026-11-20T21:30:00Z
            22:30 UTC                | 2026-11-20T22:30:00Z
            mon..fri 8..17,22:0/15   | 2026-11-20T21:00:00Z
            sat,sun                  | 2026-11-20T23:00:00Z
            sat *-1..7 15:00         | 2026-12-05T14:00:00Z
            2027-01-02 03:04:05      | 2027-01-02T02:04:00Z
            hourly                   | 2026-11-20T18:00:00Z
            monthly                  | 2026-11-30T23:00:00Z
            """)
    void findsTheNextEventInLocalTime(String schedule, Instant next) {
        assertThat(CalendarEvent.parse(schedule).next(START, ZoneOffset.ofHours(1)))
                .contains(next);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "*/0", "25:00", "someday", "1-2-3-4", "mon 1 2"})
    void rejectsWhatItDoesNotRecognize(String schedule) {
        assertThatThrownBy(() -> CalendarEvent.parse(schedule)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aDateInThePastHasNoNextEvent() {
        assertThat(CalendarEvent.parse("2020-01-01").next(START, ZoneOffset.UTC))
                .isEmpty();
    }
}
