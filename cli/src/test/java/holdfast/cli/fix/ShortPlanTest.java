package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The length of the first plan for a fresh cluster. A dry run prints all that precedes the prompt, and more. */
@Tag("integration")
final class ShortPlanTest {

    private static SimulatedCluster fresh() throws IOException {
        SimulatedCluster cluster = SimulatedCluster.start(3);
        cluster.nodes()
                .forEach(node -> node.file("/etc/ssh/sshd_config", """
                        Include sshd_config.d/*.conf
                        PermitRootLogin yes
                        KbdInteractiveAuthentication no
                        UsePAM yes
                        """)
                        .without("/etc/ssh/sshd_config.d/00-root.conf")
                        .without("/var/lib/holdfast-backup/last")
                        .without("/etc/systemd/system/timers.target.wants/holdfast-backup.timer")
                        .file("/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: 0\n"));
        Files.writeString(
                policy(cluster),
                "backup: { to: 'root@backup.example.com:/srv/pve' }\nhost: { admin_user: admin, admin_keys: ['%s'] }\n"
                        .formatted(AdminAccountFixTest.loginKey(cluster)));
        return cluster;
    }

    private static Path policy(SimulatedCluster cluster) {
        return cluster.directory().resolve("fresh.yml");
    }

    private static Invocation run(SimulatedCluster cluster, int columns, String... more) {
        List<String> words = new ArrayList<>(List.of(more));
        words.addAll(List.of(
                "-i",
                cluster.inventory().toString(),
                "-F",
                cluster.sshConfig().toString(),
                "--policy",
                policy(cluster).toString()));
        return Program.of(cluster).runWithColumns(columns, words.toArray(String[]::new));
    }

    private static void assertShort(SimulatedCluster cluster, String... command) {
        for (int columns : List.of(80, 100)) {
            Invocation run = run(cluster, columns, command);
            assertThat((run.err() + run.out()).lines()).hasSizeLessThanOrEqualTo(70);
            assertThat(run.out().lines()).allMatch(line -> line.length() <= columns || line.contains("holdfast fix"));
            assertThat(run.out().substring(run.out().indexOf("Summary: ")).lines())
                    .hasSizeLessThanOrEqualTo(19);
            assertThat(run.out())
                    .contains("3 nodes and 1 cluster", "could lock you out")
                    .doesNotContain("systemctl", "Ansible")
                    .doesNotContainPattern("(fixes|skipped) .*firewall\\.exposure");
        }
    }

    @Test
    void summaryNamesHostsThatAreNotProxmox() throws IOException {
        try (SimulatedCluster cluster = fresh()) {
            cluster.node(3).without("/bin/pmxcfs").without("/state/packages").without("/etc/pve/.members");

            assertThat(run(cluster, 400, "fix", "--check").out()).contains("not Proxmox VE, but in this plan: pve3;");
        }
    }

    @Test
    @Tag("exhaustive")
    void firstPlanIsShortAndDetailsAreOnRequest() throws IOException {
        try (SimulatedCluster cluster = fresh()) {
            assertShort(cluster, "fix", "--check");
            assertThat(run(cluster, 400, "fix", "--check").out())
                    .contains(
                            "sshd.root-login",
                            "firewall.enabled",
                            "backup.cluster-config",
                            "host.admin-account",
                            "ansible_user: admin",
                            "pve1, pve2, pve3\n  fixes",
                            "standard services on pve1, pve2, pve3: ping, tcp 22 (sshd), tcp 8006 (pveproxy): only from",
                            "the address of pve1, pve2, pve3 is public",
                            "are not encrypted")
                    .doesNotContain("checks passed");
            assertThat(run(cluster, 400, "fix", "--check", "-v").out())
                    .contains("systemctl")
                    .doesNotContain("+++ ");
            assertThat(run(cluster, 400, "fix", "--check", "--diff").out())
                    .containsOnlyOnce("+++ " + FixBench.ROOT_LOGIN);
        }
    }

    @Test
    void planOfOneClusterPrintsEachLineOnce() throws IOException {
        try (SimulatedCluster cluster = fresh()) {
            assertThat(run(cluster, 400, "fix", "--check").out())
                    .containsOnlyOnce("standard services on")
                    .containsOnlyOnce("root access for the account admin")
                    .contains("  local    edit ");
        }
    }

    @Test
    void planOfSeveralClustersPrintsEachLossOnce() throws IOException {
        try (SimulatedCluster fleet = SimulatedCluster.fleet(2, 1)) {
            fleet.nodes()
                    .forEach(node -> node.file("/etc/ssh/sshd_config.d/10-own.conf", "PasswordAuthentication yes\n"));

            assertThat(FixBench.dry(fleet, "--checks", "sshd.password-authentication")
                            .out())
                    .containsOnlyOnce("  ends     SSH login");
        }
    }

    @Test
    void summaryNamesTheNodesOfALossThatOthersLack() throws IOException {
        try (SimulatedCluster cluster = fresh()) {
            cluster.node(3).file("/etc/ssh/sshd_config.d/00-a.conf", "PasswordAuthentication no\n");

            String out = run(
                            cluster, 400, "fix", "--check", "--checks", "sshd.password-authentication,firewall.enabled")
                    .out();

            assertThat(out.substring(out.indexOf("Summary: "))).contains("ends     on pve1, pve2: SSH login");
        }
    }

    @Test
    void summaryNamesUnknownResults() throws IOException {
        try (SimulatedCluster cluster = fresh()) {
            cluster.nodes().getFirst().without("/etc/passwd");
            String out = run(cluster, 100, "fix", "--check", "--checks", "firewall.enabled,host.privileged-users")
                    .out();

            assertThat(out.substring(out.indexOf("Summary: "))).contains("unknown  host.privileged-users on pve1");
        }
    }

    @Test
    @Tag("exhaustive")
    void resultAndUndoPlanAreShort() throws IOException {
        try (SimulatedCluster cluster = fresh()) {
            String out = run(cluster, 80, "fix", "--yes").out();
            assertThat(out.substring(out.indexOf("Summary: ")).lines()).hasSizeLessThanOrEqualTo(33);
            assertShort(cluster, "undo", "last", "--check");
        }
    }

    @Test
    void refusedClusterChangeIsNotCalledFixable() throws IOException {
        try (SimulatedCluster cluster = fresh()) {
            Invocation plan = run(
                    cluster, 100, "fix", "--check", "--checks", "firewall.enabled", "-l", "pve1", "--format", "json");

            assertThat(plan.json().findValuesAsString("resolution")).containsExactly("decision");
        }
    }
}
