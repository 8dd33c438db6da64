package holdfast.session;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.probe.LoginUsed;
import holdfast.probe.Output;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.text.Digests;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EarlierAnswersTest {

    private static final Instant FIRST = Instant.parse("2026-12-01T06:00:00Z");
    private static final String TEXT = "line\n".repeat(50);
    private static final List<ProbeCommand> ASKED = Stream.of("a", "b")
            .map(name -> new ProbeCommand(name, ":", Duration.ofSeconds(1)))
            .toList();

    private static byte[] after(byte[] before, int day, String name, String text) {
        return new EarlierAnswers(before)
                .updatedBy(new Readings(
                        Map.of(name, Reading.known(new Output(0, text, ""))),
                        Reading.unknown("no clock"),
                        FIRST.plus(Duration.ofDays(day)),
                        new LoginUsed("root", /* byKey= */ true)));
    }

    private static Map<String, String> digests(byte[] packed) {
        return new EarlierAnswers(packed).digests(ASKED);
    }

    @Test
    void whatNobodyAsksForAnyMoreIsKeptForThirtyDays() {
        byte[] kept = after(new byte[0], 0, "a", TEXT);
        for (int day = 1; day < 30; day++) {
            kept = after(kept, day, "b", TEXT + day);
        }
        assertThat(digests(kept)).isEqualTo(Map.of("a", Digests.sha256(TEXT), "b", Digests.sha256(TEXT + 29)));
        assertThat(digests(after(kept, 30, "b", TEXT))).containsOnlyKeys("b");
    }

    @Test
    void whatWouldFillTheMemoryIsLeftOutAlone() {
        byte[] large = after(after(new byte[0], 0, "a", TEXT), 0, "b", "x".repeat(5_000_000));
        assertThat(digests(large)).as("found so in the history").isEmpty();
        assertThat(digests(EarlierAnswers.fitting(large))).containsOnlyKeys("a");
    }
}
