package holdfast.probe;

import java.time.Duration;

/**
 * One command of the collecting script.
 *
 * @param name unique among all probes, lower case with dots and dashes: {@code sshd.effective}
 * @param command POSIX shell text; every value in it that is not ours went through {@code Shell.quote}
 * @param limit how long it may run on the node
 * @param recall what its last answer there is good for
 * @param before what it finds in the variable of that name; empty for nothing
 */
public record ProbeCommand(String name, String command, Duration limit, Recall recall, String before) {

    public ProbeCommand {
        if (!name.matches("[a-z0-9][a-z0-9.-]*")) {
            throw new IllegalArgumentException("not a probe name: " + name);
        }
        if (limit.isNegative() || limit.isZero() || limit.compareTo(Duration.ofMinutes(2)) > 0) {
            throw new IllegalArgumentException("a probe's limit is more than nothing and at most two minutes");
        }
    }

    /** One that is asked at every visit. */
    public ProbeCommand(String name, String command, Duration limit) {
        this(name, command, limit, Recall.NOTHING, "");
    }

    /** The same as it is sent with words in {@code before}. */
    public ProbeCommand given(String words) {
        return new ProbeCommand(name, command, limit, Recall.NOTHING, words);
    }
}
