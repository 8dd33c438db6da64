package holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The program's completion candidates, and Tab completion in bash, zsh and fish. */
final class CompletionTest {

    @TempDir
    static Path directory;

    @BeforeAll
    static void prepare() throws IOException {
        Files.writeString(
                directory.resolve("fleet.yml"), "all: { hosts: { pve1: , pve2: , node-x: }, children: { prod: } }\n");
        Files.writeString(directory.resolve("program"), "#!/bin/sh\ntouch ran\necho '{}'\n");
        assertThat(directory.resolve("program").toFile().setExecutable(true)).isTrue();
        // A launcher like the one on a user's PATH.
        Path program = Files.writeString(directory.resolve("holdfast"), """
                #!/bin/sh
                exec '%s' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dholdfast.config=none -Dholdfast.state='%s/state' \\
                    -cp '%s' holdfast.cli.Main "$@"
                """.formatted(
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        directory,
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))));
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }

    private static List<String> after(String... typed) {
        Invocation completion =
                Invocation.of(Stream.concat(Stream.of("completion", "--candidates", "--"), Stream.of(typed))
                        .toArray(String[]::new));
        assertThat(completion.err()).isEmpty();
        return completion.out().lines().map(line -> line.split("\t", 2)[0]).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "hist | words history",
                "scan --poli | words --policy",
                "scan -i _ | files",
                "scan -F _ | files",
                "scan --policy _ | files",
                "init -d _ | directories",
                "scan --fail-on hi | words high",
                "scan --format js | words json",
                "scan --checks sshd.root-login,time.sk | words sshd.root-login,time.skew",
                "scan --framework cis,hse-pve9 | words cis,hse-pve9",
                "scan --checks time.skew,hse.micro | words time.skew,hse.microcode",
                "checks cis.module-cram | words cis.module-cramfs",
                "scan -t tim | words time",
                "scan --report ht | words html=",
                "scan --notify-on cri | words critical",
                "checks time.sy | words time.synchronized",
                "templates sshd/r | words sshd/root-login.conf",
                "undo la | words last",
                "report sh | words show",
                "schedule print -- --poli | words --policy",
                "completion f | words fish",
                "scan --no-such-option= | words",
            })
    void matchingCandidatesAreOffered(String typed, String expected) {
        List<String> words = Stream.of(typed.strip().split(" "))
                .map(word -> word.equals("_") ? "" : word)
                .toList();
        assertThat(after(words.toArray(String[]::new)))
                .containsExactly(expected.strip().split(" "));
    }

    @Test
    void hostsComeFromSpecifiedInventory() {
        String fleet = directory.resolve("fleet.yml").toString();
        assertThat(after("scan", "-i", fleet, "-l", "")).contains("pve1", "pve2", "node-x", "prod", "all");
        assertThat(after("quorum", "--inventory=" + fleet, "--without", "pve1,no"))
                .containsExactly("words", "pve1,node-x");
    }

    /** The shell would execute the embedded command when the line is entered. */
    @Test
    void nameWithShellSyntaxIsNotOffered() throws IOException {
        Path fleet = Files.writeString(
                directory.resolve("odd.ini"), "[ok]\npve1\npve1;touch${IFS}ran\npve1$(id)\npve1`id`\npve1&x\npve1|x\n");
        assertThat(after("scan", "-i", fleet.toString(), "-l", "pve")).containsExactly("words", "pve1");
    }

    /** Pressing Tab must not execute anything. */
    @Test
    void completionDoesNotRunInventoryScript() {
        assertThat(after("scan", "-i", directory.resolve("program").toString(), "-l", ""))
                .containsExactly("words");
        assertThat(directory.resolve("ran")).doesNotExist();
        assertThat(Path.of("ran")).doesNotExist();
    }

    /** Types into a shell on a terminal and waits for the expected text. */
    private static void typed(
            List<String> shell, Map<String, String> environment, String before, String keys, String shown)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("script", "-qfec", String.join(" ", shell), "/dev/null")
                .directory(directory.toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(environment);
        builder.environment().put("TERM", "dumb");
        builder.environment().put("PATH", directory + ":" + System.getenv("PATH"));
        Process process = builder.start();
        StringBuilder screen = new StringBuilder();
        try (InputStream output = process.getInputStream()) {
            process.getOutputStream().write((before + "; echo re''ady\n").getBytes(UTF_8));
            process.getOutputStream().flush();
            await(process, output, screen, "\nready");
            process.getOutputStream().write(keys.getBytes(UTF_8));
            process.getOutputStream().flush();
            await(process, output, screen, shown);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static void await(Process process, InputStream output, StringBuilder screen, String expected)
            throws IOException, InterruptedException {
        long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        int from = screen.length();
        while (!screen.substring(from)
                .replaceAll("\\e\\[[?0-9;]*[a-zA-Z]|[\\r\\x07]", "")
                .contains(expected)) {
            assertThat(System.nanoTime() < end && process.isAlive())
                    .as("'%s' in: %s", expected, screen)
                    .isTrue();
            if (output.available() > 0) {
                screen.append(new String(output.readNBytes(output.available()), UTF_8));
            } else {
                Thread.sleep(20);
            }
        }
    }

    private static final List<List<String>> KEYS = List.of(
            List.of("holdfast scan --poli\t", "scan --policy "),
            List.of("holdfast checks time.sy\t", "checks time.synchronized "),
            List.of("holdfast scan -i fle\t", "-i fleet.yml "),
            List.of("holdfast scan -i fleet.yml -l no\t", "-l node-x "),
            List.of("holdfast scan --report=html=fle\t", "--report=html=fleet.yml "));

    @Test
    @Tag("shells")
    void bashCompletes() throws IOException, InterruptedException {
        for (List<String> one : KEYS) {
            typed(
                    List.of("bash", "--norc", "--noprofile", "-i"),
                    Map.of(),
                    "source <(holdfast completion bash)",
                    one.get(0),
                    one.get(1));
        }
    }

    @Test
    @Tag("shells")
    @Tag("exhaustive")
    void zshCompletes() throws IOException, InterruptedException {
        for (List<String> one : KEYS) {
            typed(
                    List.of("zsh", "-f", "-i"),
                    Map.of(),
                    "autoload -Uz compinit; compinit -u -D; source <(holdfast completion zsh)",
                    one.get(0),
                    one.get(1));
        }
    }

    @Test
    @Tag("shells")
    @Tag("exhaustive")
    void fishCompletes() throws IOException, InterruptedException {
        for (List<String> one : KEYS) {
            List<String> command = new ArrayList<>(List.of(
                    "fish",
                    "--no-config",
                    "-c",
                    "holdfast completion fish | source; complete -C '%s'"
                            .formatted(one.get(0).strip())));
            ProcessBuilder builder =
                    new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
            builder.environment().put("PATH", directory + ":" + System.getenv("PATH"));
            builder.environment().put("HOME", directory.toString());
            Process process = builder.start();
            String screen = new String(process.getInputStream().readAllBytes(), UTF_8);
            String[] words = one.get(1).strip().split(" ");
            assertThat(screen.lines().map(line -> line.split("\t", 2)[0])).containsExactly(words[words.length - 1]);
        }
    }
}
