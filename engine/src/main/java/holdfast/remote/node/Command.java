package holdfast.remote.node;

import java.time.Duration;
import java.util.List;

/**
 * A remote command.
 *
 * @param line the command line for the login shell: a single line of our own text that all shells interpret the same
 *     way
 * @param input the parts of its standard input, which is closed after the last; nodes can share a part
 * @param marker bytes whose first occurrence in standard output is timed; empty for none
 * @param onMarker runs when the marker arrives, on any thread; must not block
 * @param outputLimit the number of bytes of standard output retained before the command is terminated
 * @param deadline the time limit from start to exit
 */
public record Command(
        String line, List<byte[]> input, byte[] marker, Runnable onMarker, long outputLimit, Duration deadline) {

    public Command {
        input = List.copyOf(input);
    }

    public Command(String line, byte[] input, byte[] marker, long outputLimit, Duration deadline) {
        this(line, List.of(input), marker, () -> {}, outputLimit, deadline);
    }
}
