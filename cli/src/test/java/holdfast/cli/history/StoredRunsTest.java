package holdfast.cli.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every version must read what the first release stored for a three-node cluster: a history with an approved run, and
 * the journals of a fix, its undo and two token changes.
 */
final class StoredRunsTest {

    private static final String FIX = "20261217T201109Z-cb97b9";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @BeforeEach
    void unpack() throws IOException {
        StoredState.unpack("first-format.zip", directory);
    }

    private String out(String... words) {
        Invocation run = Program.in(directory).run(words);
        assertThat(run.code()).as("%s: %s", List.of(words), run.err()).isZero();
        return run.out();
    }

    @Test
    void historyIsIntactAndListsEveryRun() {
        assertThat(out("history", "verify")).contains("intact");
        assertThat(out("history"))
                .contains(
                        "20261217T201058Z-1612aa",
                        FIX,
                        "20261217T201215Z-c03572",
                        "20261217T201233Z-51cfe8",
                        "20261217T201256Z-962b5b",
                        "20261217T201326Z-0ce1d5",
                        "20261217T201432Z-119948");
    }

    @ParameterizedTest
    @ValueSource(strings = {FIX, "20261217T201233Z-51cfe8", "20261217T201256Z-962b5b", "20261217T201326Z-0ce1d5"})
    void changesOfRunAreShown(String id) {
        assertThat(out("history", id)).contains(id, "cnode1");
    }

    @Test
    void runIsComparedWithApprovedRun() {
        Invocation shown = Program.in(directory).run("report", "show", "last", "--since", "approved");
        assertThat(shown.code()).as(shown.err()).isZero();
        assertThat(shown.out()).contains("cnode1", "cnode3");
    }

    @Test
    void undoOfFixCanBePlanned() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            Path inventory = Files.writeString(
                    directory.resolve("fleet"),
                    "cnode1 ansible_host=pve1\ncnode2 ansible_host=pve2\ncnode3 ansible_host=pve3\n");
            RecordedRun run = Program.in(directory).runs().read(FIX);
            for (Entry.Planned planned : run.planned().values()) {
                for (Entry.FileChange file : planned.files()) {
                    cluster.node(Integer.parseInt(planned.node().substring("cnode".length())))
                            .file(
                                    file.path(),
                                    new String(
                                            Base64.getDecoder()
                                                    .decode(file.after().orElseThrow()),
                                            UTF_8));
                }
            }
            assertThat(out(
                            "undo",
                            FIX,
                            "--check",
                            "--diff",
                            "-i",
                            inventory.toString(),
                            "-F",
                            cluster.sshConfig().toString(),
                            "-u",
                            "ops",
                            "-b",
                            "--policy",
                            Files.writeString(directory.resolve("policy.yml"), "profile: enhanced\n")
                                    .toString()))
                    .contains(
                            "cnode1",
                            "cnode2",
                            "cnode3",
                            "remove   /etc/ssh/sshd_config.d/00-holdfast-root-login.conf");
        }
    }
}
