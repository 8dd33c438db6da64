package holdfast.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs a class in a separate JVM, for settings that can only be applied at startup. */
public final class ForkedJvm {

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private ForkedJvm() {}

    /** Runs a test class with a JVM option and returns its output lines. */
    public static List<String> run(String option, Class<?> main, String... arguments) throws IOException {
        return run(List.of(JAVA, option), main, arguments);
    }

    /** Runs a test class with a limit on open files. */
    public static List<String> withFiles(int limit, Class<?> main, String... arguments) throws IOException {
        return run(List.of("prlimit", "--nofile=" + limit, JAVA), main, arguments);
    }

    /** Runs a test class with an environment variable, given as {@code NAME=value}. */
    public static List<String> withVariable(String variable, Class<?> main, String... arguments) throws IOException {
        return run(List.of("env", variable, JAVA), main, arguments);
    }

    private static List<String> run(List<String> java, Class<?> main, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of(
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return new String(process.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
    }
}
