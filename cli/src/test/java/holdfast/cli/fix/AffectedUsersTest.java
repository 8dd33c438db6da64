package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A plan keeps the users of a service working, and names those that lose an access. */
@Tag("integration")
final class AffectedUsersTest {

    private static String plan(SimulatedCluster cluster, String check) {
        return Program.of(cluster)
                .runWithColumns(
                        400,
                        "fix",
                        "--check",
                        "--diff",
                        "--checks",
                        check,
                        "-i",
                        cluster.inventory().toString(),
                        "-F",
                        cluster.sshConfig().toString())
                .out();
    }

    @Test
    void clientsThatThePlanFindsGetRules() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            SimulatedNode node = cluster.node(1);
            node.file("/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: 0\n")
                    .file("/etc/postfix/main.cf", "mynetworks = 198.51.100.0/24\n")
                    .file(
                            "/state/ss",
                            node.read("/state/ss")
                                    + "LISTEN 0 100 0.0.0.0:25 0.0.0.0:* users:((\"master\",pid=7,fd=3))\n");
            assertThat(plan(cluster, "firewall.enabled"))
                    .containsSubsequence(
                            "+IN ACCEPT -source 198.51.100.0/24 -p tcp -dport 25",
                            "Summary: ",
                            "only from 198.51.100.0/24");

            node.file("/etc/postfix/main.cf", "mynetworks = hash:/relays\n");
            assertThat(plan(cluster, "firewall.enabled"))
                    .contains("'hash:/relays', which is allowed by Postfix")
                    .doesNotContain("+enable: 1");
        }
    }

    @Test
    void planThatEndsAnAccessIsNotCalledSafe() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.share(
                    "/etc/pve/user.cfg", "user:ci@pve:1:0::::::\nuser:root@pam:1:0::::::\ntoken:ci@pve!run:0:1::\n");
            assertThat(plan(cluster, "access.token-expiry"))
                    .containsSubsequence("Summary: ", "affects others", "rotated first: ci@pve!run")
                    .doesNotContain("safe:");
        }
    }
}
