package holdfast.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every version must read what each release left on genuine nodes: records, rollback data and locks. */
@Tag("integration")
final class StoredOnNodesTest {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private static SimulatedCluster start(String release) throws IOException, InterruptedException {
        TokenNodes.assumePerl();
        // These releases have the archive of only one node.
        int nodes = List.of("0.1.1762", "0.1.1877", "0.1.1952", "0.1.2110").contains(release) ? 1 : 2;
        SimulatedCluster cluster = TokenNodes.start(nodes);
        for (int node = 1; node <= nodes; node++) {
            Process tar = new ProcessBuilder(
                            "tar",
                            "-xzof",
                            "src/test/resources/stored/%s-node%d.tgz".formatted(release, node),
                            "-C",
                            cluster.directory().resolve("pve" + node).toString())
                    .start();
            assertThat(tar.waitFor()).isZero();
        }
        return cluster;
    }

    private String run(SimulatedCluster cluster, int code, String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(TokenNodes.with(cluster));
        Invocation run = Program.in(directory).answering(List.of("yes"), words.toArray(String[]::new));
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run.out();
    }

    @ParameterizedTest
    @CsvSource({
        "0.1.1058, 3",
        "0.1.1218, 4",
        "0.1.1449, 5",
        "0.1.1586, 1",
        "0.1.1762, 1",
        "0.1.1877, 2",
        "0.1.1952, 2",
        "0.1.2110, 1"
    })
    void everyRecordIsListed(String release, int runs) throws IOException, InterruptedException {
        try (SimulatedCluster cluster = start(release)) {
            assertThat(run(cluster, 0, "history --from-nodes").lines())
                    .filteredOn(line -> line.matches(".*(root|ops)@vm.*(applied|undone).*"))
                    .hasSize(runs);
        }
    }

    @Test
    void fixIsUndoneFromItsRollbackData() throws IOException, InterruptedException {
        String file = "/etc/ssh/sshd_config.d/00-holdfast-crypto.conf";
        try (SimulatedCluster cluster = start("0.1.1449")) {
            assertThat(cluster.node(1).has(file)).isTrue();
            run(cluster, 0, "undo 20270101T000741Z-8911c1 --from-nodes");
            assertThat(cluster.node(1).has(file)).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.1.1058, 20261229T053357Z-c71bf0, no valid record of the progress",
        "0.1.1218, 20261230T124451Z-c54427, step +noout"
    })
    void unfinishedMaintenanceKeepsItsLock(String release, String run, String progress)
            throws IOException, InterruptedException {
        try (SimulatedCluster cluster = start(release)) {
            assertThat(run(cluster, 1, "maintain --run true --check")).contains("--abort " + run);
            // No simulated node has the name of the paused member.
            assertThat(run(cluster, 1, "maintain --check --from-nodes --abort " + run))
                    .containsPattern(progress);
        }
    }
}
