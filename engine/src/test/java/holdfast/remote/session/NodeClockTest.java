package holdfast.remote.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Execution;
import holdfast.remote.node.HostKey;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.Reading;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Load on the controller does not prevent the comparison of member clocks. */
final class NodeClockTest {

    private static final Instant NOW = Instant.parse("2026-12-17T12:00:00Z");

    /** A connection that returns the time after each of the given delays, in milliseconds. */
    private static final class SlowConnection implements Connection {
        private final Deque<Long> millis;
        private int queries;

        SlowConnection(Long... millis) {
            this.millis = new ArrayDeque<>(List.of(millis));
        }

        @Override
        public Execution execute(Command command) {
            queries++;
            long sent = System.nanoTime();
            String line =
                    new String(command.input().get(0), UTF_8).strip() + " " + NOW.getEpochSecond() + ".000000000\n";
            return new Execution(
                    OptionalInt.of(0),
                    line.getBytes(UTF_8),
                    new byte[0],
                    false,
                    null,
                    sent,
                    OptionalLong.of(sent + millis.remove() * 1_000_000));
        }

        @Override
        public String address() {
            return "192.0.2.1:22";
        }

        @Override
        public String user() {
            return "root";
        }

        @Override
        public boolean byKey() {
            return true;
        }

        @Override
        public Optional<HostKey> hostKey() {
            return Optional.empty();
        }

        @Override
        public void close() {
            // Nothing is open.
        }
    }

    private static double uncertainty(double first, SlowConnection connection) {
        Reading<ClockOffset> clock = NodeClock.refined(
                Reading.known(new ClockOffset(0, first)), connection, Clock.fixed(NOW, ZoneOffset.UTC));
        assertThat(clock).isInstanceOf(Reading.Known.class);
        return ((Reading.Known<ClockOffset>) clock).value().uncertaintyMillis();
    }

    @Test
    void impreciseMeasurementIsRepeatedUntilPrecise() {
        SlowConnection connection = new SlowConnection(900L, 600L, 40L, 1L);

        assertThat(uncertainty(400, connection)).isEqualTo(20);
        assertThat(connection.queries).isEqualTo(3);
    }

    @Test
    void bestOfLimitedAttemptsIsUsed() {
        assertThat(uncertainty(400, new SlowConnection(900L, 600L, 700L, 1000L)))
                .isEqualTo(300);
    }

    @Test
    void preciseMeasurementIsNotRepeated() {
        SlowConnection connection = new SlowConnection();

        assertThat(uncertainty(30, connection)).isEqualTo(30);
        assertThat(connection.queries).isZero();
    }
}
