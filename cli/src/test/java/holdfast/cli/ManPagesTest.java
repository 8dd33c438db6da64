package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renders the manual pages with groff. */
@Tag("lintian")
final class ManPagesTest {

    @TempDir
    private Path directory;

    private String groff(String... more) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(more).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }

    @Test
    void pagesRenderWithoutWarnings() throws IOException, InterruptedException {
        Map<String, String> pages = ManPages.pages();
        assertThat(pages).containsKeys("holdfast", "holdfast-scan", "holdfast-token-rotate");
        for (Map.Entry<String, String> page : pages.entrySet()) {
            Path file = Files.writeString(directory.resolve(page.getKey() + ".1"), page.getValue());
            assertThat(groff("groff", "-man", "-ww", "-z", "-K", "utf8", "-T", "utf8", file.toString()))
                    .as(page.getKey())
                    .isEmpty();
        }
        assertThat(groff(
                        "groff",
                        "-man",
                        "-T",
                        "ascii",
                        "-P",
                        "-c",
                        directory.resolve("holdfast-scan.1").toString()))
                .contains("--fail-on", "holdfast scan");
    }

    @Test
    void groffControlCharactersAreEscaped() {
        assertThat(ManPages.text(".so /etc/passwd")).isEqualTo("\\&.so /etc/passwd");
        assertThat(ManPages.text("a\\nb 'c' ~ ^ \"")).isEqualTo("a\\enb \\(aqc\\(aq \\(ti \\(ha \\(dq");
    }
}
