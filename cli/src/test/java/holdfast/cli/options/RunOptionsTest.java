package holdfast.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RunOptionsTest {

    @ParameterizedTest
    @CsvSource({
        "/fleet.yml -l pve1 -t sshd, /fleet.yml",
        "/fleet.yml --checks time.skew, /fleet.yml",
        "/fleet.yml -l pve1 --framework cis -t pam, /fleet.yml --framework cis",
        "/fleet.yml --framework cis, /fleet.yml --framework cis"
    })
    void fullSeriesKeepsOnlyInventoryAndFrameworks(String series, String full) {
        assertThat(RunIdentity.fullSeriesOf(series)).isEqualTo(full);
    }
}
