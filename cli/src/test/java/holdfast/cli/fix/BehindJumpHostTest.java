package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.lab.embedded.PracticeCluster;
import holdfast.lab.embedded.PracticeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.forward.AcceptAllForwardingFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A fix holds a tunnel for each node, and needs another one before the node's timer runs out. */
final class BehindJumpHostTest extends OwnState {

    /** With so long a ConnectTimeout nobody is let in because all stand still. */
    @Test
    @Timeout(300)
    void moreNodesThanTunnelsAreFixedAndProved() throws IOException {
        int[] sizes = new int[18];
        Arrays.fill(sizes, 1);
        AtomicInteger logins = new AtomicInteger();
        KeyPair key = PracticeNode.newKey();
        try (PracticeCluster fleet = PracticeCluster.fleet(sizes);
                SshServer gate = SshServer.setUpDefaultServer()) {
            gate.setHost("127.0.0.1");
            gate.setKeyPairProvider(KeyPairProvider.wrap(key));
            gate.setPublickeyAuthenticator((user, offered, session) -> logins.incrementAndGet() > 0);
            gate.setForwardingFilter(AcceptAllForwardingFilter.INSTANCE);
            gate.start();
            Files.writeString(
                    fleet.sshConfig(),
                    "ProxyJump 127.0.0.1:%d\nConnectTimeout 600\n".formatted(gate.getPort()),
                    StandardOpenOption.APPEND);
            Files.writeString(
                    fleet.directory().resolve("known_hosts"),
                    "[127.0.0.1]:%d %s\n".formatted(gate.getPort(), PublicKeyEntry.toString(key.getPublic())),
                    StandardOpenOption.APPEND);
            fleet.nodes().forEach(node -> node.file("/state/pveproxy", "inactive"));

            Invocation run = FixBench.fix(fleet, "--checks", "pveproxy.listening");

            assertThat(run.code()).as(run.out() + run.err()).isZero();
            assertThat(fleet.nodes())
                    .allMatch(node -> node.read("/state/pveproxy").strip().equals("active"));
            assertThat(logins).hasPositiveValue();
        }
    }
}
