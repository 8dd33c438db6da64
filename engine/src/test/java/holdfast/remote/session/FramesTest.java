package holdfast.remote.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FramesTest {

    private final CollectScript script =
            CollectScript.of(List.of(new ProbeCommand("one", "ps", Duration.ofSeconds(5))), TimeFactor.NONE);

    /** A process listing shows the script itself, including its nonce. */
    @Test
    void probeOutputCanContainNonce() {
        for (String word : List.of("nowhere", "hello 1", "index\n1 one.o\n", "data\n", "end\n")) {
            String output = "\n%s %s".formatted(script.nonce(), word);
            String printed =
                    "\n%1$s hello 0 1766311200.5\n\n%1$s index\n%2$d one.o\n0 one.e\n2 one.r\n%1$s data\n%3$s0\n\n%1$s end\n"
                            .formatted(script.nonce(), output.length(), output);

            Frames frames = Frames.parse(script, printed.getBytes(ISO_8859_1));

            assertThat(frames.failure()).isNull();
            assertThat(frames.outputs().get("one"))
                    .isEqualTo(Reading.known(Output.of(0, output.getBytes(ISO_8859_1), new byte[0], false)));
        }
    }
}
