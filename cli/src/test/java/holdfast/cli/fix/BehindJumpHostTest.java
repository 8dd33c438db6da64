package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.util.Collections;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.forward.AcceptAllForwardingFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A fix holds one tunnel per node, and needs a second one before the node's rollback timer expires. */
@Timeout(300)
@Tag("integration")
@Tag("exhaustive")
final class BehindJumpHostTest extends OwnState {

    /** One canary, ten nodes for the initial tunnel limit of a jump host, and two that must wait. */
    private static SimulatedCluster fleet() throws IOException {
        return SimulatedCluster.fleet(
                Collections.nCopies(13, 1).stream().mapToInt(size -> size).toArray());
    }

    /**
     * Starts the API on each node. The long ConnectTimeout prevents a waiting node from being admitted just because all
     * others are stalled.
     */
    private static Invocation fix(SimulatedCluster fleet) throws IOException {
        KeyPair key = SimulatedNode.newKey();
        try (SshServer jumpHost = SshServer.setUpDefaultServer()) {
            jumpHost.setHost("127.0.0.1");
            jumpHost.setKeyPairProvider(KeyPairProvider.wrap(key));
            jumpHost.setPublickeyAuthenticator((user, offered, session) -> true);
            jumpHost.setForwardingFilter(AcceptAllForwardingFilter.INSTANCE);
            jumpHost.start();
            Files.writeString(
                    fleet.sshConfig(),
                    "ProxyJump 127.0.0.1:%d\nConnectTimeout 600\n".formatted(jumpHost.getPort()),
                    StandardOpenOption.APPEND);
            Files.writeString(
                    fleet.directory().resolve("known_hosts"),
                    "[127.0.0.1]:%d %s\n".formatted(jumpHost.getPort(), PublicKeyEntry.toString(key.getPublic())),
                    StandardOpenOption.APPEND);
            fleet.nodes().forEach(node -> node.file("/state/pveproxy", "inactive"));
            return FixBench.fix(fleet, "--checks", "pveproxy.listening");
        }
    }

    /** With fast logins, the limit would grow to one tunnel per node. */
    @Test
    void moreNodesThanTunnelsAreFixedAndVerified() throws IOException {
        try (SimulatedCluster fleet = fleet()) {
            fleet.nodes().forEach(node -> node.fault(new Fault.SlowLogin()));
            Invocation run = fix(fleet);
            assertThat(run.code()).as(run.out() + run.err()).isZero();
            assertThat(fleet.nodes())
                    .allMatch(node -> node.read("/state/pveproxy").strip().equals("active"));
        }
    }

    @Test
    void nodeWaitingForTunnelIsSkippedWhenOthersFail() throws IOException, JournalException {
        try (SimulatedCluster fleet = fleet()) {
            fleet.nodes().stream().skip(1).forEach(node -> node.file("/state/pveproxy.broken", "Job failed\n"));
            Invocation run = fix(fleet);
            assertThat(FixBench.ended(FixBench.journal(run), State.NOT_TOUCHED))
                    .as(run.out())
                    .isNotEmpty();
            assertThat(fleet.nodes()).anyMatch(node -> !node.has("/var/lib/holdfast"));
        }
    }
}
