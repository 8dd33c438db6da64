package holdfast.cli.console;

import holdfast.schedule.Schedule;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;

/** Where holdfast keeps what it has to remember, as the XDG base directory specification wants it. */
public final class StateDirectory {

    private StateDirectory() {}

    /** The state directory of the user who started this process, unless the property {@code holdfast.state} names one. */
    static Path ofProcess() {
        String chosen = System.getProperty("holdfast.state", "");
        return chosen.isEmpty() ? of(System.getenv()) : Path.of(chosen);
    }

    /**
     * {@code $XDG_STATE_HOME/holdfast} when that is an absolute path, else {@code ~/.local/state/holdfast}; a schedule's own
     * for {@code XDG_STATE_HOME=/var/lib}, which its unit sets.
     *
     * @throws UsageError when neither variable names a directory
     */
    public static Path of(Map<String, String> environment) {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        try {
            // The specification wants relative paths to be ignored.
            if (!state.isEmpty() && Path.of(state).isAbsolute()) {
                Path own = Path.of(state).resolve("holdfast");
                // There fixes of this machine keep root's files; a schedule's state is beside them.
                return own.equals(Schedule.FIXES) && Files.isDirectory(Schedule.OWN_STATE) ? Schedule.OWN_STATE : own;
            }
            if (!home.isEmpty() && Path.of(home).isAbsolute()) {
                return Path.of(home).resolve(".local/state/holdfast");
            }
        } catch (InvalidPathException e) {
            throw new UsageError("HOME or XDG_STATE_HOME is not a path: " + e.getMessage());
        }
        throw new UsageError("there is no place to remember runs: set HOME or XDG_STATE_HOME to an absolute path");
    }
}
