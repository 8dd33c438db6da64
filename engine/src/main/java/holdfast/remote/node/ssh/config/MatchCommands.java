package holdfast.remote.node.ssh.config;

import holdfast.base.process.Subprocess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code Match exec} commands as ssh does: in the user's shell, with no input and with output discarded. Each
 * distinct command runs once, regardless of the number of hosts.
 */
public final class MatchCommands {

    private static final String DEFAULT_SHELL = "/bin/sh";

    private final SshEnvironment environment;
    private final Duration limit;
    private final Map<String, CachedResult> results = new ConcurrentHashMap<>();

    public MatchCommands(SshEnvironment environment, Duration limit) {
        this.environment = environment;
        this.limit = limit;
    }

    /** The cached result of a command. */
    private static final class CachedResult {
        private final ReentrantLock lock = new ReentrantLock();
        private @Nullable Boolean succeeded;
        private @Nullable SshConfigException problem;
    }

    /** Whether the command's exit status is 0. */
    boolean succeeds(String command, SshConfigLine line) throws SshConfigException, InterruptedException {
        CachedResult result = results.computeIfAbsent(command, key -> new CachedResult());
        result.lock.lockInterruptibly();
        try {
            if (result.problem != null) {
                throw result.problem;
            }
            Boolean known = result.succeeded;
            if (known == null) {
                known = run(command, line);
                result.succeeded = known;
            }
            return known;
        } catch (SshConfigException e) {
            result.problem = e;
            throw e;
        } finally {
            result.lock.unlock();
        }
    }

    private boolean run(String command, SshConfigLine line) throws SshConfigException, InterruptedException {
        String shell = environment.variable().apply("SHELL").orElse(DEFAULT_SHELL);
        if (!Files.isExecutable(Path.of(shell))) {
            throw line.error("exec: cannot run the shell %s: set SHELL to a valid shell".formatted(shell));
        }
        ProcessBuilder program = new ProcessBuilder(shell, "-c", command)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        try (Subprocess process = Subprocess.start(program)) {
            return process.waitFor(limit) == 0;
        } catch (TimeoutException e) {
            throw line.error("exec timed out after %s: test the command manually, or limit it with timeout(1)"
                    .formatted(Timeouts.seconds(limit)));
        } catch (IOException e) {
            throw line.error("exec failed to start: " + e.getMessage());
        }
    }
}
