package holdfast.output.report.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.io.StringWriter;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Stored histories are chained by digests of this output, so it must match Jackson's mapper, which wrote it before,
 * byte for byte.
 */
final class JsonContainerTest {

    private static final String[] TEXTS = {
        "", "plain", "\"\\/\b\f\n\r\t", "\u0000\u001f\u007f\u0085\u2028", "ä€😀", "\ud800 alone", "<script>"
    };

    @Test
    void outputMatchesJacksonMapper() {
        Property.tries(200).forAll(Gen.longs(), seed -> {
            ObjectNode tree = JsonMapper.shared().createObjectNode();
            fill(tree, new Random(seed), 0);
            assertThat(JsonContainer.text(json -> fill(json, new Random(seed), 0)))
                    .isEqualTo(JsonMapper.shared().writeValueAsString(tree));
            StringWriter broken = new StringWriter();
            JsonContainer.write(broken, true, json -> fill(json, new Random(seed), 0));
            assertThat(broken)
                    .hasToString(
                            JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(tree));
        });
    }

    private static void fill(ObjectNode json, Random random, int depth) {
        for (int i = random.nextInt(6); i > 0; i--) {
            String name = i + TEXTS[random.nextInt(TEXTS.length - 2)];
            switch (random.nextInt(depth > 3 ? 6 : 8)) {
                case 0 -> json.put(name, TEXTS[random.nextInt(5)]);
                case 1 -> json.put(name, random.nextLong());
                case 2 -> json.put(name, (Integer) random.nextInt());
                case 3 -> json.put(name, (Boolean) random.nextBoolean());
                case 4 -> json.putNull(name);
                case 5 -> json.put(name, (String) null);
                case 6 -> fill(json.putObject(name), random, depth + 1);
                default -> {
                    ArrayNode array = json.putArray(name);
                    for (int n = random.nextInt(4); n > 0; n--) {
                        if (random.nextBoolean()) {
                            array.add(TEXTS[random.nextInt(5)]);
                        } else {
                            fill(array.addObject(), random, depth + 1);
                        }
                    }
                }
            }
        }
    }

    private static void fill(JsonObject json, Random random, int depth) {
        for (int i = random.nextInt(6); i > 0; i--) {
            String name = i + TEXTS[random.nextInt(TEXTS.length - 2)];
            switch (random.nextInt(depth > 3 ? 6 : 8)) {
                case 0 -> json.put(name, TEXTS[random.nextInt(5)]);
                case 1 -> json.put(name, random.nextLong());
                case 2 -> json.put(name, (Integer) random.nextInt());
                case 3 -> json.put(name, (Boolean) random.nextBoolean());
                case 4 -> json.putNull(name);
                case 5 -> json.put(name, (String) null);
                case 6 -> fill(json.putObject(name), random, depth + 1);
                default -> {
                    JsonArray array = json.putArray(name);
                    for (int n = random.nextInt(4); n > 0; n--) {
                        if (random.nextBoolean()) {
                            array.add(TEXTS[random.nextInt(5)]);
                        } else {
                            fill(array.addObject(), random, depth + 1);
                        }
                    }
                }
            }
        }
    }

    @Test
    void writingToClosedContainerFails() {
        assertThatThrownBy(() -> JsonContainer.text(json -> {
                    JsonObject first = json.putObject("first");
                    json.putNull("second");
                    first.putNull("late");
                }))
                .isInstanceOf(IllegalStateException.class);
    }
}
