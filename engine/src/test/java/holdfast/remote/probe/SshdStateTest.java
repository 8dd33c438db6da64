package holdfast.remote.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SshdStateTest {

    private static final Path RECORDING = Path.of("src/test/resources/holdfast/remote/probe/openssh-10.5.txt");

    @TempDir
    private Path root;

    /** Runs Perl code after the reader, with an sshd that prints the recording. */
    private String run(String code) throws IOException, InterruptedException {
        Path sshd = Files.writeString(
                root.resolve("sshd"), "#!/bin/sh\nsed 1d '%s'\n".formatted(RECORDING.toAbsolutePath()));
        Files.setPosixFilePermissions(sshd, PosixFilePermissions.fromString("rwx------"));
        String reader = SourceReader.code(SourceReader.SSHD)
                .replace("/etc/default/", root + "/")
                .replace("/proc/", root + "/");
        ProcessBuilder perl =
                new ProcessBuilder("perl", "-e", ScriptFile.beside(SourceReader.class, "sections.pl") + reader + code);
        perl.environment().put("PATH", root + ":" + System.getenv("PATH"));
        Process process = perl.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    void keywordsOfNewVersionsAreInLowerCase() throws IOException, InterruptedException {
        assertThat(Files.readAllLines(RECORDING)).contains("PermitRootLogin yes");

        assertThat(run("print((sshd_settings())[0])").lines())
                .contains("permitrootlogin yes", "port 22", "loglevel INFO")
                .allMatch(line -> line.matches("[a-z0-9]+ .*"));
    }

    @Test
    void revokedKeysCanNameSeveralFiles() throws IOException, InterruptedException {
        assertThat(run("print join '|', revoked_key_files(sshd_settings())"))
                .isEqualTo("/etc/ssh/revoked|/etc/ssh/revoked.krl");
    }

    @Test
    void lastAssignmentOfTheOptionsCounts() throws IOException, InterruptedException {
        Files.writeString(root.resolve("ssh"), "SSHD_OPTS=\nSSHD_OPTS=\"-o 'Port 2222'\"\n");

        assertThat(run("print join '|', sshd_next_options()")).isEqualTo("-o|Port 2222");
    }

    @Test
    void runningOptionsComeFromTheTitle() throws IOException, InterruptedException {
        Files.writeString(
                Files.createDirectory(root.resolve("7")).resolve("cmdline"),
                "sshd: /usr/sbin/sshd -D -o Port 2222 [listener] 0 of 10-100 startups\0");

        assertThat(run("print join '|', sshd_running_options(7)")).isEqualTo("-o|Port 2222");
    }
}
