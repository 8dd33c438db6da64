package holdfast.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class TerminalTest {

    private static String errorAfterWritingTo(String file) throws IOException {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (PrintStream out = new Terminal.ProcessStream(new FileOutputStream(file))) {
            Terminal terminal = new Terminal(out, new PrintStream(err, true, UTF_8), false, false, false, true, 100);
            out.print("line\n".repeat(300_000));
            assertThat(terminal.checkWriteError()).isTrue();
        }
        return err.toString(UTF_8);
    }

    @Test
    void fullDiskIsReported() throws IOException {
        assertThat(errorAfterWritingTo("/dev/full")).contains("failed to write");
    }

    @Test
    void closedPipeIsNotReported(@TempDir Path directory) throws IOException, InterruptedException {
        String pipe = directory.resolve("pipe").toString();
        assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
        Process head = new ProcessBuilder("head", "-1", pipe).start();
        assertThat(errorAfterWritingTo(pipe)).isEmpty();
        assertThat(head.waitFor()).isZero();
    }
}
