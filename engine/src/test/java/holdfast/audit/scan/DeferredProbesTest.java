package holdfast.audit.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Readings;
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
    private static final ProbeCommand EXPENSIVE =
            new ProbeCommand("dear", "list", Duration.ofSeconds(5), CacheMode.DAILY, "");
    private static final Reading<Output> LATER = Reading.known(new Output(CacheMode.Daily.DEFERRED, "", ""));
    private static final Reading<Output> DONE = Reading.known(new Output(0, "done", ""));

    private final DeferredProbes probes = new DeferredProbes();

    private static Readings readings(Reading<Output> plain, Reading<Output> expensive) {
        return new Readings(
                Map.of("plain", plain, "dear", expensive),
                Reading.unknown("not read"),
                Instant.EPOCH,
                new LoginUsed("root", true));
    }

    @Test
    void onlyExpensiveProbesAreRetriedAfterDeferral() throws NodeException {
        List<List<ProbeCommand>> requests = new ArrayList<>();
        probes.collect(
                commands -> {
                    requests.add(commands);
                    return readings(LATER, LATER);
                },
                List.of(PLAIN, EXPENSIVE));
        assertThat(requests).containsExactly(List.of(PLAIN, EXPENSIVE.given("5")), List.of(EXPENSIVE));
    }

    @Test
    void lostConnectionKeepsOtherResultsAndBlocksNoOtherNode() throws NodeException {
        for (int member = 0; member <= ClusterLimit.MIN_LIMIT; member++) {
            Readings readings = probes.collect(
                    commands -> {
                        if (commands.contains(PLAIN)) {
                            return readings(DONE, LATER);
                        }
                        throw new NodeException(Phase.PROBE, "the connection was lost");
                    },
                    List.of(PLAIN, EXPENSIVE));
            assertThat(readings.output(PLAIN)).isEqualTo(DONE);
            assertThat(readings.output(EXPENSIVE)).isEqualTo(Reading.unknown("dear: the connection was lost"));
        }
    }
}
