package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scan limits the concurrent load on services that the members of a cluster share. */
@Tag("integration")
@Tag("exhaustive")
final class LargeClusterTest extends OwnState {

    private static Invocation scan(SimulatedCluster cluster, String check) {
        return SimulatedScan.run(cluster, "--format", "json", "--checks", check);
    }

    /** Prepends shell code to a program on a node. */
    private static void before(SimulatedNode node, String program, String text) {
        node.file(program, "#!/bin/sh\n" + text + "\n" + node.read(program));
    }

    private static long scripts(SimulatedNode node) {
        return node.exchanges().stream()
                .filter(one -> one.printed().contains(" index\n"))
                .count();
    }

    private static int mostAtOnce(List<String> log, String members) {
        int now = 0;
        int most = 0;
        for (String line : log) {
            if (line.startsWith(members)) {
                now += line.endsWith("asks") ? 1 : -1;
                most = Math.max(most, now);
            }
        }
        return most;
    }

    @Test
    void slowBackupServerIsQueriedByFiveMembersPerClusterAtOnce(@TempDir Path server) throws IOException {
        Path log = server.resolve("log");
        try (SimulatedCluster fleet = SimulatedCluster.fleet(7, 7)) {
            for (SimulatedNode node : fleet.nodes()) {
                before(
                        node,
                        "/bin/pvesh",
                        "case $2 in */backups/*) { echo %1$s asks; sleep 6; echo %1$s has it; } >>%2$s ;; esac"
                                .formatted(node.name(), log));
            }
            Invocation run = scan(fleet, "backup.guests");
            assertThat(run.with("pass")).as(run.out()).hasSize(2);
            List<String> queries = Files.readAllLines(log);
            assertThat(queries).hasSize(2 * 14);
            assertThat(mostAtOnce(queries, "c1")).isBetween(2, 5);
            assertThat(mostAtOnce(queries, "c2")).isBetween(2, 5);
            assertThat(mostAtOnce(queries, "c"))
                    .as("one cluster does not wait for the other")
                    .isGreaterThan(5);

            assertThat(scan(fleet, "backup.guests").with("pass")).hasSize(2);
            assertThat(Files.readAllLines(log)).as("once a day").isEqualTo(queries);
        }
    }

    @Test
    void currentStorageFaultIsNotDatedByCachedDiskStatus() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            scan(cluster, "storage.redundancy");
            assertThat(scan(cluster, "storage.redundancy").out()).contains("(includes cached data as of ");
            cluster.node(1).file("/state/df", "96\n");
            assertThat(scan(cluster, "storage.redundancy").out())
                    .contains("/ is 96% full")
                    .doesNotContain("as of ");
        }
    }

    @Test
    void smallClustersAndMembersWithoutServerGetOneScript() throws IOException {
        try (SimulatedCluster fleet = SimulatedCluster.fleet(5, 6)) {
            fleet.nodes().forEach(SimulatedNode::record);
            fleet.nodes()
                    .subList(5, 11)
                    .forEach(node ->
                            node.file("/etc/pve/storage.cfg", "pbs: backups\n\tserver 10.0.0.90\n\tnodes c2n6\n"));
            scan(fleet, "backup.guests");
            assertThat(fleet.nodes())
                    .filteredOn(node -> scripts(node) != 1)
                    .extracting(SimulatedNode::name)
                    .containsExactly("c2n6");
        }
    }

    @Test
    void memberLoginRejectedByBusySshdIsRetried(@TempDir Path sshd) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            before(cluster.node(1), "/bin/ssh", """
                    if mkdir %s/full 2>/dev/null; then
                        printf 'kex_exchange_identification: read: Connection reset by peer\\r\\nConnection reset by 192.0.2.12 port 22\\r\\n' >&2
                        exit 255
                    fi""".formatted(sshd));
            assertThat(scan(cluster, "cluster.member-login").with("pass")).hasSize(1);
            assertThat(sshd.resolve("full")).exists();
        }
    }

    @Test
    void persistentRejectionFailsAndFailedLoginIsNotRetried(@TempDir Path sshd) throws IOException {
        Path log = sshd.resolve("log");
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            before(
                    cluster.node(1),
                    "/bin/ssh",
                    "echo 'kex_exchange_identification: Connection closed by remote host' >&2; exit 255");
            before(
                    cluster.node(2),
                    "/bin/ssh",
                    "echo 'Connection closed by 192.0.2.11 port 22' | tee -a %s >&2; exit 255".formatted(log));
            assertThat(scan(cluster, "cluster.member-login").message("practice", "cluster.member-login"))
                    .contains("pve1", "pve2", "closed by remote host");
            assertThat(Files.readAllLines(log)).hasSize(1);
        }
    }
}
