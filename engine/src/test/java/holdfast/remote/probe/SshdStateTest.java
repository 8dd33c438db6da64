package holdfast.remote.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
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
        String reader = InlineScript.of("# requires: sshd-state\n")
                .text()
                .replace("/etc/default/", root + "/")
                .replace("/run/", root + "/")
                .replace("/proc/", root + "/");
        ProcessBuilder perl = new ProcessBuilder("perl", "-e", reader + code);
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

    /** Returns the unloaded files, given a configuration that was written just now, and systemd's response. */
    private String unloaded(String systemctl) throws IOException, InterruptedException {
        Files.writeString(root.resolve("uptime"), "1000.00 1.00");
        Files.writeString(
                Files.createDirectories(root.resolve("7")).resolve("cmdline"), "sshd: /usr/sbin/sshd -D [listener]");
        Files.setPosixFilePermissions(
                Files.writeString(root.resolve("systemctl"), "#!/bin/sh\n" + systemctl),
                PosixFilePermissions.fromString("rwx------"));
        return run(
                "chdir '%s'; print @{sshd_unloaded_files((sshd_units())[0], 'config') // ['unknown']}".formatted(root));
    }

    private static String started(String reloadedBy) {
        return "printf 'MainPID=7\\nActiveState=active\\nExecMainStartTimestampMonotonic=20000000\\nExecReload={ path=%s ; start_time=[@%%s] ; }' $(date +%%s)"
                .formatted(reloadedBy);
    }

    private void loadAt(Instant time) throws IOException {
        Files.setLastModifiedTime(Files.writeString(root.resolve("sshd.pid"), "7\n"), FileTime.from(time));
    }

    private Instant edit() throws IOException {
        return ((FileTime) Files.getAttribute(Files.writeString(root.resolve("config"), ""), "unix:ctime")).toInstant();
    }

    @Test
    void pidFileDatesTheLastLoadWithinASecond() throws IOException, InterruptedException {
        Instant edited = edit();

        loadAt(edited.minusMillis(1));
        assertThat(unloaded(started("/bin/kill"))).isEqualTo("config");
        loadAt(edited.plusMillis(1));
        assertThat(unloaded("exit 1")).isEmpty();
    }

    @Test
    void withoutAPidFileOnlyASuccessfulReloadCounts() throws IOException, InterruptedException {
        edit();

        assertThat(unloaded(started("/usr/sbin/sshd"))).isEqualTo("config");
        assertThat(unloaded(started("/bin/kill"))).isEmpty();
    }

    @Test
    void editAfterTheClockWasSetBackIsFound() throws IOException, InterruptedException {
        loadAt(edit().plusSeconds(7200));

        assertThat(unloaded(started("/usr/sbin/sshd"))).isEqualTo("config");
    }

    @Test
    void unresponsiveSystemdMakesTheLoadUnknown() throws IOException, InterruptedException {
        edit();

        assertThat(unloaded("echo 'Failed to connect to bus'; exit 1")).isEqualTo("unknown");
        assertThat(unloaded("echo 'System has not been booted with systemd'; exit 1"))
                .isEmpty();
    }

    @Test
    void runningOptionsComeFromTheTitle() throws IOException, InterruptedException {
        Files.writeString(
                Files.createDirectory(root.resolve("7")).resolve("cmdline"),
                "sshd: /usr/sbin/sshd -D -o Port 2222 [listener] 0 of 10-100 startups\0");

        assertThat(run("print join '|', sshd_running_options(7)")).isEqualTo("-o|Port 2222");
    }
}
