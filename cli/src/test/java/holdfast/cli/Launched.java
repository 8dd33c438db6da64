package holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The result of running the program in a separate process, as an unprivileged user.
 *
 * @param output standard output and standard error
 */
public record Launched(int code, String output) {

    /** Starts the program in a directory, from a shell that first runs {@code before}. */
    public static Launched in(Path directory, String before, String... words) throws IOException, InterruptedException {
        return in(List.of(), directory, before, words);
    }

    /**
     * Starts the program through a wrapper.
     *
     * @param wrapper a command that runs with the test's privileges and starts the rest
     */
    static Launched in(List<String> wrapper, Path directory, String before, String... words)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(OrdinaryUser.prefix());
        command.addAll(List.of("/bin/sh", "-c", before + "exec \"$@\"", "sh"));
        command.addAll(ProgramCopy.get()
                .command("-Dholdfast.program=./holdfast", "-Dholdfast.state=" + directory.resolve("state")));
        command.addAll(List.of(words));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("HOME", directory.toString());
        builder.environment().keySet().removeAll(List.of("GITLAB_CI", "GITHUB_ACTIONS"));
        builder.environment().keySet().removeIf(name -> name.startsWith("XDG_") || name.equals("TMPDIR"));
        OrdinaryUser.lend(directory, true);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            return new Launched(process.exitValue(), output);
        } finally {
            process.destroyForcibly();
            OrdinaryUser.lend(directory, false);
        }
    }
}
