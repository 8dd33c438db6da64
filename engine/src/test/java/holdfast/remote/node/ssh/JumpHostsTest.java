package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.remote.node.Connection;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Concurrent connections through a real sshd used as a jump host. */
@Tag("openssh")
@Timeout(120)
final class JumpHostsTest {

    private final Deque<Connection> open = new ArrayDeque<>();

    @Test
    void sessionLimitsOfJumpHostDoNotBlock(@TempDir Path home) throws Exception {
        try (OpenSsh gate = OpenSsh.started(home, "MaxSessions 1", "MaxStartups 2");
                OpenSsh node = behind(gate);
                SshConnector connector = SshConnector.of(gate.options())) {
            connectUntil(connector, node, () -> open.size() == TunnelLimiter.MIN_LIMIT + 5);
            assertThat(gate.log()).containsOnlyOnce("Accepted publickey");

            assertThatThrownBy(() -> connect(connector, 1)).hasMessageContaining("cannot reach");
            assertThat(gate.log()).as("a host that is down is tried once").containsOnlyOnce("port 1: failed");
        }
    }

    @Test
    void connectionRefusedUnderLoadIsRetried(@TempDir Path home) throws Exception {
        try (OpenSsh gate = OpenSsh.started(home);
                OpenSsh node = behind(gate);
                SshConnector connector = SshConnector.of(gate.options())) {
            gate.limitFiles(24);
            connectUntil(connector, node, () -> gate.log().contains("Too many open files"));
            assertThat(open.getLast().execute(OpenSsh.command("true")).exit()).hasValue(0);
        }
    }

    private static OpenSsh behind(OpenSsh gate) throws Exception {
        OpenSsh node = new OpenSsh(gate.home);
        node.start();
        gate.write(".ssh/config", "Host pve1\n HostName 127.0.0.1\n ProxyJump 127.0.0.1:" + gate.port);
        gate.write(
                ".ssh/known_hosts", "%s %3$s\n%s %3$s".formatted(gate.name(), node.name(), gate.key("host_ed25519")));
        return node;
    }

    private void connectUntil(SshConnector connector, OpenSsh node, Callable<Boolean> isEnough) throws Exception {
        for (int connections = 0; !isEnough.call(); connections++) {
            assertThat(connections).as("connections").isLessThan(150);
            connect(connector, node.port);
        }
    }

    /** Logs in and keeps the connection open until a later one has to wait. */
    private void connect(SshConnector connector, int port) throws NodeException {
        open.add(connector.open(OpenSsh.target("pve1", port), phase -> {
            while (phase == Phase.WAIT && !open.isEmpty()) {
                open.remove().close();
            }
        }));
    }
}
