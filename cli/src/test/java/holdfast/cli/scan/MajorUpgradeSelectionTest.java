package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.checks.Catalogue;
import holdfast.cli.options.CheckSelection;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MajorUpgradeSelectionTest {

    @ParameterizedTest
    @CsvSource({"updates.major-upgrade, true", "updates.*, false", "!sshd.*, false"})
    void checkRunsOnlyWithItsExactId(String checks, boolean runs) {
        CheckSelection selection = new CheckSelection();
        selection.unlessGiven(List.of(checks));

        assertThat(selection.checks(Catalogue.registry()).stream()
                        .map(Check::id)
                        .anyMatch("updates.major-upgrade"::equals))
                .isEqualTo(runs);
    }
}
