package holdfast.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.cli.console.Environment;
import holdfast.cli.console.InvalidOptionValueException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DateOrDurationTest {

    private static final Environment MORNING = at("2027-01-09T06:00:00Z");

    private static Environment at(String time) {
        Environment real = Environment.ofProcess();
        return new Environment(
                real.terminal(),
                real.connector(),
                Clock.fixed(Instant.parse(time), ZoneOffset.UTC),
                real.stateDirectory(),
                real.limits(),
                real.builtInChecks(),
                real.labels(),
                real.loginPrompts());
    }

    @Test
    void periodIncludesTheGivenDay() {
        assertThat(new DateOrDuration.Past(MORNING).convert("2027-01-08")).isEqualTo(Duration.ofHours(30));
        assertThat(new DateOrDuration.Future(MORNING).convert("2027-01-09"))
                .isEqualTo(Duration.ofHours(18).minusMinutes(1));
        assertThat(new DateOrDuration.Past(MORNING).convert("2h")).isEqualTo(Duration.ofHours(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2027-01-10", "2027-02-30", "yesterday", "-999999-01-01", ""})
    void pastRefuses(String text) {
        assertThatThrownBy(() -> new DateOrDuration.Past(MORNING).convert(text))
                .isInstanceOf(InvalidOptionValueException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2027-01-08", "+999999999-12-31"})
    void futureRefuses(String text) {
        assertThatThrownBy(() -> new DateOrDuration.Future(MORNING).convert(text))
                .isInstanceOf(InvalidOptionValueException.class);
    }
}
