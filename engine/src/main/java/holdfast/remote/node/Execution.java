package holdfast.remote.node;

import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The result of a remote command.
 *
 * @param exit the exit status; empty after a signal, a timeout or a lost connection
 * @param stdout standard output, at most {@link Command#outputLimit} bytes
 * @param stderr standard error, at most 64 KiB
 * @param truncated whether standard output exceeded its limit, which terminates the command
 * @param ended why the command ended early, as a sentence; null if it ran to completion
 * @param sentAtNanos {@link System#nanoTime} when the last byte of input was sent
 * @param markerAtNanos {@link System#nanoTime} when the marker first appeared in standard output
 * @param connectionLost whether a lost connection ended the command
 */
public record Execution(
        OptionalInt exit,
        byte[] stdout,
        byte[] stderr,
        boolean truncated,
        @Nullable String ended,
        long sentAtNanos,
        OptionalLong markerAtNanos,
        boolean connectionLost) {

    /** A result over a connection that is still open. */
    public Execution(
            OptionalInt exit,
            byte[] stdout,
            byte[] stderr,
            boolean truncated,
            @Nullable String ended,
            long sentAtNanos,
            OptionalLong markerAtNanos) {
        this(exit, stdout, stderr, truncated, ended, sentAtNanos, markerAtNanos, false);
    }
}
