package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.log;
import static holdfast.testkit.CheckBench.bench;

import holdfast.testkit.CheckBench;
import holdfast.testkit.LogPathOutput;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DeniedCallsTest {

    /** Each row has the address, the day of November, and the number of denied calls. */
    private static CheckBench after(String... rows) {
        String lines = Stream.of(rows)
                .map(row -> "denied\tcarol@pve\t%s\t2026-11-%s\t%s\n".formatted((Object[]) row.split(" ")))
                .collect(Collectors.joining());
        return with(lines, LogPathOutput.HEALTHY);
    }

    private static CheckBench with(String lines, String path) {
        return bench(
                new DeniedCalls(),
                AccessFixture.compliant()
                        .log(log("carol@pve").replace("end\n", lines + "end\n"))
                        .source()
                        .outputs(LogPathOutput.NAME, path));
    }

    @ParameterizedTest
    @CsvSource({"discarded, is discarded", "unwritable, cannot write"})
    void logWithoutNewLinesIsUnknown(String state, String why) {
        with("", LogPathOutput.HEALTHY.replace("kept", state)).isUnknown(why);
    }

    @Test
    void callsOfOneDayAreAddedOverAddresses() {
        after("203.0.113.1 21 60", "203.0.113.2 21 41")
                .fails("carol@pve")
                .showing("101 denied calls on 2026-11-21, from 203.0.113.1, 203.0.113.2")
                .advising("--by carol@pve")
                .advising("the finding remains");
        after("203.0.113.1 21 60", "203.0.113.1 22 41").passes("more than 100");
        after("203.0.113.1 22 6").under("access: { max_denied_calls: 5 }").fails("more than 5");
    }

    @Test
    void olderDaysDoNotCount() {
        after("203.0.113.1 20 5000").passes();
    }

    @Test
    void forwardedCallsAreNotCountedTwice() {
        after("203.0.113.1 22 60", "127.0.0.1 22 60").passes();
        after("127.0.0.1 22 101").fails("carol@pve");
    }
}
