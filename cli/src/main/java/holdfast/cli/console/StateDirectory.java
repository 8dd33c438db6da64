package holdfast.cli.console;

import holdfast.output.schedule.Schedule;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;

/** Locates holdfast's state directory according to the XDG Base Directory Specification. */
public final class StateDirectory {

    private StateDirectory() {}

    /** Returns the current user's state directory, unless the {@code holdfast.state} property overrides it. */
    static Path ofProcess() {
        String chosen = System.getProperty("holdfast.state", "");
        return chosen.isEmpty() ? of(System.getenv()) : Path.of(chosen);
    }

    /**
     * Returns {@code $XDG_STATE_HOME/holdfast} if that path is absolute, otherwise {@code ~/.local/state/holdfast}. For
     * {@code XDG_STATE_HOME=/var/lib}, which the schedule's unit sets, returns the schedule's state directory.
     *
     * @throws UsageError if neither variable names a directory
     */
    public static Path of(Map<String, String> environment) {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        try {
            // The specification requires relative paths to be ignored.
            if (!state.isEmpty() && Path.of(state).isAbsolute()) {
                Path own = Path.of(state).resolve("holdfast");
                // Fixes on this machine store root's files there, so the schedule uses a separate directory.
                return own.equals(Schedule.FIXES) && Files.isDirectory(Schedule.OWN_STATE) ? Schedule.OWN_STATE : own;
            }
            if (!home.isEmpty() && Path.of(home).isAbsolute()) {
                return Path.of(home).resolve(".local/state/holdfast");
            }
        } catch (InvalidPathException e) {
            throw new UsageError("HOME or XDG_STATE_HOME is not a valid path: " + e.getMessage());
        }
        throw new UsageError("cannot determine where to store runs: set HOME or XDG_STATE_HOME to an absolute path");
    }
}
