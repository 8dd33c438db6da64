package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.embedded.CertificateAuthority;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class CertificateKeyFixTest {

    private static final String CERTIFICATE = "/etc/pve/local/pve-ssl.pem";
    private static final String CA_KEY = "/etc/pve/priv/pve-root-ca.key";

    @Test
    void nodeCertificateIsReissuedOnlyOnceTheCaKeyMatches(@TempDir Path state) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            SimulatedNode node = cluster.node(1)
                    .file("/etc/pve/local/pve-ssl.key", CertificateAuthority.OTHER_KEY)
                    .file(CA_KEY, "");
            String before = node.read(CERTIFICATE);
            List<String> fix = List.of(
                    "fix",
                    "--yes",
                    "--checks=certificate.*",
                    "--limit=pve1",
                    "-i",
                    cluster.inventory().toString(),
                    "-F",
                    cluster.sshConfig().toString());

            assertThat(Program.in(state).run(fix).out()).contains("pve-root-ca.key");
            assertThat(node.read(CERTIFICATE)).isEqualTo(before);

            node.file(CA_KEY, CertificateAuthority.MATCHING_KEY);
            Invocation fixed = Program.in(state).run(fix);
            assertThat(fixed.code()).as(fixed.out()).isZero();
            assertThat(node.read("/state/served.pem")).isNotEqualTo(before).isEqualTo(node.read(CERTIFICATE));
        }
    }
}
