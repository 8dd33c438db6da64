package holdfast.cli.fix;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.process.Subprocess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;

/** A project directory, which {@link #init} makes a Git repository. */
record Clone(Path directory) {

    Clone init() {
        git("init", "-q", "-b", "main");
        return this;
    }

    Clone write(String name, String text) {
        try {
            Path file = directory.resolve(name);
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            Files.writeString(file, text);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Clone policy(String text) {
        return write("policy.yml", text);
    }

    /** Commits all files, and returns the commit's ID. */
    String commit() {
        git("add", "-A");
        git("commit", "-q", "--allow-empty", "-m", "Change the project");
        return git("rev-parse", "HEAD");
    }

    Clone cloneAs(String name, String... options) {
        Path copy = directory.resolveSibling(name);
        List<String> words = new ArrayList<>(List.of("clone", "-q"));
        words.addAll(List.of(options));
        words.addAll(List.of("file://" + directory, copy.toString()));
        git(words.toArray(String[]::new));
        return new Clone(copy);
    }

    String git(String... words) {
        List<String> command = new ArrayList<>(
                List.of("git", "-C", directory.toString(), "-c", "user.name=Ann", "-c", "user.email=ann@example.com"));
        command.addAll(List.of(words));
        ProcessBuilder git = new ProcessBuilder(command);
        git.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        try {
            Subprocess.Result result = Subprocess.run(git, Duration.ofMinutes(1), 10_000, 10_000);
            assertThat(result.exitStatus())
                    .as(new String(result.errors(), UTF_8))
                    .isZero();
            return new String(result.output(), UTF_8).strip();
        } catch (IOException | InterruptedException | TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }
}
