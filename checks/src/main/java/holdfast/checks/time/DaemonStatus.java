package holdfast.checks.time;

import java.util.OptionalDouble;
import java.util.regex.Pattern;

/**
 * The status that one time daemon reports.
 *
 * @param state the fingerprint key for this status
 * @param offsetMillis the clock's offset from its source; empty if the daemon does not report it
 * @param source the source's name or address; may be empty
 * @param detail what is wrong, or the command that reported the status
 * @param restsOnLocalClock whether the source is the only server in use, and runs on its own clock
 */
record DaemonStatus(
        String state, OptionalDouble offsetMillis, String source, String detail, boolean restsOnLocalClock) {

    private static final String SYNCHRONIZED = "synchronized";

    /** The address 127.127.1.x of chrony and ntpd, or the name LOCL of Windows, in each client's notation. */
    private static final Pattern LOCAL_CLOCK =
            Pattern.compile("7F7F01[0-9A-F]{2}|127[.]127[.]1[.]\\d+|LOCAL[(]\\d+[)]|4C4F434C|[.]?LOCL[.]?");

    static DaemonStatus synchronizedTo(String source, String command) {
        return new DaemonStatus(SYNCHRONIZED, OptionalDouble.empty(), source, command, false);
    }

    static DaemonStatus fault(String state, String detail) {
        return new DaemonStatus(state, OptionalDouble.empty(), "", detail, false);
    }

    DaemonStatus withSource(String name) {
        return new DaemonStatus(state, offsetMillis, name, detail, restsOnLocalClock);
    }

    DaemonStatus withOffset(OptionalDouble millis) {
        return new DaemonStatus(state, millis, source, detail, restsOnLocalClock);
    }

    /** Adds the reference ID that the only server in use reports; empty if there are several, or it is not known. */
    DaemonStatus withServerReference(String id) {
        return new DaemonStatus(
                state, offsetMillis, source, detail, LOCAL_CLOCK.matcher(id).matches());
    }

    /** Whether the daemon is synchronized to a source other than its own clock. */
    boolean isSynchronized() {
        return state.equals(SYNCHRONIZED);
    }

    String describe() {
        String offset = offsetMillis.isPresent() ? "%.3f ms".formatted(offsetMillis.getAsDouble()) : "not reported";
        return "%s, source %s, offset %s".formatted(detail, source.isEmpty() ? "none" : source, offset);
    }
}
