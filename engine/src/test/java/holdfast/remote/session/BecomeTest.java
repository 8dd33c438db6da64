package holdfast.remote.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BecomeTest {

    @TempDir
    Path dir;

    @Test
    void sudoGetsNoInputWithoutPrompt() throws IOException {
        assertThat(outputWithSudo("timeout 0.5 cat; exit 0")).isEqualTo("exit 0\n");
    }

    @Test
    void sudoGetsPasswordOnlyAtFirstPrompt() throws IOException {
        assertThat(outputWithSudo("for try in 1 2; do printf %s \"$4\" >&2; timeout 20 head -n 1; done; exit 1"))
                .isEqualTo(Become.PROMPT + "s3cret\n" + Become.PROMPT + "exit 1\n");
    }

    private String outputWithSudo(String script) throws IOException {
        Path sudo = Files.writeString(dir.resolve("sudo"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(sudo, PosixFilePermissions.fromString("rwx------"));
        ProcessBuilder shell =
                new ProcessBuilder("/bin/sh", "-c", "echo s3cret | " + Become.PASSWORD_TEST + "; echo exit $?");
        shell.environment().put("PATH", dir + ":/usr/bin:/bin");
        return new String(
                shell.redirectErrorStream(true).start().getInputStream().readAllBytes(), UTF_8);
    }
}
