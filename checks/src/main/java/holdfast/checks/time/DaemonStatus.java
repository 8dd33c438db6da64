package holdfast.checks.time;

import java.util.OptionalDouble;

/**
 * The status that one time daemon reports.
 *
 * @param state the fingerprint key for this status
 * @param offsetMillis the clock's offset from its source; empty if the daemon does not report it
 * @param source the source's name or address; may be empty
 * @param detail what is wrong, or the command that reported the status
 */
record DaemonStatus(String state, OptionalDouble offsetMillis, String source, String detail) {

    private static final String SYNCHRONIZED = "synchronized";

    static DaemonStatus synchronizedTo(String source, String command) {
        return new DaemonStatus(SYNCHRONIZED, OptionalDouble.empty(), source, command);
    }

    static DaemonStatus fault(String state, String detail) {
        return new DaemonStatus(state, OptionalDouble.empty(), "", detail);
    }

    DaemonStatus withSource(String name) {
        return new DaemonStatus(state, offsetMillis, name, detail);
    }

    DaemonStatus withOffset(OptionalDouble millis) {
        return new DaemonStatus(state, millis, source, detail);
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
