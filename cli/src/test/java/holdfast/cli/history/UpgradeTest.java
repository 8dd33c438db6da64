package holdfast.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The first scan after an upgrade. Release f06ebee wrote the history and the notification state, with fingerprints in
 * version 1, from a genuine Proxmox VE 9.2 cluster that had the same three failures as this replay.
 */
final class UpgradeTest {

    private static final String CHECKS =
            "sshd.password-authentication,access.token-expiry,access.expired-tokens,time.synchronized";

    private static Replay cluster(Path directory) throws IOException {
        Path state = directory.resolve("state");
        StoredState.unpack("fingerprints-1.zip", state);
        // The CA identifies the cluster, and recordings contain a substitute.
        String authority = Files.readString(state.resolve("pve-root-ca.pem")).strip();
        return Replay.of(Replay.PVE9, directory)
                .fault("pve1", "sshd.")
                .fault("pve1", "access.files")
                .fault("pve2", "access.files")
                .fault("pve3", "access.files")
                .section("proxmox.certificates", "pve-root-ca.pem", authority);
    }

    private static Invocation scan(Replay cluster) {
        return cluster.run(
                "scan",
                "--series",
                "upgrade",
                "--checks",
                CHECKS,
                "--since",
                "last",
                "--format",
                "json",
                "--notify",
                "command=cat >/dev/null");
    }

    @Test
    void unchangedNodesShowNoDriftAndSendNoNotification(@TempDir Path directory) throws IOException {
        Invocation run = scan(cluster(directory));
        assertThat(run.json().findValuesAsString("status"))
                .filteredOn("fail"::equals)
                .hasSize(3);
        JsonNode drift = run.json().path("drift");
        assertThat(drift.path("differences")).isEmpty();
        assertThat(drift.path("remarks").toString()).contains("only the status and severity");
        assertThat(run.err()).contains("no new events for");
    }

    @Test
    void newFailureIsReportedAndNotified(@TempDir Path directory) throws IOException {
        Invocation run = scan(cluster(directory).fault("pve2", "time."));
        assertThat(run.json().path("drift").path("differences")).singleElement().satisfies(difference -> {
            assertThat(difference.path("kind").asString()).isEqualTo("failing");
            assertThat(difference.path("check").asString()).isEqualTo("time.synchronized");
        });
        assertThat(run.err()).contains("1 event");
    }
}
