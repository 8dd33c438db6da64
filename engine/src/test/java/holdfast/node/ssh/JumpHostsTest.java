package holdfast.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.node.Connection;
import holdfast.node.NodeException;
import holdfast.node.Phase;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How many nodes are visited at a time through a real sshd. */
@Tag("openssh")
@Timeout(120)
final class JumpHostsTest {

    private static final int NODES = 30;

    @Test
    void itsLimitOfSessionsHoldsNobodyUp(@TempDir Path home) throws Exception {
        try (OpenSsh gate = OpenSsh.started(home, "MaxSessions 1", "MaxStartups 2")) {
            assertThat(mostAtATime(gate)).isEqualTo(NODES);
            assertThat(gate.log()).containsOnlyOnce("Accepted publickey");
        }
    }

    @Test
    void whomItRefusesForTheirNumberGetsInLater(@TempDir Path home) throws Exception {
        try (OpenSsh gate = OpenSsh.started(home)) {
            gate.limitFiles(NODES);
            assertThat(mostAtATime(gate)).isBetween(Tunnels.FEW + 1, NODES - 1);
        }
    }

    /** Logs in to all nodes, and stays there until one has to wait. */
    private static int mostAtATime(OpenSsh gate) throws Exception {
        try (OpenSsh node = new OpenSsh(gate.home)) {
            node.start();
            gate.write(
                    ".ssh/config",
                    "Host pve1\n HostName 127.0.0.1\n Port %d\n ProxyJump 127.0.0.1:%d"
                            .formatted(node.port, gate.port));
            gate.write(
                    ".ssh/known_hosts",
                    "%s %3$s\n%s %3$s".formatted(gate.name(), node.name(), gate.key("host_ed25519")));
            try (SshConnector connector = SshConnector.of(gate.options())) {
                return mostAtATime(connector);
            }
        }
    }

    private static int mostAtATime(SshConnector connector) throws NodeException {
        Deque<Connection> open = new ArrayDeque<>();
        int most = 0;
        for (int i = 0; i < NODES; i++) {
            open.add(connector.open(OpenSsh.target("pve1", 0), phase -> {
                while (phase == Phase.WAIT && !open.isEmpty()) {
                    open.remove().close();
                }
            }));
            most = Math.max(most, open.size());
        }
        return most;
    }
}
