package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.config.HostKeys;
import holdfast.remote.node.ssh.config.HostSettings;
import holdfast.remote.node.ssh.config.MatchCommands;
import holdfast.remote.node.ssh.config.ProjectKeys;
import holdfast.remote.node.ssh.config.RouteOverrides;
import holdfast.remote.node.ssh.config.SshConfigContext;
import holdfast.remote.node.ssh.config.SshConfigs;
import holdfast.remote.node.ssh.config.SshEnvironment;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.io.IoConnectFuture;
import org.apache.sshd.common.io.IoConnector;
import org.apache.sshd.common.io.IoSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A busy controller must not make a host appear unreachable. */
@Timeout(60)
final class DialerTest {

    private static final Duration LIMIT = Duration.ofSeconds(2);

    @TempDir
    Path home;

    private HostSettings hostAt(ServerSocket server) throws Exception {
        SshEnvironment environment = new SshEnvironment(home, "me", name -> Optional.empty());
        SshConfigContext around = new SshConfigContext(
                environment, (name, family) -> false, new MatchCommands(environment, LIMIT), notice -> {});
        OptionalInt port = OptionalInt.of(server.getLocalPort());
        return new SshConfigs(List.of(), around, RouteOverrides.NONE)
                .resolve(new Target("pve1", "127.0.0.1", port, Optional.empty(), Optional.empty(), false, false));
    }

    @Test
    void connectionThatEndsBeforeTheCallerResumesKeepsItsSession() throws Exception {
        SshTransport transport =
                SshTransport.start(new HostKeyVerifier(HostKeys.STRICT, ProjectKeys.NONE), notice -> {});
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            SocketAddress address = server.getLocalSocketAddress();
            ConnectionContext context = new ConnectionContext(hostAt(server), new HostKeyScan(Set.of("ssh-ed25519")));
            IoConnector connector = (IoConnector) transport.service();
            IoConnectFuture connecting = connector.connect(address, context.attributes(), null);
            connecting.await();
            IoSession connection = connecting.getSession();
            connection.close(true).await();

            ClientSession session =
                    SshTransport.sessionOf(connecting, address, context).get();

            assertThat(session.getIoSession()).isSameAs(connection);
            assertThat(session.getConnectAddress()).isEqualTo(address);
        } finally {
            transport.stop();
        }
    }

    @Test
    @Tag("integration")
    void clientStartupDoesNotCountTowardTimeout() throws Exception {
        SshTransport[] started = new SshTransport[1];
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Resolver resolver = new Resolver()) {
            HostSettings host = hostAt(server);
            PausableDeadline deadline = new PausableDeadline(LIMIT);
            Dialer dialer = new Dialer(resolver, LIMIT, () -> {
                // Simulate a busy machine.
                while (deadline.left().isPositive()) {
                    LockSupport.parkNanos(deadline.left().toNanos());
                }
                started[0] = SshTransport.start(new HostKeyVerifier(HostKeys.STRICT, ProjectKeys.NONE), notice -> {});
                return started[0];
            });

            JumpHosts.Opened opened = dialer.dial(
                    host,
                    dialer.resolve(host),
                    () -> new ConnectionContext(host, new HostKeyScan(Set.of("ssh-ed25519"))),
                    deadline);

            assertThat(opened.session().isOpen()).isTrue();
            opened.session().close(true);
        } finally {
            if (started[0] != null) {
                started[0].stop();
            }
        }
    }

    @Test
    void remainingTimeIsNeverNegative() {
        PausableDeadline over = new PausableDeadline(Duration.ofSeconds(-1));

        assertThat(over.left()).isZero();
    }
}
