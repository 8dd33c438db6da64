package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TimerStateTest {

    @ParameterizedTest
    @CsvSource({"success, 0, passed", "success, 10, completed", "success, 1, completed", "exit-code, 1, failed"})
    void scanHasFailedOnlyIfItsUnitHas(String result, String code, String start) {
        assertThat(TimerState.meaning(result, code)).startsWith(start);
    }
}
