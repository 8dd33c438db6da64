package holdfast.checks.backup;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Recipient;
import holdfast.checks.Queries;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DestinationAccessTest {

    private static final String RUNS_LOCALLY = "for last; do :; done; sh -c \"${last#*; }\"";

    @TempDir
    private Path root;

    /** Returns the fix as a plan has it, if ssh runs this script. */
    private Remedy planned(String destination, String ssh, Recipient... recipients) {
        new ScriptNode(root).file("/etc/machine-id", "0123abcd\n").program("ssh", "[ \"$1\" != -G ] || exit 0\n" + ssh);
        DailyBackup.Script settings = new DailyBackup.Script(new BackupTarget(destination), 3, List.of(recipients));
        Remedy.Steps fix = DailyBackup.tested(
                DailyBackup.installation(settings, new DailyBackup.Existing(false, Optional.empty(), false)), settings);
        Change.Precondition query = Queries.query(fix, "backup destination");
        return query.keeping().orElseThrow().apply(Queries.run(query.command(), root));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "echo Host key verification failed. >&2; exit 255 | Host key verification | ssh-copy-id ops@nas",
                "echo ops@nas: Permission denied >&2; exit 255 | Permission denied | ssh-copy-id ops@nas",
                "echo REMOTE HOST IDENTIFICATION HAS CHANGED >&2; exit 255 | has changed | ssh ops@nas true",
                "echo Connection refused >&2; exit 255 | Connection refused | ssh ops@nas true",
                "exit 124 | timed out | ssh ops@nas true",
                "exit 72 | parent directory | ssh ops@nas mkdir -p /srv/pve",
                "exit 71 | not a writable directory | backup.to in the policy",
                "echo 0123abcd | the node itself | another machine",
                "echo sftp connections only; exit 1 | sftp connections only | POSIX shell"
            })
    void planRefusesTheBackupAndNamesWhatIsMissing(String ssh, String reason, String advice) {
        assertThat(planned("ops@nas:/srv/pve", ssh)).isInstanceOfSatisfying(Remedy.Refused.class, refused -> {
            assertThat(refused.why()).contains(reason);
            assertThat(refused.instead()).singleElement().asString().contains(advice);
        });
    }

    @Test
    void usableDestinationIsNotCreatedByTheTest() {
        Path directory = root.resolve("copies");

        assertThat(planned("ops@nas:" + directory, RUNS_LOCALLY)).isInstanceOf(Remedy.Steps.class);
        assertThat(planned(directory.toString(), "exit 255")).isInstanceOf(Remedy.Steps.class);
        assertThat(planned("ops@nas:" + directory + "/pve", RUNS_LOCALLY)).isInstanceOf(Remedy.Refused.class);
        assertThat(directory).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ops@nas:"})
    void shareThatIgnoresModesNeedsEncryption(String login) throws IOException {
        new ScriptNode(root).program("ls", ExposedBackupsTest.ls("drwxr-xr-x 2 0 0", "-rwxr-xr-x 1 0 0"));
        Path share = Files.createDirectory(root.resolve("share"));

        for (Path directory : List.of(share, share.resolve("missing"))) {
            assertThat(planned(login + directory, RUNS_LOCALLY))
                    .isInstanceOfSatisfying(Remedy.Refused.class, refused -> {
                        assertThat(refused.why()).contains("other users could read", login + directory);
                        assertThat(refused.advice().toString()).contains("-pq=false", "policy add backup.recipients");
                    });
            assertThat(planned(login + directory, RUNS_LOCALLY, new Recipient(ExposedBackupsTest.KEY)))
                    .isInstanceOf(Remedy.Steps.class);
        }
        assertThat(share).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ops@nas:"})
    void unreadableModeRefusesTheBackup(String login) {
        new ScriptNode(root).program("ls", "echo Stale file handle >&2; exit 2");

        assertThat(planned(login + root, RUNS_LOCALLY))
                .isInstanceOfSatisfying(
                        Remedy.Refused.class,
                        refused -> assertThat(refused.why()).contains("Stale file handle"));
    }
}
