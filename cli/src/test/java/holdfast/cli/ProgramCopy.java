package holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the program that every user can read, for the tests that start it as a process. Maven runs the tests before it
 * builds the JAR, so the copy is made from the class path. It has a startup cache like the launcher's, which halves the
 * CPU time of a short scan. All tests of a JVM share one copy.
 *
 * @param jars the class path
 */
public record ProgramCopy(List<Path> jars, Path cache) {

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    /** The cache is valid only with the options that it was made with. */
    private static final List<String> OPTIONS = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "--enable-native-access=ALL-UNNAMED",
            "-Djdk.reflect.useNativeAccessorOnly=true",
            "-Djava.locale.providers=SPI",
            "-Xlog:aot*=off",
            "-Xlog:cds*=off",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTRecordTraining",
            "-XX:-AOTReplayTraining");

    private static @Nullable ProgramCopy shared;

    public static synchronized ProgramCopy get() {
        if (shared == null) {
            try {
                shared = create();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return shared;
    }

    /** Returns the command that starts the program with these system properties. */
    public List<String> command(String... properties) {
        return commandBelow("", properties);
    }

    /** Like {@link #command}, on a machine that has Java and this copy at the same paths below a directory. */
    public List<String> commandBelow(String root, String... properties) {
        List<String> command = java(root, "-XX:AOTCache=" + root + cache);
        command.addAll(List.of(properties));
        command.add(Main.class.getName());
        return command;
    }

    private List<String> java(String root, String... options) {
        List<String> command = new ArrayList<>(List.of(root + JAVA));
        command.addAll(OPTIONS);
        command.addAll(List.of(options));
        command.add("-cp");
        command.add(jars.stream().map(jar -> root + jar).collect(Collectors.joining(File.pathSeparator)));
        return command;
    }

    private static ProgramCopy create() throws IOException {
        Path directory = Files.createTempDirectory("holdfast-program");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> run(List.of("rm", "-rf", directory.toString()))));
        List<Path> jars = new ArrayList<>();
        for (String entry : CLASS_PATH.split(File.pathSeparator)) {
            if (!entry.isEmpty() && Files.exists(Path.of(entry)) && !entry.matches(".*(/test-classes|-tests\\.jar)")) {
                Path jar = directory.resolve(jars.size() + ".jar");
                copy(Path.of(entry), jar);
                jars.add(jar);
            }
        }
        ProgramCopy copy = new ProgramCopy(List.copyOf(jars), directory.resolve("classes"));
        List<String> training = copy.java("");
        training.addAll(List.of(CacheTrainingNodes.class.getName(), directory.toString()));
        training.addAll(copy.java("", "-XX:AOTCacheOutput=" + copy.cache()));
        training.add(CacheTraining.class.getName());
        run(training);
        assertThat(copy.cache()).isNotEmptyFile();
        run(List.of("chmod", "-R", "a+rX", directory.toString()));
        return copy;
    }

    /** Java caches only the classes of JARs, and none that are signed. */
    private static void copy(Path entry, Path jar) throws IOException {
        if (Files.isDirectory(entry)) {
            ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
            assertThat(tool.run(System.out, System.err, "-c0f", jar.toString(), "-C", entry.toString(), "."))
                    .isZero();
            return;
        }
        Files.copy(entry, jar);
        try (FileSystem content = FileSystems.newFileSystem(jar);
                DirectoryStream<Path> signatures =
                        Files.newDirectoryStream(content.getPath("META-INF"), "*.{SF,DSA,RSA}")) {
            for (Path signature : signatures) {
                Files.delete(signature);
            }
        }
        // The build does the same to the JAR, because Java cannot cache these classes otherwise.
        if (entry.getFileName().toString().startsWith("picocli")) {
            run(List.of(
                    JAVA, "-XX:TieredStopAtLevel=1", "-cp", CLASS_PATH, "src/build/StackMaps.java", jar.toString()));
        }
    }

    private static void run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.onExit().join().exitValue()).as(output).isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
