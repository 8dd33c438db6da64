package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.lab.embedded.EmbeddedNode;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What a repeated scan exchanges with a node, and that its results are the same. */
@Tag("integration")
final class ScanAgainTest extends OwnState {

    private static final String CHECK = "sshd.password-authentication";

    /** A line of sshd's output. */
    private static final String SSHD_LINE = "passwordauthentication no";

    private static JsonNode finding(SimulatedCluster cluster, String... more) {
        return SimulatedScan.report(cluster, CHECK, more)
                .get("nodes")
                .get(0)
                .get("findings")
                .get(0);
    }

    private static EmbeddedNode.Exchange last(SimulatedNode node) {
        return node.exchanges().stream()
                .filter(one -> one.printed().contains(" index\n"))
                .toList()
                .getLast();
    }

    @Test
    void repeatedScanReportsSameFindingUntilNodeChanges() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            SimulatedNode node = cluster.node(1).record();
            JsonNode first = finding(cluster);
            assertThat(first.get("status").asString()).isEqualTo("pass");
            assertThat(first.get("evidence").toString()).contains("PasswordAuthentication no", "sshd -T");
            assertThat(last(node).line()).contains("gzip");
            assertThat(last(node).printed()).contains(SSHD_LINE);

            // Neither a scan of other checks nor elapsed time changes the finding.
            SimulatedScan.report(cluster, "time.synchronized");
            node.file("/proc/uptime", "100000.50 190001.00\n");
            assertThat(finding(cluster)).isEqualTo(first);
            assertThat(finding(cluster, "--deep")).isEqualTo(first);
            assertThat(last(node).printed()).contains(SSHD_LINE);

            node.file("/etc/ssh/sshd_config", "PasswordAuthentication yes\n");
            JsonNode changed = finding(cluster);
            assertThat(changed.get("status").asString()).isEqualTo("fail");
        }
    }

    @Test
    void deepScanKeepsTheHistoryOfUpdates() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            SimulatedScan.run(cluster, "--checks", "updates.security");
            cluster.node(1).file("/state/upgradable", """
                    openssl:
                      Installed: 1
                      Candidate: 2
                         2 500
                            500 http://security.debian.org bookworm-security/main amd64 Packages
                     *** 1 100
                    """);

            assertThat(SimulatedScan.run(cluster, "--checks", "updates.security", "--deep", "-v")
                            .out())
                    .contains("1 update is pending, none for more than 30 days");
        }
    }

    @Test
    void nodeWithoutGzipIsStillScanned() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            JsonNode first = finding(cluster);
            SimulatedNode node = cluster.node(1).without("/bin/gzip").record();

            assertThat(finding(cluster)).isEqualTo(first);
            assertThat(last(node).line()).doesNotContain("gzip");
            assertThat(last(node).printed()).contains(SSHD_LINE);
        }
    }

    @Test
    void fixSuggestedByDeepScanOmitsDeepOption() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1).file("/etc/ssh/sshd_config", "Include sshd_config.d/*.conf\nPasswordAuthentication yes\n");
            Invocation run = SimulatedScan.run(cluster, "--deep", "--checks", CHECK, "-u", "ops", "-b");
            assertThat(run.out().lines().filter(line -> line.contains("next: ")))
                    .singleElement()
                    .asString()
                    .contains(" fix ")
                    .doesNotContain("--deep");
        }
    }

    @Test
    void deepScanCountsLinkFailuresSinceTheLastScan() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            assertThat(SimulatedScan.run(cluster, "--checks", "cluster.latency").code())
                    .isZero();
            cluster.node(1)
                    .file(
                            "/state/statistics",
                            cluster.node(1).read("/state/statistics").replaceAll("(down_count .* = )\\d+", "$19"));
            assertThat(SimulatedScan.run(cluster, "--checks", "cluster.latency", "--deep")
                            .code())
                    .isEqualTo(1);
        }
    }
}
