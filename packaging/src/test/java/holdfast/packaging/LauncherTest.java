package holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher produces the same output with and without a cache, even if the cache is damaged. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LauncherTest {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** A minimal checkout with the files that the launcher needs. */
    @TempDir
    private static Path checkout = Path.of("");

    private Path made = Path.of("");
    private Path cache = Path.of("");

    private record LaunchResult(int code, String out, String err) {}

    private LaunchResult start(String before, Map<String, String> environment, String... words)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", before + "exec ./holdfast \"$@\"", "sh"));
        command.addAll(List.of(words));
        Path out = checkout.resolve("out");
        Path err = checkout.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(checkout.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("HOME", checkout.resolve("home").toString());
        builder.environment().remove("XDG_CACHE_HOME");
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().close();
        assertThat(process.waitFor(180, TimeUnit.SECONDS)).isTrue();
        return new LaunchResult(
                process.exitValue(),
                Files.readString(out, StandardCharsets.UTF_8),
                Files.readString(err, StandardCharsets.UTF_8));
    }

    @BeforeAll
    void createCheckoutAndCache() throws IOException, InterruptedException {
        Files.createDirectories(checkout.resolve(".mvn"));
        Files.createDirectories(checkout.resolve("cli/target"));
        Files.copy(ROOT.resolve("holdfast"), checkout.resolve("holdfast"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.copy(
                ROOT.resolve(".mvn/find-jdk"), checkout.resolve(".mvn/find-jdk"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.copy(ROOT.resolve("cli/target/holdfast.jar"), checkout.resolve("cli/target/holdfast.jar"));
        assertThat(start("", Map.of(), "--make-cache").code()).isZero();
        try (Stream<Path> all = Files.list(checkout.resolve(".holdfast"))) {
            made = all.toList().getFirst();
        }
        assertThat(made.resolve("classes")).isNotEmptyFile();
        assertThat(made.resolve("sqlite")).isNotEmptyFile();
    }

    /** Each test gets a copy that it may damage. */
    @BeforeEach
    void copyCache() throws IOException {
        cache = Files.createTempDirectory(checkout, "caches").resolve(made.getFileName());
        Files.createDirectory(cache);
        try (Stream<Path> all = Files.list(made)) {
            for (Path file : all.toList()) {
                Files.copy(file, cache.resolve(file.getFileName()));
            }
        }
    }

    private Map<String, String> cached() {
        return Map.of("HOLDFAST_CACHE", String.valueOf(cache.getParent()));
    }

    @Test
    void cachedVersionAndHelpMatchJavaOutput() throws IOException, InterruptedException {
        for (String option : List.of("--version", "--help", "-V", "-h")) {
            LaunchResult fresh = start("", Map.of("HOLDFAST_CACHE", "none"), option);
            assertThat(start("", cached(), option)).as(option).isEqualTo(fresh);
            assertThat(fresh.out()).isNotEmpty();
        }
    }

    @Test
    void jarOlderThanItsSourcesGetsANote() throws IOException, InterruptedException {
        Path jar = checkout.toRealPath().resolve("cli/target/holdfast.jar");
        Path source =
                Files.createDirectories(checkout.resolve("engine/src/main")).resolve("New.java");
        Instant built = Files.getLastModifiedTime(jar).toInstant();
        try {
            Files.setLastModifiedTime(Files.createFile(source), FileTime.from(built.minusSeconds(5)));
            LaunchResult current = start("", cached(), "--version");
            assertThat(current.err()).isEmpty();

            Files.setLastModifiedTime(source, FileTime.from(built.plusSeconds(5)));
            LaunchResult outdated = start("", cached(), "--version");
            assertThat(outdated.err()).contains("older than its sources").endsWith("rm '" + jar + "'\n");
            assertThat(outdated.out()).isEqualTo(current.out());
            assertThat(outdated.code()).isZero();
        } finally {
            Files.delete(source);
        }
    }

    @Test
    void damagedCacheDoesNotChangeOutput() throws IOException, InterruptedException {
        LaunchResult expected = start("", Map.of("HOLDFAST_CACHE", "none"), "checks");
        assertThat(expected.code()).isZero();
        assertThat(start("", cached(), "checks")).isEqualTo(expected);
        try (FileChannel classes = FileChannel.open(cache.resolve("classes"), StandardOpenOption.WRITE)) {
            classes.truncate(classes.size() / 2);
        }
        assertThat(start("", cached(), "checks")).isEqualTo(expected);
        Files.write(cache.resolve("classes"), new byte[0]);
        assertThat(start("", cached(), "checks")).isEqualTo(expected);
    }

    @Test
    void untrustedCacheIsIgnored() throws IOException, InterruptedException {
        assumeThat(Files.getAttribute(checkout, "unix:uid"))
                .as("only root can change file ownership")
                .isEqualTo(0);
        Files.writeString(cache.resolve("version"), "planted\n");
        assertThat(start("", cached(), "--version").out()).isEqualTo("planted\n");
        Files.setAttribute(cache, "unix:uid", 65534);
        assertThat(start("", cached(), "--version").out()).startsWith("holdfast ");
        // A cache behind a symbolic link is also ignored, even if the current user owns it.
        Files.setAttribute(cache, "unix:uid", 0);
        Path moved = Files.move(cache, cache.resolveSibling("moved"));
        Files.createSymbolicLink(cache, moved);
        assertThat(start("", cached(), "--version").out()).startsWith("holdfast ");
        // So is a cache in a world-writable directory.
        Files.delete(cache);
        Files.move(moved, cache);
        Files.setPosixFilePermissions(cache.getParent(), PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThat(start("", cached(), "--version").out()).startsWith("holdfast ");
    }

    @Test
    void launcherWorksWithoutSpaceForCache() throws IOException, InterruptedException {
        LaunchResult expected = start("", Map.of("HOLDFAST_CACHE", "none"), "checks");
        // Limit files to one megabyte to simulate a full disk.
        Path empty = Files.createTempDirectory(checkout, "empty");
        LaunchResult made = start("ulimit -f 2048; ", Map.of("HOLDFAST_CACHE", empty.toString()), "--make-cache");
        assertThat(made.code()).isNotZero();
        assertThat(start("", Map.of("HOLDFAST_CACHE", empty.toString()), "checks"))
                .isEqualTo(expected);
        assertThat(start("", Map.of("HOLDFAST_CACHE", "/proc/no"), "checks")).isEqualTo(expected);
    }

    /** The shell creates the names and arguments, so that the test's own locale does not matter. */
    private LaunchResult inProject(String locale, String arguments) throws IOException, InterruptedException {
        String script = """
                unset LANG LC_ALL LC_CTYPE; %s
                launcher=$PWD/holdfast; u=$(printf '\\303\\274'); latin=$(printf '\\374')
                project=$(mktemp -d "$PWD/projectXXXXXX"); trap 'rm -rf "$project"' EXIT
                mkdir "$project/M${u}nchen" "$project/M${latin}nchen"; cd "$project/M${u}nchen"
                cat >"pr${u}fen" <<'END'
                #!/bin/sh
                echo "${LC_ALL-unset} ${LANG-unset}" >"${0%%/*}/seen"
                echo '{"all": {"hosts": ["pve1"]}, "_meta": {"hostvars": {}}}'
                END
                chmod 755 "pr${u}fen"
                %s
                exit
                """.formatted(locale, arguments);
        return start(script, cached());
    }

    @ParameterizedTest
    @CsvSource({
        "true, unset unset",
        "export LANG=C, unset C",
        "export LC_ALL=POSIX, POSIX unset",
        "export LANG=xx_XX.UTF-8, unset xx_XX.UTF-8",
        "export LC_ALL=C.UTF-8, C.UTF-8 unset"
    })
    void textIsUtf8AndOtherProgramsKeepTheLocale(String locale, String seenByProgram) throws Exception {
        LaunchResult result = inProject(locale, """
                "$launcher" inventory list -i "$PWD/pr${u}fen" >/dev/null && cat seen &&
                    "$launcher" checks "pr${u}fen"
                """);
        assertThat(result.out()).as(result.err()).startsWith(seenByProgram + "\n");
        assertThat(result.err()).contains("pr\u00fcfen");
    }

    @ParameterizedTest
    @CsvSource({
        "\"$launcher\" waive time.skew --why \"pr${latin}fen\", argument 4",
        "HOLDFAST_STORE=M${latin}ller \"$launcher\" checks, HOLDFAST_STORE",
        "cd \"../M${latin}nchen\" && \"$launcher\" validate, working directory"
    })
    void invalidUtf8IsAnError(String command, String named) throws Exception {
        LaunchResult result = inProject("true", command);
        assertThat(result.err()).contains(named + " is not valid UTF-8");
        assertThat(result.code()).isEqualTo(2);
    }

    /** Proxmox VE gives a new VM the features of Westmere, and gave it those of kvm64 before version 8. */
    @ParameterizedTest
    @ValueSource(strings = {"Westmere", "kvm64"})
    @Tag("qemu-user")
    @Tag("exhaustive")
    void cacheWorksOnAnOlderProcessor(String processor) throws IOException, InterruptedException {
        assumeThat(System.getProperty("os.arch")).isEqualTo("amd64");
        Path jdk = Path.of(System.getProperty("java.home"));
        Path emulated = Files.createTempDirectory(checkout, "jdk");
        Files.copy(jdk.resolve("release"), emulated.resolve("release"));
        Path java = Files.createDirectory(emulated.resolve("bin")).resolve("java");
        // With this mode, Java fails if it cannot use the cache.
        Files.writeString(java, """
                #!/bin/sh
                echo "$*" >'%s/arguments'
                exec qemu-x86_64 -cpu %s '%s/bin/java' -XX:AOTMode=on "$@"
                """.formatted(emulated, processor, jdk));
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));

        LaunchResult result = start("JAVA_HOME='%s'; ".formatted(emulated), cached(), "checks", "time.skew");

        assertThat(emulated.resolve("arguments")).content().contains("-XX:AOTCache=" + cache);
        assertThat(result.code()).as(result.out() + result.err()).isZero();
        assertThat(result.out())
                .isEqualTo(start("", cached(), "checks", "time.skew").out());
    }
}
