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
 * The commands of {@code Match exec}, run as ssh runs them: by the user's shell, without input, their output shown to
 * nobody. Each distinct one runs once, however many hosts ask.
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

    /** One command's answer, from the first who asked. */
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
            throw line.mistake("exec needs the shell %s, which cannot be run: set SHELL".formatted(shell));
        }
        ProcessBuilder program = new ProcessBuilder(shell, "-c", command)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        try (Subprocess process = Subprocess.start(program)) {
            return process.waitFor(limit) == 0;
        } catch (TimeoutException e) {
            throw line.mistake("exec did not finish within %s: run its command by hand, or end it with timeout(1)"
                    .formatted(SshConnector.seconds(limit)));
        } catch (IOException e) {
            throw line.mistake("exec cannot be run: " + e.getMessage());
        }
    }
}
