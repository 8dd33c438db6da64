package holdfast.cli.grant;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.console.Terminal;
import holdfast.operation.grant.GrantVerification.Result;
import holdfast.remote.probe.Reading;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AccessChangeViewTest {

    @Test
    void sameFailedOrUnknownResultIsPrintedOnceWithItsNodes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(bytes, true, UTF_8);
        Terminal terminal = new Terminal(stream, stream, false, false, false, true, 100);
        Reading<Optional<String>> failed = Reading.known(Optional.of("still enabled"));
        Reading<Optional<String>> unknown = Reading.unknown("timed out");

        new AccessChangeView(terminal)
                .verifications(List.of(
                        new Result("pve1", "alice is disabled", failed),
                        new Result("pve2", "alice is disabled", failed),
                        new Result("pve3", "alice is disabled", unknown),
                        new Result("pve4", "alice is disabled", unknown)));

        assertThat(bytes.toString(UTF_8).lines())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("FAILED:").contains("pve1", "pve2"),
                        line -> assertThat(line).startsWith("UNKNOWN:").contains("pve3", "pve4"));
    }
}
