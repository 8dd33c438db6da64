package holdfast.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.output.backup.SampleBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code holdfast backup check}, using the real age and gpg programs for encrypted backups. */
final class BackupCheckTest {

    @TempDir
    private Path directory;

    private Path backup = Path.of("");

    @BeforeEach
    void createBackup() throws IOException {
        backup = Files.write(directory.resolve("holdfast-pve1-20261221T020000Z.tar.gz"), new SampleBackup().bytes());
    }

    private static Invocation check(Path... files) {
        return Invocation.of(java.util.stream.Stream.concat(
                        java.util.stream.Stream.of("backup", "check"),
                        Arrays.stream(files).map(Path::toString))
                .toArray(String[]::new));
    }

    @Test
    void intactBackupIsSummarizedWithoutSecrets() {
        Invocation run = check(backup);
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out())
                .startsWith("intact: " + backup)
                .contains(
                        "node      pve1 in cluster lab, Proxmox VE 9.2.11",
                        "created   2026-12-21 02:00 UTC",
                        "/etc/pve  5 files: nodes pve1, pve2; 2 users, 1 token, 2 guests, 2 storages",
                        "host      1 file")
                .doesNotContain("secret");
    }

    @Test
    void worstResultDeterminesExitCode() throws IOException {
        byte[] complete = Files.readAllBytes(backup);
        Path cut = Files.write(directory.resolve("cut.tar.gz"), Arrays.copyOf(complete, complete.length / 2));
        Invocation damaged = check(backup, cut);
        assertThat(damaged.code()).isEqualTo(1);
        assertThat(damaged.out()).contains("intact: ", "damaged: " + cut);
        Invocation missing = check(cut, directory.resolve("none"));
        assertThat(missing.code()).isEqualTo(3);
        assertThat(missing.err()).contains("cannot read " + directory.resolve("none") + ": file not found");
    }

    private Path run(String command, String result) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        builder.environment().put("GNUPGHOME", directory.toString());
        Process process =
                builder.redirectOutput(directory.resolve("said").toFile()).start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue())
                .as(Files.readString(directory.resolve("said")))
                .isZero();
        return directory.resolve(result);
    }

    @Test
    @Tag("age")
    void encryptedBackupOpensOnlyWithCorrectKey() throws Exception {
        run("age-keygen -o key && age-keygen -o other", "key");
        Path encrypted =
                run("age -r $(age-keygen -y key) -o copy.tar.gz.age " + backup.getFileName(), "copy.tar.gz.age");
        Invocation open = check(encrypted, Path.of("--identity"), directory.resolve("key"));
        assertThat(open.code()).as(open.err()).isZero();
        assertThat(open.out()).contains("intact: " + encrypted);
        Invocation other = check(encrypted, Path.of("--identity"), directory.resolve("other"));
        assertThat(other.code()).isEqualTo(3);
        assertThat(other.err()).contains("age failed to decrypt the backup: ", "no identity matched");
        assertThat(check(encrypted).err()).contains("specify your private key file with --identity");
        Path cut = Files.write(
                directory.resolve("cut.age"),
                Arrays.copyOf(Files.readAllBytes(encrypted), (int) Files.size(encrypted) - 40));
        Invocation broken = check(cut, Path.of("--identity"), directory.resolve("key"));
        assertThat(broken.err() + broken.out()).contains("failed to decrypt and authenticate payload");
        assertThat(broken.code()).isNotZero();
        Files.write(directory.resolve("noise"), new byte[300_000]);
        Path noise = run("age -r $(age-keygen -y key) -o noise.age noise", "noise.age");
        assertThat(check(noise, Path.of("--identity"), directory.resolve("key")).code())
                .as("not a backup, and larger than the pipe buffer")
                .isEqualTo(1);
    }

    @Test
    @Tag("age")
    void gpgBackupCannotBeOpenedWithoutKey() throws Exception {
        Path encrypted = run(
                "gpg --batch --quiet --passphrase '' --quick-generate-key ann@example.com default default never"
                        + " && gpg --batch --quiet --trust-model always -r ann@example.com -o copy.gpg --encrypt "
                        + backup.getFileName()
                        + "; gpgconf --kill all",
                "copy.gpg");
        Invocation run = check(encrypted);
        assertThat(run.code()).isEqualTo(3);
        assertThat(run.err()).contains("gpg failed to decrypt the backup: ");
    }
}
