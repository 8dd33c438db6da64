package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.ROOT_LOGIN;
import static holdfast.cli.fix.FixBench.fix;
import static holdfast.cli.fix.FixBench.journal;
import static holdfast.cli.fix.FixBench.run;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.PublicKeyLine;
import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An undo after the members of a cluster have changed. */
@Tag("integration")
final class UndoMembersTest extends OwnState {

    private static final String KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIkS9m7vS1z6XH2pJr8WQeF2mMpf3QyqTGSeGZ7bkJ0";

    @Test
    void hostIsSkippedOnlyIfAQuorateClusterOmitsIt() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.nodes()
                    .forEach(node -> node.file(
                            "/etc/ssh/sshd_config",
                            "Include sshd_config.d/*.conf\nPasswordAuthentication yes\nUsePAM yes\n"));
            String id = journal(fix(cluster, "--checks", "sshd.password-authentication", "-l", "pve1,pve3"))
                    .id();
            Files.writeString(cluster.inventory(), "all:\n  hosts:\n    pve1:\n    pve2:\n");
            assertThat(run(cluster, "undo", id, "--check").code()).isEqualTo(1);

            cluster.remove(cluster.node(3));
            Invocation undo = run(cluster, "undo", id, "--check");
            assertThat(undo.code()).as(undo.out()).isZero();
            assertThat(undo.err()).contains("pve3");

            cluster.partition(cluster.node(1));
            assertThat(run(cluster, "undo", id, "--check").code()).isEqualTo(1);
        }
    }

    @Test
    @Tag("exhaustive")
    void keyOfAFormerMemberIsNotRestored() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String file = "/root/.ssh/authorized_keys";
            cluster.share("/etc/pve/nodes/pve9/config", "");
            cluster.node(1).file(file, cluster.node(1).read(file) + KEY + "2 root@pve9\n" + KEY + "3 root@tools\n");
            List<PublicKeyLine> keys = PublicKeyLine.in(cluster.node(1).read(file));
            Path policy = Files.writeString(
                    directory.resolve("policy.yml"),
                    "sshd: { authorized_keys: ['%s'] }"
                            .formatted(keys.getFirst().fingerprint()));
            String id = journal(fix(
                            cluster, "--checks", "sshd.authorized-keys", "-l", "pve1", "--policy", policy.toString()))
                    .id();
            assertThat(cluster.node(1).read(file)).doesNotContain("root@tools", "root@pve9");

            Invocation undo = run(cluster, "undo", id, "--yes");

            assertThat(undo.out()).contains("root@tools").doesNotContain("root@pve9");
            assertThat(cluster.node(1).read(file)).contains("root@tools").doesNotContain("root@pve9");
        }
    }

    @Test
    void inventoryKeepsTheAccountIfRootStaysClosed() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            Path policy = Files.writeString(
                    directory.resolve("policy.yml"),
                    "host: { admin_user: anna, admin_keys: ['%s'] }"
                            .formatted(cluster.node(1)
                                    .read("/root/.ssh/authorized_keys")
                                    .strip()));
            Path hosts = Files.writeString(
                    directory.resolve("hosts.yml"), "all:\n  hosts:\n    pve1: { ansible_user: root }\n");
            Program program = Program.of(cluster);
            String id = journal(program.run(
                            "fix",
                            "--yes",
                            "--checks",
                            "host.admin-account,sshd.root-login",
                            "-i",
                            hosts.toString(),
                            "-F",
                            cluster.sshConfig().toString(),
                            "--policy",
                            policy.toString()))
                    .id();
            assertThat(program.run("undo", id, "--check").out()).contains("hosts.yml");
            cluster.node(1).file(ROOT_LOGIN, cluster.node(1).read(ROOT_LOGIN) + "# edited\n");

            assertThat(program.run("undo", id, "--check").out()).doesNotContain("hosts.yml");
        }
    }

    @Test
    void clusterChangeIsUndoneWithoutTheMemberThatAppliedIt() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.share("/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: 0\n");
            String id = journal(fix(cluster, "--checks", "firewall.enabled")).id();
            cluster.remove(cluster.node(1));
            Files.writeString(cluster.inventory(), "all:\n  hosts:\n    pve2:\n    pve3:\n");

            Invocation undo = run(cluster, "undo", id, "--check");

            assertThat(undo.code()).as(undo.out()).isZero();
            assertThat(undo.out()).contains("cluster.fw", "pve2").doesNotContain("pve1");
        }
    }

    @Test
    void olderListWithoutAMemberIsRefusedInThePlan() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.withDemoFaults()
                    .node(1)
                    .file(
                            ROOT_LOGIN,
                            "PermitRootLogin no\nMatch Address 192.0.2.11,192.0.2.12\n    PermitRootLogin prohibit-password\n");
            String id = journal(fix(cluster, "--checks", "sshd.root-login", "-l", "pve1"))
                    .id();

            Invocation undo = run(cluster, "undo", id, "--check");

            assertThat(undo.code()).as(undo.out()).isEqualTo(1);
            assertThat(undo.out()).contains("pve3");
        }
    }
}
