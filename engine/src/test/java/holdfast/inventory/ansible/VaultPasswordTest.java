package holdfast.inventory.ansible;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A vault password comes from a file or a script, and a script that returns none does not block the run. */
final class VaultPasswordTest {

    @TempDir
    private Path directory;

    @Test
    void passwordIsFileContentOrScriptOutput() throws IOException, UnreadableValueException {
        Path file = Files.writeString(directory.resolve("password"), "correct horse\n");

        assertThat(VaultPassword.read(file, "default").reveal()).isEqualTo("correct horse");
        assertThat(VaultPassword.read(program("echo 'battery staple'"), "default")
                        .reveal())
                .isEqualTo("battery staple");
    }

    @ParameterizedTest
    @CsvSource({
        "echo secret; exit 3, failed with exit status 3",
        "exit 0, provided an empty password",
        "exec sleep 60, did not return a password within 1 s",
        "exec yes, 'printed more than 65536 bytes, which is too long for a password'"
    })
    void scriptWithoutPasswordIsReportedWithReason(String script, String why) throws IOException {
        Path program = program(script);
        Duration limit = Duration.ofSeconds(script.contains("sleep") ? 1 : 60);

        assertThatThrownBy(() -> VaultPassword.read(program, "default", limit))
                .isInstanceOf(UnreadableValueException.class)
                .hasMessage(why);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "#!\n", "\uFEFF#!/bin/sh\n"})
    void executableFileThatIsNoProgramIsNeverRun(String start) throws IOException {
        Path trace = directory.resolve("trace");
        Path file = Files.writeString(program(""), start + "s3cret>" + trace + "\n");

        assertThatThrownBy(() -> VaultPassword.read(file, "default"))
                .hasMessageEndingWith("chmod a-x " + file)
                .hasMessageNotContaining("s3cret");
        assertThat(trace).doesNotExist();
    }

    /** For example, an agent that the script started. It exits when the test directory is deleted. */
    @Test
    void backgroundProcessOfScriptDoesNotBlock() throws IOException, UnreadableValueException {
        Path program = program("echo secret\nwhile [ -e \"$0\" ]; do sleep 0.2; done &\nsleep 0.5");

        assertThat(VaultPassword.read(program, "default", Duration.ofSeconds(20))
                        .reveal())
                .isEqualTo("secret");
    }

    private Path program(String script) throws IOException {
        Path program = Files.writeString(directory.resolve("program"), "#!/bin/sh\n" + script + "\n");
        return Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }
}
