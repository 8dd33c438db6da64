package holdfast.model.fact;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ValueTypeTest {

    @ParameterizedTest
    @CsvSource({
        "9, 10",
        "007, 8",
        "-1, 0",
        "1, 1.5",
        "999999999999999999, 9999999999999999999",
        "18446744073709551615, unlimited"
    })
    void numbersAreOrderedByValue(String smaller, String larger) {
        assertThat(ValueType.NUMBER.atMost(smaller, larger)).contains(true);
        assertThat(ValueType.NUMBER.atMost(larger, smaller)).contains(false);
    }

    @ParameterizedTest
    @CsvSource({"''", "1x", "1e3"})
    void otherTextCannotBeOrdered(String text) {
        assertThat(ValueType.NUMBER.atMost(text, "1")).isEmpty();
    }

    @Test
    void wordsAreSeparatedByCommasAndWhitespace() {
        assertThat(ValueType.words(" a,b\tc,, d\r\n")).containsExactly("a", "b", "c", "d");
        assertThat(ValueType.words("")).isEmpty();
    }
}
