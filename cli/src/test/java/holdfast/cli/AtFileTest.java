package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.console.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

/** An argument that starts with {@code @} is passed to its option unexpanded. */
final class AtFileTest {

    @TempDir
    private Path directory;

    private Path fleet;

    @BeforeEach
    void fourNodes() throws IOException {
        fleet = file("fleet.yml", "all: { hosts: { 'pve[1:4]': {} } }\n");
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private Invocation list(String... more) {
        return Invocation.of(Stream.concat(Stream.of("inventory", "list", "-i", fleet.toString()), Stream.of(more))
                .toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"pve2\npve4\n", "pve2\r\npve4", "# those that failed\n\npve2  # twice\n  pve4\n\n", "pve2:pve4"})
    void limitFileSelectsHosts(String text) throws IOException {
        Invocation run = list("-l", "@" + file("fix.retry", text));
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).contains("pve2", "pve4").doesNotContain("pve1", "pve3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "# nobody\n"})
    void limitFileWithoutHostsIsRejected(String text) throws IOException {
        Path empty = file("empty.retry", text);
        Invocation run = list("-l", "@" + empty);
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains(empty.toString());
    }

    @Test
    void extraVariablesAreReadFromFile() throws IOException {
        Invocation run = list("-e", "@" + file("vars.yml", "ansible_user: ops\nansible_port: 2222\n"), "-l", "pve1");
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).contains("ops@pve1:2222");
    }

    @Test
    void scheduledScanRereadsLimitFile() throws IOException {
        Path critical = file("critical.txt", "pve2\n");
        Invocation run = Invocation.of(
                "schedule", "print", "--program", "/bin/true", "--", "-i", fleet.toString(), "-l", "@" + critical);
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).contains(" -l @" + critical);
    }

    @Test
    void userGroupIsNotReadAsFile() throws IOException {
        String group = "@" + file("ops", "nobody@pve\n");
        String[] words = {"access", "matrix", "--subject", group};
        ParseResult matrix = Main.line(Environment.ofProcess(), words)
                .parseArgs(words)
                .subcommand()
                .subcommand();
        assertThat(matrix.matchedOption("--subject").originalStringValues()).containsExactly(group);
    }
}
