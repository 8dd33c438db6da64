package holdfast.node.ssh;

import holdfast.process.Subprocess;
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
final class MatchCommands {

    private static final String USUAL_SHELL = "/bin/sh";

    private final SshEnvironment environment;
    private final Duration limit;
    private final Map<String, Answer> answers = new ConcurrentHashMap<>();

    MatchCommands(SshEnvironment environment, Duration limit) {
        this.environment = environment;
        this.limit = limit;
    }

    /** The cached result of a command. */
    private static final class Answer {
        private final ReentrantLock lock = new ReentrantLock();
        private @Nullable Boolean succeeded;
        private @Nullable SshConfigException problem;
    }

    /** Whether the command's exit status is 0. */
    boolean succeeds(String command, SshConfigLine line) throws SshConfigException, InterruptedException {
        Answer answer = answers.computeIfAbsent(command, key -> new Answer());
        answer.lock.lockInterruptibly();
        try {
            if (answer.problem != null) {
                throw answer.problem;
            }
            Boolean known = answer.succeeded;
            if (known == null) {
                known = run(command, line);
                answer.succeeded = known;
            }
            return known;
        } catch (SshConfigException e) {
            answer.problem = e;
            throw e;
        } finally {
            answer.lock.unlock();
        }
    }

    private boolean run(String command, SshConfigLine line) throws SshConfigException, InterruptedException {
        String shell = environment.variable().apply("SHELL").orElse(USUAL_SHELL);
        if (!Files.isExecutable(Path.of(shell))) {
            throw line.mistake("exec: cannot run the shell %s: set SHELL to a valid shell".formatted(shell));
        }
        ProcessBuilder program = new ProcessBuilder(shell, "-c", command)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        try (Subprocess process = Subprocess.start(program)) {
            return process.waitFor(limit) == 0;
        } catch (TimeoutException e) {
            throw line.mistake("exec timed out after %s: test the command manually, or limit it with timeout(1)"
                    .formatted(SshConnector.seconds(limit)));
        } catch (IOException e) {
            throw line.mistake("exec failed to start: " + e.getMessage());
        }
    }
}
