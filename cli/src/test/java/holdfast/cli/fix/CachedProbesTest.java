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

/** Which outputs of today's scan a fix reuses. */
@Tag("integration")
final class CachedProbesTest extends OwnState {

    private static final String CHECKS = "--checks=sshd.root-login,host.package-integrity,updates.possible";
    private static final String JSON = "--format=json";

    private static List<String> datedChecks(Invocation run) {
        return run.json().findParents("check").stream()
                .filter(finding -> finding.path("message").asString("").contains("as of "))
                .map(finding -> finding.path("check").asString())
                .toList();
    }

    @Test
    void onlyChecksWithoutAFixUseCachedOutput() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            run(cluster, "scan", CHECKS);

            assertThat(datedChecks(run(cluster, "scan", CHECKS, JSON)))
                    .containsExactlyInAnyOrder("host.package-integrity", "updates.possible");
            assertThat(datedChecks(run(cluster, "fix", "--check", CHECKS, JSON)))
                    .containsExactly("host.package-integrity");
        }
    }

    @Test
    void fixWithOwnTemplatesUsesNoCachedOutput() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            Path templates = Files.createDirectory(directory.resolve("templates"));
            run(cluster, "scan", CHECKS);

            assertThat(datedChecks(fix(cluster, CHECKS, JSON, "--templates=" + templates)))
                    .isEmpty();
            assertThat(cluster.node(1).has(ROOT_LOGIN)).isTrue();
        }
    }

    @Test
    void closingScanRunsAProbeAgainIfItsInputsHaveChangedDuringTheFix() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            SimulatedNode node = cluster.node(1);
            // This file is an input of the probe, and appears when the fix writes the target of the link.
            node.link("/etc/crontab", "ssh/sshd_config.d/" + Path.of(ROOT_LOGIN).getFileName())
                    .without(ROOT_LOGIN);
            run(cluster, "scan", CHECKS);
            node.file("/state/dpkg-verify", "??5??????   /usr/sbin/sshd\n");

            assertThat(run(cluster, "fix", "--check", CHECKS, JSON).out()).doesNotContain("/usr/sbin/sshd");
            assertThat(fix(cluster, CHECKS, JSON).out()).contains("/usr/sbin/sshd");
        }
    }
}
