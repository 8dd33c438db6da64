package holdfast.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code ./verify --part} divides the test classes. */
final class TestPartsTest {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private List<String> part(String part, int status) throws IOException, InterruptedException {
        Path tests = Files.createDirectories(directory.resolve("module/src/test/java/p"));
        for (String name : List.of("A", "B", "Slow", "New")) {
            Files.writeString(tests.resolve(name + "Test.java"), "");
        }
        Files.writeString(directory.resolve("times"), """
                   100.0 s  p.SlowTest
                    90.0 s  p.DeletedTest
                    40.0 s  p.ATest
                     9.0 s  p.BTest
                """);
        Process process = new ProcessBuilder(
                        Path.of("../.ci/part").toAbsolutePath().toString(), part, "times")
                .directory(directory.toFile())
                .start();
        String out = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).isEqualTo(status);
        return out.lines().toList();
    }

    @Test
    void everyClassIsInOnePartByItsTime() throws IOException, InterruptedException {
        assertThat(part("1/2", 0)).containsExactly("p/SlowTest.java");
        assertThat(part("2/2", 0)).containsExactly("p/ATest.java", "p/BTest.java", "p/NewTest.java");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0/2", "3/2", "2", "5/5"})
    void invalidOrEmptyPartIsAnError(String part) throws IOException, InterruptedException {
        assertThat(part(part, 2)).isEmpty();
    }
}
