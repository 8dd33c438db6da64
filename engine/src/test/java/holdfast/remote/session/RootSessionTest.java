package holdfast.remote.session;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Execution;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class RootSessionTest {

    private static RootSession open(boolean isLost) throws NodeException {
        return RootSession.open(
                new NoOutputConnection("192.0.2.1:22", "root", true, Optional.empty(), isLost),
                new Target("pve1", "pve1", OptionalInt.empty(), Optional.empty(), Optional.empty(), false, false),
                Optional.empty(),
                Clock.systemUTC(),
                TimeFactor.NONE,
                phase -> {});
    }

    @Test
    void lostConnectionIsNotBlamedOnLoginShell() throws NodeException {
        try (RootSession session = open(/* isLost= */ true)) {
            assertThatThrownBy(() -> session.run("true", Duration.ofSeconds(1), 0))
                    .hasMessage("ended early; try again when pve1 is reachable");
        }
    }

    @Test
    void interruptIsNotBlamedOnLoginShell() throws NodeException {
        try (RootSession session = open(/* isLost= */ false)) {
            assertThatThrownBy(() -> session.run("true", Duration.ofSeconds(1), 0))
                    .hasMessageContaining("login shell");

            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> session.run("true", Duration.ofSeconds(1), 0))
                    .hasMessage("interrupted");
        } finally {
            Thread.interrupted();
        }
    }

    /** A connection whose commands end before they print anything. */
    private record NoOutputConnection(
            String address, String user, boolean byKey, Optional<HostKey> hostKey, boolean isLost)
            implements Connection {
        @Override
        public Execution execute(Command command) {
            return new Execution(
                    OptionalInt.empty(),
                    new byte[0],
                    new byte[0],
                    false,
                    "ended early",
                    0,
                    OptionalLong.empty(),
                    isLost);
        }

        @Override
        public void close() {
            // Nothing is open.
        }
    }
}
