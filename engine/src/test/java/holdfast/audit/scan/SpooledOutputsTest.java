package holdfast.audit.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Readings;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SpooledOutputsTest {

    @Test
    void everyNodeGetsExactlyItsOwnOutputs() {
        List<Map<String, Reading<Output>>> nodes = List.of(
                Map.of("a", output(0, "same"), "b", output(0, "first")),
                Map.of("a", output(0, "same"), "b", output(0, "second"), "c", new Reading.Unknown<>("timed out")),
                Map.of("a", output(1, "same"), "c", output(0, "")),
                Map.of("b", output(0, "first")),
                Map.of());
        Interner interner = new Interner();
        try (Spool spool = new Spool()) {
            List<SpooledOutputs> spooled = nodes.stream()
                    .map(outputs -> new SpooledOutputs(data(outputs), spool, interner))
                    .toList();
            assertThat(spooled)
                    .map(one -> one.readings().then(readings -> Reading.known(readings.outputs())))
                    .isEqualTo(nodes.stream().map(Reading::known).toList());
        }
    }

    private static Reading<Output> output(int exit, String text) {
        return Reading.known(new Output(exit, text, ""));
    }

    private static NodeData data(Map<String, Reading<Output>> outputs) {
        Readings readings =
                new Readings(outputs, new Reading.Unknown<>("no clock"), Instant.EPOCH, new LoginUsed("root", true));
        return new NodeData(readings, "local", Optional.empty(), Map.of(), Map.of());
    }
}
