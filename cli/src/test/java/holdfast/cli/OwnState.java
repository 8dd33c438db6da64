package holdfast.cli;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests that need a separate state directory. */
public abstract class OwnState {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    public Path directory;

    /** The program with a state directory inside {@link #directory}. */
    public Program program() {
        return Program.in(directory.resolve("state"));
    }
}
