package holdfast.session;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.probe.Output;
import holdfast.probe.Reading;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class PackedAnswersTest {

    private final Random random = new Random(20);

    private String text(int most) {
        byte[] bytes = new byte[random.nextInt(most)];
        random.nextBytes(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private Map<String, Reading<Output>> answers(int count, int most) {
        Map<String, Reading<Output>> answers = new HashMap<>();
        for (int i = 0; i < count; i++) {
            answers.put(
                    "p" + i,
                    random.nextInt(4) == 0
                            ? new Reading.Unknown<>(text(most))
                            : Reading.known(
                                    new Output(random.nextInt(256), text(most), text(most), random.nextBoolean())));
        }
        return answers;
    }

    @Test
    void anyOutputsRoundTrip() {
        for (int i = 0; i < 300; i++) {
            Map<String, Reading<Output>> answers = answers(i % 7, 1 + i * i / 10);
            assertThat(PackedAnswers.unpack(PackedAnswers.pack(answers))).isEqualTo(answers);
        }
    }

    @Test
    void corruptDataNeverYieldsDifferentOutputs() {
        Map<String, Reading<Output>> answers = answers(4, 100);
        byte[] whole = PackedAnswers.pack(answers);
        for (int at = 0; at < whole.length; at++) {
            assertThat(PackedAnswers.unpack(Arrays.copyOf(whole, at)))
                    .as("cut at %d", at)
                    .isEmpty();
            byte[] flipped = whole.clone();
            flipped[at] ^= 1;
            assertThat(PackedAnswers.unpack(flipped)).as("flipped at %d", at).isIn(Map.of(), answers);
        }
    }
}
