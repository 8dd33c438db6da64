package holdfast.audit.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Readings;
import holdfast.remote.session.TimeFactor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LocalCommandsTest {

    @Test
    void timeFactorExtendsTheLimit() {
        Probe.Local<Instant> slow = new Probe.Local<>(
                new ProbeCommand("slow", "exec sleep 2", Duration.ofSeconds(1)),
                new Probe.Now(),
                now -> Optional.of(Map.of()));
        Readings node =
                new Readings(Map.of(), Reading.unknown("not measured"), Instant.EPOCH, new LoginUsed("root", true));

        assertThat(LocalCommands.run(List.of(slow), node, "pve1", TimeFactor.NONE)
                        .timedOut())
                .containsExactly("slow");
        assertThat(slow.read(LocalCommands.run(List.of(slow), node, "pve1", new TimeFactor(10))))
                .isEqualTo(Reading.known(Reading.known(0)));
    }
}
