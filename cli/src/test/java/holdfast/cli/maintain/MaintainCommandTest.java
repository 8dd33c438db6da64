package holdfast.cli.maintain;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import java.time.Instant;
import java.time.ZonedDateTime;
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
            --check --pause done               | there is nothing to do
            --check --upgrade --pause later    | never, drained or done
            --check --upgrade --deadline 24:00 | a time such as 05:30
            --check --upgrade --deadline 0530  | a time such as 05:30
            --check --upgrade --accept-changes | use it with --resume or --abort
            --check --upgrade --assume-starts web   | the ID of a guest
            --check --upgrade --assume-mounted data | the absolute path
            --check --in-place                 | add --upgrade
            --check --upgrade --in-place --reboot if-needed | --in-place cannot be combined
            --check --upgrade --in-place --run true         | --in-place cannot be combined
            --check --upgrade --in-place --pause drained    | --in-place cannot be combined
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

    /** The clocks in Berlin go forward in the night of 29 March 2026. */
    @ParameterizedTest
    @CsvSource({
        "23:30, 2026-03-28T22:30:00Z",
        "22:00, 2026-03-29T20:00:00Z",
        "5:00, 2026-03-29T03:00:00Z",
        "90m, 2026-03-28T22:30:00Z"
    })
    void deadlineIsNextTimeOfDayOrDuration(String text, Instant expected) {
        assertThat(MaintainOptions.deadline(text, ZonedDateTime.parse("2026-03-28T22:00+01:00[Europe/Berlin]")))
                .isEqualTo(expected);
    }
}
