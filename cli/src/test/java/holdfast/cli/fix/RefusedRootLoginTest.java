package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The advice for a refused login of root. */
@Tag("integration")
final class RefusedRootLoginTest {

    private static String run(Path directory, SimulatedCluster cluster, String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(TokenNodes.with(cluster));
        return Program.in(directory).run(words).out();
    }

    @Test
    void namesTheRunThatDisabledIt(@TempDir Path directory) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1)
                    .without("/etc/ssh/sshd_config.d/00-root.conf")
                    .file("/etc/ssh/sshd_config", "Include sshd_config.d/*.conf\nPermitRootLogin yes\nUsePAM yes\n");
            run(directory, cluster, "fix --yes --checks sshd.root-login");
            cluster.node(1).fault(new Fault.RefuseLogins());

            String scan = "scan --checks time.skew --format json -e ansible_user=";
            assertThat(run(directory, cluster, scan + "root"))
                    .containsPattern("permission denied \\(.*\\): run \\S+ disabled root's SSH login");
            assertThat(run(directory, cluster, scan + "ops"))
                    .contains("permission denied")
                    .doesNotContain("disabled root");
        }
    }
}
