package holdfast.remote.probe;

import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of a command on a node.
 *
 * @param exit the exit status, 0 to 255
 * @param stdout its standard output, decoded as UTF-8 with malformed bytes replaced
 * @param stderr its standard error, decoded likewise
 * @param truncated whether the output exceeded the size limit
 */
public record Output(int exit, String stdout, String stderr, boolean truncated) {

    public Output(int exit, String stdout, String stderr) {
        this(exit, stdout, stderr, false);
    }

    /** Decodes what a node printed; malformed UTF-8 becomes U+FFFD. */
    public static Output of(int exit, byte[] stdout, byte[] stderr, boolean truncated) {
        return new Output(
                exit,
                new String(stdout, StandardCharsets.UTF_8),
                new String(stderr, StandardCharsets.UTF_8),
                truncated);
    }

    /** Every output is compared with those of other nodes. With the C1 compiler, startsWith is faster than equals. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Output that
                && exit == that.exit
                && truncated == that.truncated
                && stdout.length() == that.stdout.length()
                && stdout.startsWith(that.stdout)
                && stderr.equals(that.stderr);
    }

    @Override
    public int hashCode() {
        return 31 * stdout.hashCode() + stderr.hashCode();
    }

    public boolean ok() {
        return exit == 0;
    }

    /** The lines of standard output, stripped, without the empty ones. */
    public Stream<String> lines() {
        return stdout.lines().map(String::strip).filter(line -> !line.isEmpty());
    }

    /** Returns a one-line error message. */
    public String errorMessage() {
        return Sections.firstMessage(stderr).orElse("exit status " + exit);
    }
}
