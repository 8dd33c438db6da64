package holdfast.cli.maintain;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MaintainCommandTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --check                            | there is nothing to do
            --check --reboot never             | there is nothing to do
            --check --reboot sometimes         | never, if-needed or always
            --check --upgrade --wait 0s        | must be greater than zero
            --check --run=                     | --run requires a command
            --upgrade                          | cannot prompt for confirmation
            --resume a --abort a               | cannot be combined
            --resume 20260101T000000Z-abcdef   | not found
            --abort last                       | no maintenance is recorded
            --resume a -l pve1                 | --limit cannot be changed
            """)
    void usageErrorsAreReportedBeforeAnyNodeIsContacted(String arguments, String message) {
        Invocation run = Invocation.of(("maintain -i node.invalid, " + arguments).split(" "));
        assertThat(run.err()).contains(message);
        assertThat(run.code()).isEqualTo(2);
    }
}
