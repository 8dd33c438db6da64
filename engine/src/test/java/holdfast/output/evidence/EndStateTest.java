package holdfast.output.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.framework.Control;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EndStateTest {

    @ParameterizedTest
    @CsvSource({
        "COVERED, PASSED, OPEN, open",
        "COVERED, WAIVED, UNKNOWN, unknown",
        "COVERED, PASSED, FIXED, fixed",
        "COVERED, PASSED, UNCHECKED, partly checked",
        "COVERED, PASSED, INAPPLICABLE, passed",
        "COVERED, INAPPLICABLE, INAPPLICABLE, not applicable",
        "PARTLY_COVERED, PASSED, PASSED, partly checked",
        "DEVIATION, PASSED, PASSED, deviation"
    })
    void controlIsNoBetterThanItsChecksAndCoverage(
            Control.Coverage coverage, EndState.Kind one, EndState.Kind other, String expected) {
        Control control = new Control("1", "Topic", coverage, "", List.of("a", "b"));

        assertThat(EndState.of(control, /* hasScore= */ true, List.of(one.state(), other.state()))
                        .label())
                .isEqualTo(expected);
    }
}
