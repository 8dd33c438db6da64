package holdfast.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TextTest {

    @Test
    void tableContinuesOnNextLineInsteadOfOverflowing() {
        List<List<String>> rows = List.of(List.of("n", "source", "seen"), List.of("12", "::1", "today"));
        assertThat(Text.table(rows, 17)).containsExactly("n   source  seen", "12  ::1     today");
        assertThat(Text.table(rows, 16)).containsExactly("n   source", "    seen", "12  ::1", "    today");
    }
}
