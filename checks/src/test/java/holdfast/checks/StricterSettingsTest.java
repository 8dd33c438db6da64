package holdfast.checks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the queries with which the library's fixes find a stricter setting that they would overwrite. */
final class StricterSettingsTest {

    private static final String MENTIONS = "mentions() { pattern=$1; shift; grep -lsP \"$pattern\" \"$@\" || :; }\n";

    @TempDir
    private Path root;

    /** Returns what the query with this problem finds. */
    private List<String> found(String library, String problem) throws IOException {
        try (InputStream file = getClass().getResourceAsStream("library/checks/%s.yml".formatted(library))) {
            String text = new String(file.readAllBytes(), UTF_8);
            int end = text.lastIndexOf("problem: ", text.indexOf(problem));
            String step = text.substring(text.lastIndexOf("- unless_used:", end), end);
            String command = step.replaceFirst("- unless_used: \\|?", "").replace("/usr/share/", "/etc/");
            return Queries.run(MENTIONS + command, root);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            accounts | a shorter timeout       | profile.d/holdfast-timeout.sh | TMOUT=300 | TMOUT=900
            pam      | shorten the password    | pam.d/common-password         | pam_unix.so remember=400 | pam_unix.so remember=5
            pam      | shorten the password    | security/pwhistory.conf       | remember = 25 | remember = 24
            pam      | discard the options     | pam-configs/holdfast-faillock-check | pam_faillock.so preauth deny=2 | pam_faillock.so preauth
            logins   | a rotation of their own | logrotate.d/holdfast-sudo     | rotate 52 | rotate 12
            logins   | a rotation of their own | logrotate.d/own               | @ROOT@/var/log/sudo.log { | /var/log/other.log {
            """)
    void stricterSettingRefusesTheFix(String library, String problem, String file, String stricter, String other)
            throws IOException {
        new ScriptNode(root).file("/etc/" + file, other + "\n");
        assertThat(found(library, problem)).isEmpty();

        new ScriptNode(root).file("/etc/" + file, stricter + "\n");
        assertThat(found(library, problem)).hasSize(1);
    }

    @Test
    void usersOfAnUnreadableListAreNotAdmitted() throws IOException {
        String problem = "/etc/cron.allow has no effect";
        // The group crontab need not exist on this machine.
        new ScriptNode(root)
                .file("/etc/cron.allow", "root\nann\n")
                .program("find", "exec /usr/bin/find \"$1\" ! -perm -044");
        Files.setPosixFilePermissions(root.resolve("etc/cron.allow"), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(found("services", problem)).isEmpty();

        Files.setPosixFilePermissions(root.resolve("etc/cron.allow"), PosixFilePermissions.fromString("rw-------"));
        assertThat(found("services", problem)).containsExactly("ann");
    }
}
