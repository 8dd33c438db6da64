package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.ROOT_LOGIN;
import static holdfast.cli.fix.FixBench.fix;
import static holdfast.cli.fix.FixBench.run;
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

@Tag("integration")
final class KeptLoginsTest extends OwnState {

    private static final String CHECK = "sshd.root-login";

    @Test
    void migrationNetworkThatIsAddedLaterIsAdmittedByAddress() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            for (int i = 1; i <= 2; i++) {
                SimulatedNode node = cluster.node(i);
                node.file("/etc/pve/datacenter.cfg", "migration: secure,network=10.9.0.0/24\n")
                        .file(
                                "/state/addresses",
                                node.read("/state/addresses")
                                        + "9: eno2    inet 10.9.0.1%d/24 scope global eno2\n".formatted(i))
                        .file("/state/ssh-10.9.0.12", "ssh: connect to host 10.9.0.12 port 22: Connection timed out\n");
            }
            Invocation logins = run(cluster, "scan", "--checks", "cluster.member-login");
            assertThat(logins.code()).as(logins.out()).isOne();
            assertThat(logins.out()).contains("10.9.0.0/24");

            Invocation fixed = fix(cluster, "--checks", CHECK);

            assertThat(fixed.code()).as(fixed.out()).isZero();
            assertThat(cluster.node(1).read(ROOT_LOGIN)).contains(",10.9.0.11,10.9.0.12\n");
            assertThat(run(cluster, "scan", "--checks", CHECK, "-l", "pve1").code())
                    .isEqualTo(3);
        }
    }

    @Test
    void templateThatOmitsAListedLoginIsRefused(@TempDir Path directory) throws IOException {
        Path policy = Files.writeString(directory.resolve("policy.yml"), "sshd: { root_login_from: [203.0.113.40] }");
        Path templates = Files.createDirectories(directory.resolve("templates/sshd"));
        Files.writeString(templates.resolve("root-login.conf.ftl"), "PermitRootLogin ${rootLogin}\n");
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            var before = FixBench.configuration(cluster.node(1));

            Invocation refused = fix(
                    cluster,
                    "--checks",
                    CHECK,
                    "--policy",
                    policy.toString(),
                    "--templates",
                    directory.resolve("templates").toString());

            assertThat(refused.code()).as(refused.out() + refused.err()).isOne();
            assertThat(refused.out()).contains("root-login.conf.ftl", "203.0.113.40");
            assertThat(FixBench.configuration(cluster.node(1))).isEqualTo(before);
            assertThat(fix(cluster, "--checks", CHECK, "--policy", policy.toString())
                            .code())
                    .isZero();
        }
    }

    @Test
    void undoNamesBothSourcesAndNeverEndsItsOwnLogin(@TempDir Path directory) throws IOException {
        Path policy = directory.resolve("policy.yml");
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            for (String source : List.of("203.0.113.40", "127.0.0.1")) {
                Files.writeString(policy, "sshd: { root_login_from: [%s] }".formatted(source));
                assertThat(fix(cluster, "--checks", CHECK, "--policy", policy.toString())
                                .code())
                        .isZero();
            }
            assertThat(run(cluster, "undo", "last", "--check").out())
                    .containsPattern("ends .* from 127.0.0.1")
                    .containsPattern("grants .* from 203.0.113.40");
            Invocation refused = run(cluster, "undo", "last", "--yes", "-e", "ansible_user=root");
            assertThat(refused.code()).as(refused.out() + refused.err()).isOne();
            assertThat(refused.out()).containsIgnoringWhitespaces("as root from 127.0.0.1");
            assertThat(cluster.node(1).read(ROOT_LOGIN)).doesNotContain("203.0.113.40");
        }
    }
}
