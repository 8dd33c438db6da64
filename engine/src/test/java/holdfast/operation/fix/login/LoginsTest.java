package holdfast.operation.fix.login;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.session.Sessions;
import java.net.ConnectException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Which verification logins are retried. sshd penalizes the source address for a failed authentication, but not for a
 * failed connection.
 */
final class LoginsTest {

    private static final Target NODE = new Target(
            "pve1", "pve1.example.com", OptionalInt.empty(), Optional.of("ops"), Optional.empty(), true, false);

    /** A connector that always fails and counts the attempts. */
    private static final class FailingConnector implements Connector {
        private final NodeException failure;
        private final AtomicInteger attempts = new AtomicInteger();

        FailingConnector(Phase phase, Throwable cause, String why) {
            failure = new NodeException(cause, phase, "%s", why);
        }

        @Override
        public Connection open(Target target, Consumer<Phase> progress) throws NodeException {
            attempts.incrementAndGet();
            throw failure;
        }

        @Override
        public void close() {}
    }

    /** Returns the time elapsed on a simulated clock, which only advances between attempts. */
    private static Duration elapsed(FailingConnector connector, Duration window) throws InterruptedException {
        AtomicLong now = new AtomicLong();
        Logins logins = new Logins(
                new Sessions(connector, Optional.empty(), Clock.systemUTC()),
                now::get,
                millis -> now.addAndGet(Duration.ofMillis(millis).toNanos()));
        assertThat(logins.asRunUser(NODE, window.toNanos())).contains(connector.failure.why());
        return Duration.ofNanos(now.get());
    }

    @Test
    void refusedConnectionIsRetriedUntilDeadline() throws InterruptedException {
        FailingConnector connector =
                new FailingConnector(Phase.CONNECT, new ConnectException("Connection refused"), "connection refused");
        assertThat(elapsed(connector, Duration.ofSeconds(6))).isBetween(Duration.ofSeconds(6), Duration.ofSeconds(8));
        assertThat(connector.attempts).hasValueGreaterThan(3);
    }

    @Test
    void timeoutIsRetriedUntilDeadline() throws InterruptedException {
        FailingConnector connector =
                new FailingConnector(Phase.CONNECT, new TimeoutException(), "connection timed out after 10 s");
        assertThat(elapsed(connector, Duration.ofSeconds(5))).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(7));
    }

    @Test
    void failedAuthenticationIsNotRetried() throws InterruptedException {
        FailingConnector connector =
                new FailingConnector(Phase.AUTHENTICATE, new IllegalStateException(), "permission denied (publickey)");
        assertThat(elapsed(connector, Duration.ofSeconds(30))).isZero();
        assertThat(connector.attempts).hasValue(1);
    }
}
