package holdfast.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** For what a JVM can be told only when it starts. */
public final class OwnJvm {

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private OwnJvm() {}

    /** The lines that a class of the tests prints. */
    public static List<String> run(String option, Class<?> main, String... arguments) throws IOException {
        return run(List.of(JAVA, option), main, arguments);
    }

    /** The same where it may have so many files open. */
    public static List<String> withFiles(int most, Class<?> main, String... arguments) throws IOException {
        return run(List.of("prlimit", "--nofile=" + most, JAVA), main, arguments);
    }

    /** The same with an environment variable, given as {@code NAME=value}. */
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
