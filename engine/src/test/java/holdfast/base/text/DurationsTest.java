package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DurationsTest {

    @ParameterizedTest
    @CsvSource({"0, PT0S", "90, PT90S", "90s, PT90S", "30m, PT30M", "30min, PT30M", "2h, PT2H", "7d, P7D"})
    void everyUnitIsParsed(String text, Duration expected) {
        assertThat(Durations.parse(text, ChronoUnit.SECONDS)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "d", "-1s", "1.5h", "1 h", "1w", "9999999999999d"})
    void otherTextIsRefused(String text) {
        assertThat(Durations.parse(text, ChronoUnit.SECONDS)).isEmpty();
    }

    @Test
    void daysHaveNoOtherUnitAndALimit() {
        assertThat(Durations.parseDays("90", 90)).contains(Duration.ofDays(90));
        assertThat(Durations.parseDays("90d", 90)).contains(Duration.ofDays(90));
        assertThat(Durations.parseDays("91d", 90)).isEmpty();
        assertThat(Durations.parseDays("0d", 90)).isEmpty();
        assertThat(Durations.parseDays("6m", 90)).isEmpty();
    }
}
