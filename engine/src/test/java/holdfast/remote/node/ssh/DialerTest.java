package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.Target;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The connect timeout only counts time spent waiting for the host. */
@Timeout(60)
final class DialerTest {

    private static final Duration LIMIT = Duration.ofSeconds(2);

    @TempDir
    Path home;

    @Test
    @Tag("integration")
    void clientStartupDoesNotCountTowardTimeout() throws Exception {
        Transport[] started = new Transport[1];
        SshEnvironment environment = new SshEnvironment(home, "me", name -> Optional.empty());
        SshConfigContext around = new SshConfigContext(
                environment, (name, family) -> false, new MatchCommands(environment, LIMIT), notice -> {});
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Resolver resolver = new Resolver()) {
            HostSettings host = new SshConfigs(List.of(), around)
                    .resolve(new Target(
                            "pve1",
                            "127.0.0.1",
                            OptionalInt.of(server.getLocalPort()),
                            Optional.empty(),
                            Optional.empty(),
                            false,
                            false));
            PausableDeadline deadline = new PausableDeadline(LIMIT);
            Dialer dialer = new Dialer(resolver, LIMIT, () -> {
                // Simulate a busy machine.
                while (deadline.left().isPositive()) {
                    LockSupport.parkNanos(deadline.left().toNanos());
                }
                started[0] = Transport.start(new HostKeyVerifier(HostKeys.STRICT, Optional.empty()), notice -> {});
                return started[0];
            });

            JumpHosts.Opened opened = dialer.dial(
                    host,
                    dialer.resolve(host),
                    () -> new ConnectionContext(host, new HostKeyScan("ssh-ed25519")),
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
