package holdfast.checks.host;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Sections;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FaillockScriptTest {

    private static final int RECORD_SIZE = 64;

    @ParameterizedTest
    @CsvSource({
        "even_deny_root unlock_time=0, 3, 9000, true",
        "even_deny_root, 3, 60, true",
        "even_deny_root, 3, 9000, false",
        "even_deny_root, 2, 60, false",
        "even_deny_root deny=0, 3, 60, false",
        "even_deny_root unlock_time=never root_unlock_time=30, 3, 60, false",
        "unlock_time=0, 3, 60, false"
    })
    void rootIsLockedByTheRulesOfTheModule(
            String arguments, int failures, int age, boolean isLocked, @TempDir Path root)
            throws IOException, InterruptedException {
        Files.writeString(root.resolve("other"), "@include common-auth\n");
        Files.writeString(
                root.resolve("common-auth"),
                "auth requisite pam_faillock.so preauth dir=%s %s\n".formatted(root, arguments));
        ByteBuffer records = ByteBuffer.allocate(failures * RECORD_SIZE).order(ByteOrder.nativeOrder());
        for (int start = 0; start < records.capacity(); start += RECORD_SIZE) {
            records.putShort(start + 54, (short) 1)
                    .putLong(start + 56, Instant.now().getEpochSecond() - age);
        }
        Files.write(root.resolve("root"), records.array());
        String script = PerlScript.beside(AccountLock.class, "faillock.pl").text();

        Process perl =
                new ProcessBuilder("perl", "-e", script.replaceAll("/etc/(pam\\.d|security)", root.toString())).start();
        String output = new String(perl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(perl.waitFor()).isZero();
        assertThat(Sections.parse(output).finished().required("locked").startsWith("root\t"))
                .isEqualTo(isLocked);
    }
}
