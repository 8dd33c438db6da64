package holdfast.node;

import java.time.Duration;
import java.util.List;

/**
 * One remote command.
 *
 * @param line what the login shell gets: our own text, one line, nothing that shells understand differently
 * @param input bytes for its standard input, one behind the other, which is then closed; what many nodes get is there once
 * @param marker bytes whose first sight in standard output is timed; empty for none
 * @param onMarker is run at that sight, by whichever thread has it; it must not wait
 * @param outputLimit how many bytes of standard output are kept before the command is cut off
 * @param deadline how long it may take from start to exit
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
