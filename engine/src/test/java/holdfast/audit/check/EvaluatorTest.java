package holdfast.audit.check;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.testkit.FakeSource;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EvaluatorTest {

    /** A check whose regex recurses once per character of the node's output. */
    private static final class Deep implements Check.OfNode<String> {
        @Override
        public Probe<String> probe(Policy policy) {
            return Probe.command("deep", "true", Duration.ofSeconds(1), Output::stdout);
        }

        @Override
        public Verdict evaluate(String facts, Policy policy) {
            return facts.matches("(?:a|b)*") ? Verdict.pass("it ends") : Verdict.fail("it does not");
        }
    }

    @Test
    void stackOverflowWhileParsingIsUnknown() {
        Probe<Boolean> probe = Probe.command(
                "deep", "true", Duration.ofSeconds(1), output -> output.stdout().matches("(?:a|b)*"));
        assertThat(probe.read(new FakeSource().outputs("deep", "ab".repeat(1_000_000))))
                .isInstanceOf(Reading.Unknown.class);
    }

    private static Verdict evaluated(String output) {
        return Evaluator.node(
                new Deep(),
                new FakeSource().outputs("deep", output),
                Policies.builtIn().base());
    }

    @Test
    void stackOverflowWhileEvaluatingIsUnknown() {
        assertThat(evaluated("abba")).isEqualTo(Verdict.pass("it ends"));
        assertThat(evaluated("ab".repeat(1_000_000))).isInstanceOf(Verdict.Unknown.class);
    }

    private record Lines(List<String> known, List<String> unrecognized) implements Partial {}

    /** Reads its lines through an attempt and a combination, which must not hide unrecognized input. */
    private static final class Healthy implements Check.OfNode<Reading<Lines>> {
        @Override
        public Probe<Reading<Lines>> probe(Policy policy) {
            Probe<Lines> lines = Probe.command(
                    "lines",
                    "true",
                    Duration.ofSeconds(1),
                    output -> new Lines(
                            output.lines()
                                    .filter(line -> line.matches("up|down"))
                                    .toList(),
                            output.lines()
                                    .filter(line -> !line.matches("up|down"))
                                    .toList()));
            return Probe.both(Probe.attempt(lines), new Probe.Now(), (read, now) -> read);
        }

        @Override
        public Verdict evaluate(Reading<Lines> facts, Policy policy) {
            return facts instanceof Reading.Known<Lines>(var lines)
                            && lines.known().contains("down")
                    ? Verdict.fail("down")
                    : Verdict.pass("up");
        }
    }

    private static Verdict lines(String output) {
        return Evaluator.node(
                new Healthy(),
                new FakeSource().outputs("lines", output),
                Policies.builtIn().base());
    }

    @Test
    void unrecognizedInputTurnsPassIntoUnknownWithEvidence() {
        assertThat(lines("up")).isEqualTo(Verdict.pass("up"));
        assertThat(lines("up\nsideways\nodd"))
                .isEqualTo(
                        new Verdict.Unknown("unrecognized input: sideways (and 1 more)", List.of("sideways", "odd")));
    }

    @Test
    void failureStaysDespiteUnrecognizedInput() {
        assertThat(lines("down\nsideways")).isEqualTo(Verdict.fail("down"));
    }
}
