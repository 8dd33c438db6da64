package holdfast.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.node.NodeException;
import holdfast.node.Phase;
import holdfast.probe.LoginUsed;
import holdfast.probe.Output;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.probe.Recall;
import holdfast.session.Readings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class DeferredProbesTest {

    private static final ProbeCommand PLAIN = new ProbeCommand("plain", "uptime", Duration.ofSeconds(5));
    private static final ProbeCommand DEAR = new ProbeCommand("dear", "list", Duration.ofSeconds(5), Recall.DAILY, "");
    private static final Reading<Output> LATER = Reading.known(new Output(Recall.Daily.DEFERRED, "", ""));
    private static final Reading<Output> DONE = Reading.known(new Output(0, "done", ""));

    private final DeferredProbes probes = new DeferredProbes();

    private static Readings answers(Reading<Output> plain, Reading<Output> dear) {
        return new Readings(
                Map.of("plain", plain, "dear", dear),
                Reading.unknown("not read"),
                Instant.EPOCH,
                new LoginUsed("root", true));
    }

    @Test
    void onlyExpensiveProbesAreRetriedAfterDeferral() throws NodeException {
        List<List<ProbeCommand>> asked = new ArrayList<>();
        probes.collect(
                commands -> {
                    asked.add(commands);
                    return answers(LATER, LATER);
                },
                List.of(PLAIN, DEAR));
        assertThat(asked).containsExactly(List.of(PLAIN, DEAR.given("5")), List.of(DEAR));
    }

    @Test
    void lostConnectionKeepsOtherResultsAndBlocksNoOtherNode() throws NodeException {
        for (int member = 0; member <= ClusterLimit.FEW; member++) {
            Readings readings = probes.collect(
                    commands -> {
                        if (commands.contains(PLAIN)) {
                            return answers(DONE, LATER);
                        }
                        throw new NodeException(Phase.PROBE, "the connection was lost");
                    },
                    List.of(PLAIN, DEAR));
            assertThat(readings.output(PLAIN)).isEqualTo(DONE);
            assertThat(readings.output(DEAR)).isEqualTo(Reading.unknown("dear: the connection was lost"));
        }
    }
}
