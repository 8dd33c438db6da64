package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.ROOT_LOGIN;
import static holdfast.cli.fix.FixBench.dry;
import static holdfast.cli.fix.FixBench.fix;
import static holdfast.cli.fix.FixBench.run;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fixes on a node that also accepts logins without sshd. */
@Tag("integration")
final class OtherLoginsTest {

    @Test
    void sshdIsFixedBesideAnAgentAndUndoneButNotFixedThroughIt() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            SimulatedNode node = cluster.node(1)
                    .file("/proc/77/comm", "teleport\n")
                    .file("/proc/77/status", "Name:\tteleport\nNSpid:\t77\n")
                    .file("/proc/77/cmdline", "teleport\0start\0");
            fix(cluster, "--checks", "sshd.root-login");
            assertThat(node.has(ROOT_LOGIN)).isTrue();
            assertThat(run(cluster, "scan", "--checks", "sshd.*", "--format", "json")
                            .with("unknown"))
                    .containsExactlyInAnyOrder("pve1 sshd.root-login", "pve1 sshd.authorized-keys");

            node.identifyAs("Teleport");
            assertThat(run(cluster, "undo", "last", "--yes").code()).isZero();
            assertThat(fix(cluster, "--checks", "sshd.root-login").out()).contains("Teleport", "ansible_host");
            assertThat(node.has(ROOT_LOGIN)).isFalse();

            node.file("/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: 0\n");
            assertThat(dry(cluster, "--checks", "firewall.enabled").out()).contains("+enable: 1", "Teleport");
        }
    }
}
