package holdfast.output.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ReportFormatTest {

    @Test
    void onlyTheFormatForExcelHasAByteOrderMark() {
        String plain = ReportFormat.CSV.render(ReportSamples.reported());

        assertThat(plain).startsWith("\"run\",");
        assertThat(ReportFormat.of("csv-bom").orElseThrow().render(ReportSamples.reported()))
                .isEqualTo("\uFEFF" + plain);
    }
}
