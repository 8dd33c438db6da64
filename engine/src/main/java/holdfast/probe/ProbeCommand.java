package holdfast.probe;

import java.time.Duration;

/**
 * One command of the collection script.
 *
 * @param name unique among all probes, in lowercase with dots and dashes: {@code sshd.effective}
 * @param command POSIX shell text, with every external value quoted by {@code Shell.quote}
 * @param limit its timeout on the node
 * @param recall how its previous output can be reused
 * @param before the value of the variable {@code before}; may be empty
 */
public record ProbeCommand(String name, String command, Duration limit, CacheMode recall, String before) {

    public ProbeCommand {
        if (!name.matches("[a-z0-9][a-z0-9.-]*")) {
            throw new IllegalArgumentException("invalid probe name: " + name);
        }
        if (limit.isNegative() || limit.isZero() || limit.compareTo(Duration.ofMinutes(2)) > 0) {
            throw new IllegalArgumentException("a probe's timeout must be positive and at most two minutes");
        }
    }

    /** Creates a command that runs on every collection. */
    public ProbeCommand(String name, String command, Duration limit) {
        this(name, command, limit, CacheMode.NOTHING, "");
    }

    /** Returns the command to send, with a value for {@code before}. */
    public ProbeCommand given(String words) {
        return new ProbeCommand(name, command, limit, CacheMode.NOTHING, words);
    }
}
