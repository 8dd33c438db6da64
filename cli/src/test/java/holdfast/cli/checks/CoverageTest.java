package holdfast.cli.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.JsonSchemas;
import holdfast.output.report.CoverageReport;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class CoverageTest {

    @Test
    void jsonHasEveryControlAndMatchesItsSchema() {
        Invocation run = Invocation.of("checks", "--framework", "cis-debian13", "--format", "json");
        assertThat(JsonSchemas.errors(CoverageReport.SCHEMA_RESOURCE, run.out()))
                .isEmpty();
        JsonNode framework = run.json().at("/frameworks/0");
        assertThat(framework.get("controls")).hasSize(262);
        assertThat(framework
                        .get("totals")
                        .valueStream()
                        .mapToInt(JsonNode::asInt)
                        .sum())
                .isEqualTo(262);
        assertThat(framework.get("percent").asInt()).isBetween(90, 100);
    }

    @Test
    void consoleShowsControlsTotalsAndNotice() {
        assertThat(Invocation.of("checks", "--framework", "hse-pve9").out())
                .containsPattern("1\\.1\\.8 +covered .*\n +checks: hse\\.microcode")
                .containsPattern("hse-pve9: \\d+ of \\d+ automatable controls \\(\\d+%\\)")
                .contains("reason: ", "CC BY");
    }

    @Test
    void jsonNeedsFramework() {
        Invocation run = Invocation.of("checks", "--format", "json");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("--framework");
    }
}
