package holdfast.audit.result;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SeriesTest {
    @ParameterizedTest
    @CsvSource({
        "/fleet.yml -l pve1 -t sshd, /fleet.yml, -l pve1 -t sshd",
        "/fleet.yml --checks time.skew, /fleet.yml, --checks time.skew",
        "/fleet.yml -l pve1 --framework cis -t pam, /fleet.yml --framework cis, -l pve1 -t pam",
        "/fleet.yml --framework cis, /fleet.yml --framework cis, ''",
        "/my fleet.yml /b.yml -l a b, /my fleet.yml /b.yml, -l a b"
    })
    void completeSeriesKeepsOnlyTheFleetAndTheFrameworks(String text, String complete, String selection) {
        Series series = Series.parse(text);

        assertThat(series.complete()).isEqualTo(Series.parse(complete));
        assertThat(series.selection()).isEqualTo(selection);
        assertThat(series.isComplete()).isEqualTo(selection.isEmpty());
    }

    @Test
    void everyStoredTextIsWrittenBackUnchanged() {
        List<String> parts =
                List.of("", "prod", " ", "\n", " -l ", " --framework ", " -t ", " --checks ", " --skip-tags ");
        for (String first : parts) {
            for (String second : parts) {
                for (String third : parts) {
                    String text = first + "a" + second + third + "b" + first;
                    assertThat(Series.parse(text).text()).isEqualTo(text);
                }
            }
        }
        assertThat(Series.parse("")).isEqualTo(Series.NONE);
    }
}
