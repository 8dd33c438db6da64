package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code scan --discover} compares the inventory with the member lists of simulated clusters. */
@Tag("integration")
@Tag("exhaustive")
final class ScanDiscoverTest {

    @TempDir
    private Path directory = Path.of("");

    private Invocation scan(SimulatedCluster cluster, Path inventory, String... more) {
        List<String> words = new ArrayList<>(List.of(
                "scan",
                "-i",
                inventory.toString(),
                "-F",
                cluster.sshConfig().toString(),
                "--checks",
                "sshd.root-login",
                "--timeout",
                "3"));
        words.addAll(List.of(more));
        return Invocation.of(words.toArray(String[]::new));
    }

    private Path inventory(SimulatedCluster cluster, String without) throws IOException {
        return Files.writeString(
                directory.resolve("hosts.yml"),
                String.join(
                                "\n",
                                Files.readString(cluster.inventory())
                                        .lines()
                                        .filter(line -> !line.contains(without))
                                        .toList())
                        + "\n");
    }

    @Test
    void completeInventoryIsConfirmed() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            Invocation run = scan(cluster, cluster.inventory(), "--discover");
            assertThat(run.code()).as(run.out()).isZero();
            Invocation some = scan(cluster, cluster.inventory(), "--discover", "-l", "pve1");
            assertThat(some.code())
                    .as("the entire inventory counts, regardless of -l")
                    .isZero();
            Invocation without = scan(cluster, cluster.inventory(), "--format", "json");
            assertThat(without.json().has("discovery")).isFalse();
        }
    }

    @Test
    void memberMissingFromInventoryIsReported() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            Path two = inventory(cluster, "pve3");
            Invocation run = scan(cluster, two, "--discover");
            assertThat(run.code()).isEqualTo(1);
            Invocation report = ScanTest.valid(scan(cluster, two, "--discover", "--format", "json"));
            var missing = report.json().get("discovery").get("notInInventory");
            assertThat(missing).hasSize(1);
            assertThat(missing.get(0).get("member").asString()).isEqualTo("pve3");
            assertThat(scan(cluster, two).code()).as("only with --discover").isZero();
            assertThat(scan(cluster, two, "--discover", "--fail-on", "critical").code())
                    .isEqualTo(1);
        }
    }

    @Test
    void hostsUnknownToTheirClusterAreReported() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(4)) {
            for (int i = 1; i <= 3; i++) {
                // As after pvecm delnode pve4 while pve4 was powered off.
                cluster.node(i)
                        .file(
                                "/etc/corosync/corosync.conf",
                                cluster.node(i)
                                        .read("/etc/corosync/corosync.conf")
                                        .replaceFirst("(?s)  node \\{\\s+name: pve4.*?\\}\\n", "")
                                        .replace("config_version: 4", "config_version: 5"))
                        .file(
                                "/etc/pve/.members",
                                cluster.node(i).read("/etc/pve/.members").replaceFirst(",\\n  \"pve4\".*", "\n"));
            }
            cluster.node(3)
                    .without("/etc/corosync/corosync.conf")
                    .file("/etc/pve/.members", "{\n\"nodename\": \"pve3\",\n\"version\": 0\n}\n");
            Invocation run = ScanTest.valid(scan(cluster, cluster.inventory(), "--discover", "--format", "json"));
            assertThat(run.json()
                            .get("discovery")
                            .get("notInCluster")
                            .valueStream()
                            .map(node -> node.get("node").asString() + " "
                                    + node.get("reason").asString()))
                    .contains("pve4 removed", "pve3 standalone");
            assertThat(run.code()).isEqualTo(1);
        }
    }

    @Test
    void unreachableUnlistedHostIsReportedWithExitCode3() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            Path more = Files.writeString(
                    directory.resolve("hosts.yml"),
                    Files.readString(cluster.inventory()) + "    pve9: { ansible_host: 127.0.0.1, ansible_port: 1 }\n");
            Invocation run = scan(cluster, more, "--discover");
            assertThat(run.code()).isEqualTo(3);
            assertThat(run.out()).contains("✗ pve9");
        }
    }

    @Test
    void unknownMembershipIsNotMatch() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            cluster.node(2).file("/etc/corosync/corosync.conf", "totem {\n");
            Invocation run = scan(cluster, cluster.inventory(), "--discover");
            assertThat(run.code()).isEqualTo(3);
            assertThat(run.out()).contains("? pve2");
        }
    }

    @Test
    void hostileNamesAreEscaped() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            cluster.node(1)
                    .file(
                            "/etc/pve/.members",
                            cluster.node(1)
                                    .read("/etc/pve/.members")
                                    .replace("\"pve2\"", "\"x\u001b]0;pwned\u0007\"")
                                    .replace("192.0.2.12", "\u001b[2J"));
            Invocation run = scan(cluster, cluster.inventory(), "--discover");
            assertThat(run.out() + run.err()).doesNotContain("\u001b", "\u0007");
            Invocation report = scan(cluster, cluster.inventory(), "--discover", "--format", "json");
            assertThat(report.out()).doesNotContain("\\u001b", "\\u001B", "\u0007");
        }
    }
}
