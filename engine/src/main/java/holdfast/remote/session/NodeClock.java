package holdfast.remote.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Execution;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.Reading;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures a node's clock offset from the controller. The node prints its time after its input was sent and before its
 * output arrives, so the actual moment is between the two.
 */
final class NodeClock {

    /** At this uncertainty, two members' clocks can be compared against the default limit of 500 ms. */
    private static final double GOOD_ENOUGH_MILLIS = 125;

    /** A machine that is still busy after this many attempts is likely to stay busy. */
    private static final int TRIES = 4;

    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private NodeClock() {}

    /**
     * Computes the offset.
     *
     * @param printed the node's clock in seconds since 1970
     * @param start {@link System#nanoTime} at the moment {@code before}
     */
    static Reading<ClockOffset> offset(Optional<Double> printed, Execution execution, long start, Instant before) {
        if (printed.isEmpty() || execution.markerAtNanos().isEmpty()) {
            return Reading.unknown("the node's clock could not be read");
        }
        double startMillis = before.getEpochSecond() * 1e3 + before.getNano() / 1e6;
        double arrived = startMillis + (execution.markerAtNanos().getAsLong() - start) / 1e6;
        double sent = Math.min(arrived, startMillis + Math.max(0, execution.sentAtNanos() - start) / 1e6);
        double node = printed.get() * 1e3;
        return Reading.known(new ClockOffset(node - (sent + arrived) / 2, (arrived - sent) / 2));
    }

    /**
     * Measures again if the offset is too imprecise to compare members. On a busy machine, becoming root and starting a
     * long script take hundreds of milliseconds; a minimal command that prints the time is much faster.
     */
    static Reading<ClockOffset> refined(Reading<ClockOffset> first, Connection connection, Clock time) {
        Reading<ClockOffset> best = first;
        for (int i = 0; i < TRIES && uncertainty(best) > GOOD_ENOUGH_MILLIS; i++) {
            String nonce = RootSession.nonce();
            Instant before = time.instant();
            long start = System.nanoTime();
            try {
                Execution execution = connection.execute(new Command(
                        "/bin/sh -c 'read -r l; t=$(date +%s.%N); echo \"$l $t\"'",
                        (nonce + "\n").getBytes(US_ASCII), nonce.getBytes(UTF_8), 64 * 1024, DEADLINE));
                Matcher line = Pattern.compile(nonce + " (\\d{1,12}\\.\\d{1,9})\\n")
                        .matcher(new String(execution.stdout(), ISO_8859_1));
                Reading<ClockOffset> again = offset(
                        line.find() ? Optional.of(Double.valueOf(line.group(1))) : Optional.empty(),
                        execution,
                        start,
                        before);
                if (again.isKnown() && uncertainty(again) < uncertainty(best)) {
                    best = again;
                }
            } catch (NodeException e) {
                // Use the earlier measurement.
                return best;
            }
        }
        return best;
    }

    /** Returns 0 for a clock that could not be read, since retrying would not help. */
    private static double uncertainty(Reading<ClockOffset> reading) {
        return reading.map(ClockOffset::uncertaintyMillis).orElse(0.0);
    }
}
