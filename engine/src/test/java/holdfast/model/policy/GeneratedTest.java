package holdfast.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** The committed files match what is generated from the table of keys. {@code -Dgolden.write=true} regenerates them. */
final class GeneratedTest {

    @Test
    void editorSchemaIsUpToDate() throws IOException {
        String schema = schema();
        compare(Path.of("../inventories/schema/policy.schema.json"), schema);
        compare(Path.of("src/main/resources/holdfast/policy/policy.schema.json"), schema);
    }

    @Test
    void referencePageIsUpToDate() throws IOException {
        compare(Path.of("../docs/reference/policy.md"), PolicyPages.markdown());
    }

    private static String schema() {
        return JsonMapper.builder()
                        .enable(SerializationFeature.INDENT_OUTPUT)
                        .build()
                        .writeValueAsString(PolicyPages.jsonSchema())
                + "\n";
    }

    private static void compare(Path file, String expected) throws IOException {
        if (Boolean.getBoolean("golden.write")) {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.writeString(file, expected);
        }
        assertThat(file).exists();
        assertThat(Files.readString(file)).isEqualTo(expected);
    }
}
