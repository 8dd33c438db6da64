package holdfast.remote.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.testkit.FakeSource;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ProbeTest {

    private static final Probe<Integer> NUMBER = Probe.command(
            "a.number",
            "echo 7",
            Duration.ofSeconds(1),
            output -> Integer.parseInt(output.stdout().strip()));
    private static final Probe<Integer> OTHER = Probe.command(
            "b.number",
            "echo 0",
            Duration.ofSeconds(1),
            output -> Integer.parseInt(output.stdout().strip()));
    private static final Probe<Integer> QUOTIENT = Probe.both(NUMBER, OTHER, (a, b) -> a / b);

    private static FakeSource source(String first, String second) {
        return new FakeSource().outputs("a.number", first).outputs("b.number", second);
    }

    private static String why(Reading<?> reading) {
        return reading instanceof Reading.Unknown<?> unknown
                ? unknown.why()
                : org.assertj.core.api.Assertions.fail("known: " + reading);
    }

    @Test
    void parsedOutputIsKnown() {
        assertThat(QUOTIENT.read(source("6", "2"))).isEqualTo(Reading.known(3));
    }

    @Test
    void parserExceptionIsUnknown() {
        assertThat(why(NUMBER.read(source("seven", "1")))).contains("failed to parse the output of a.number");
    }

    @Test
    void combinerExceptionIsUnknown() {
        assertThat(why(QUOTIENT.read(source("6", "0")))).contains("the collected data is inconsistent");
    }

    @Test
    void originalReasonIsPreserved() {
        assertThat(why(QUOTIENT.read(source("6", "2").unavailable("b.number", "timed out"))))
                .isEqualTo("timed out");
    }

    @Test
    void failedCommandIsUnknownWithItsError() {
        assertThat(why(NUMBER.read(new FakeSource().fails("a.number", 3, "\n  no such thing \nmore"))))
                .isEqualTo("a.number: no such thing");
        assertThat(why(NUMBER.read(new FakeSource().fails("a.number", 3, "")))).isEqualTo("a.number: exit status 3");
    }

    @Test
    void truncatedOutputIsUnknown() {
        assertThat(why(NUMBER.read(new FakeSource().gives("a.number", new Output(0, "6", "", true)))))
                .contains("exceeded the size limit");
    }

    @Test
    void attemptIsAlwaysKnown() {
        assertThat(Probe.attempt(NUMBER).read(source("x", "1"))).isInstanceOf(Reading.Known.class);
    }

    @Test
    void sharedCommandRunsOnce() {
        assertThat(Probe.both(QUOTIENT, NUMBER, Integer::sum).commands().map(ProbeCommand::name))
                .containsExactly("a.number", "b.number");
    }

    @Test
    void fakeSourceFailsOnUnstubbedCommand() {
        assertThatThrownBy(() -> NUMBER.read(new FakeSource()))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("has no output for probe");
    }

    @Test
    void commandNameAndTimeoutAreValidated() {
        assertThatThrownBy(() -> new ProbeCommand("A b", "", Duration.ofSeconds(1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new ProbeCommand("a", "", Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new ProbeCommand("a", "", Duration.ofMinutes(3)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
