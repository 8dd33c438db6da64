package holdfast.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class PackedOutputsTest {

    private final Random random = new Random(20);

    private String text(int most) {
        byte[] bytes = new byte[random.nextInt(most)];
        random.nextBytes(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private Map<String, Reading<Output>> outputs(int count, int most) {
        Map<String, Reading<Output>> outputs = new HashMap<>();
        for (int i = 0; i < count; i++) {
            outputs.put(
                    "p" + i,
                    random.nextInt(4) == 0
                            ? new Reading.Unknown<>(text(most))
                            : Reading.known(
                                    new Output(random.nextInt(256), text(most), text(most), random.nextBoolean())));
        }
        return outputs;
    }

    @Test
    void anyOutputsRoundTrip() {
        for (int i = 0; i < 300; i++) {
            Map<String, Reading<Output>> outputs = outputs(i % 7, 1 + i * i / 10);
            assertThat(PackedOutputs.unpack(PackedOutputs.pack(outputs))).isEqualTo(outputs);
        }
    }

    @Test
    void corruptDataNeverYieldsDifferentOutputs() {
        Map<String, Reading<Output>> outputs = outputs(4, 100);
        byte[] packed = PackedOutputs.pack(outputs);
        for (int at = 0; at < packed.length; at++) {
            assertThat(PackedOutputs.unpack(Arrays.copyOf(packed, at)))
                    .as("cut at %d", at)
                    .isEmpty();
            byte[] flipped = packed.clone();
            flipped[at] ^= 1;
            assertThat(PackedOutputs.unpack(flipped)).as("flipped at %d", at).isIn(Map.of(), outputs);
        }
    }
}
