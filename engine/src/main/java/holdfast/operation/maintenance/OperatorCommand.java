package holdfast.operation.maintenance;

import holdfast.base.process.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/** Runs the command of {@code --run}, which may outlive holdfast, and finds it again. */
public final class OperatorCommand {

    /** The environment variable with the ID of the maintenance. */
    public static final String RUN_VARIABLE = "HOLDFAST_RUN";

    /** The outer shell ends only with the command, even after Ctrl-C. Standard output is reserved for the report. */
    private static final String WRAPPER = "trap : HUP INT TERM; /bin/sh -c \"$1\" >&2 </dev/null; exit";

    private static final Duration POLL = Duration.ofSeconds(1);

    private OperatorCommand() {}

    /** Returns the exit status. An interruption leaves the command running, because it may be writing firmware. */
    static int run(String origin, String command, Path directory, Map<String, String> variables, Pacing pacing)
            throws IOException, InterruptedException {
        ProcessBuilder program = new ProcessBuilder("/bin/sh", "-c", WRAPPER, marker(origin), command)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        program.environment().putAll(variables);
        Subprocess running = Subprocess.start(program);
        while (true) {
            try {
                return running.waitFor(POLL);
            } catch (TimeoutException e) {
                pacing.checkInterrupt();
            }
        }
    }

    private static String marker(String origin) {
        return "holdfast-run-" + origin;
    }

    /** Describes each command of this maintenance that is still running on this machine. */
    public static List<String> stillRunning(String origin) {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains(WRAPPER + " " + marker(origin)))
                .map(process ->
                        "the --run command is still running as process %d; wait for it or end it before you resume or abort the run"
                                .formatted(process.children()
                                        .findFirst()
                                        .orElse(process)
                                        .pid()))
                .toList();
    }
}
