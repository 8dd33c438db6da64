package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ManualPlaceTest {

    @ParameterizedTest
    @CsvSource({"usr/lib/holdfast, usr/share/doc/holdfast/docs", "clone/cli/target, clone/docs"})
    void manualIsFoundFromTheJar(String jarDirectory, String manual, @TempDir Path root) throws IOException {
        Path jar = root.resolve(jarDirectory).resolve("holdfast.jar");
        assertThat(Manual.beside(jar)).isEqualTo("docs");

        Files.createDirectories(root.resolve(manual).resolve("guides"));

        assertThat(Manual.beside(jar)).isEqualTo(root.resolve(manual).toString());
    }

    @Test
    void onlyRelativeLinksGetAPath() {
        String page = "[a](../../guides/a.md#part), [b](time.skew.md), [c](https://example.com/c.md), [d](#part)";

        assertThat(Manual.withLinksFrom("reference/checks", page))
                .isEqualTo(
                        "[a](docs/guides/a.md#part), [b](docs/reference/checks/time.skew.md), [c](https://example.com/c.md), [d](#part)");
    }
}
