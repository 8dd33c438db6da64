package holdfast.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PipelineJobTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            approve last --why 'reviewed'           | commit this job's proposed-baseline.yml as the baseline file
            fix --reconcile                         | start a new pipeline, and apply its plan
            fix --resume RUN                        | start a new pipeline, and apply its plan
            fix --reconcile --overwrite='/etc/a'    | start a new pipeline with FIX_OPTIONS set to --overwrite=/etc/a
            undo 20270109T101500Z-a1b2c3 --check    | start a new pipeline with UNDO_RUN set to 20270109T101500Z-a1b2c3
            access offboard ben@pam --reviewed      | start a new pipeline with OFFBOARD set to ben@pam --reviewed
            history RUN                             | holdfast history RUN --from-nodes    # in your clone
            policy set access.unused_days 0         | holdfast policy set access.unused_days 0    # in your clone
            """)
    void commandIsReplacedByWhatWorksAfterTheJob(String arguments, String replacement) {
        assertThat(PipelineJob.inPlaceOf(arguments)).isEqualTo(replacement);
    }
}
