package holdfast.remote.probe;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected files are those that {@code sshd -ddd -T} of OpenSSH 9.2 loads. */
final class SshConfigScriptTest {

    private static final String SSHD = "sshd_config_lines('/etc/ssh/sshd_config')";

    @TempDir
    private Path root;

    private ScriptNode node;

    @BeforeEach
    void createNode() {
        node = new ScriptNode(root);
    }

    private List<String> print(String list) {
        String script = "# requires: ssh-config\nprint qq($_\\n) for %s;".formatted(list.replace('\'', '"'));
        Output output = node.run(new ProbeCommand("config", InlineScript.command(script), Duration.ofSeconds(60)));
        assertThat(output.ok()).as(output.stderr()).isTrue();
        return output.stdout()
                .replace(root.toString(), "")
                .replace("/etc/ssh/", "")
                .lines()
                .toList();
    }

    /** Returns the file of each {@code Port} line, in order. */
    private List<String> filesWithPort(String lines) {
        return print("map { $_->{file} } grep { $_->{keyword} eq 'port' } " + lines);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            Include "a b"             | a b
            Include 'a b'             | a b
            Include a\\ b             | a b
            Include a' '"b"           | a b
            Include "it's" it\\'s     | it's;it's
            Include a b               | a;b
            "include" a               | a
            INCLUDE = a               | a
            Include a # b             | a
            Include a#b "#c"          | a#b;#c
            Include {a,b}             | {a,b}
            Include [[:lower:]]       | a;b
            Include [!a] [z-a]        | b
            Include *.conf            | x.conf
            Include d*/x              | d-e/x;d/x
            Include **/x              | d-e/x;d/x
            Include ~/y a             | a
            """)
    void includeNamesTheFilesThatSshdLoads(String line, String expected) {
        for (String name : List.of(
                "a",
                "b",
                "a b",
                "a#b",
                "#c",
                "it's",
                "{a,b}",
                "x.conf",
                ".hidden.conf",
                "d/x",
                "d/e/x",
                "d-e/x",
                "~/y")) {
            node.file("/etc/ssh/" + name, "Port 22\n");
        }
        node.file("/etc/ssh/sshd_config", line + "\r\n");

        assertThat(filesWithPort(SSHD)).containsExactly(expected.split(";"));
    }

    @Test
    void includesAreFollowedForSixteenLevels() {
        node.file("/etc/ssh/sshd_config", "Include 1\n");
        for (int level = 1; level <= 17; level++) {
            node.file("/etc/ssh/" + level, "Port 22\nInclude %d\n".formatted(level + 1));
        }

        assertThat(filesWithPort(SSHD)).hasSize(16).endsWith("16");
    }

    /** sshd calls glob(3) without GLOB_ERR. */
    @Test
    void directoryThatCannotBeListedIsSkipped() throws IOException {
        node.file("/etc/ssh/sshd_config", "Include loop/* a\n");
        node.file("/etc/ssh/a", "Port 22\n");
        Files.createSymbolicLink(root.resolve("etc/ssh/loop"), Path.of("loop"));

        assertThat(filesWithPort(SSHD)).containsExactly("a");
    }

    @Test
    void numberOfFilesIsNotLimited() {
        node.file("/etc/ssh/sshd_config", "Include d/*\n");
        for (int number = 0; number < 600; number++) {
            node.file("/etc/ssh/d/" + number, "Port 22\n");
        }

        assertThat(filesWithPort(SSHD)).hasSize(600);
    }

    @Test
    void filesThatIncludeEachOtherAreAllListedWithoutAnEndlessLoop() {
        node.file("/etc/ssh/sshd_config", "Include d/*\nPort 22\n");
        List.of("a", "b", "c", "d").forEach(name -> node.file("/etc/ssh/d/" + name, "Port 22\nInclude d/*\n"));

        assertThat(filesWithPort(SSHD))
                .contains("d/a", "d/b", "d/c", "d/d", "sshd_config")
                .hasSizeLessThan(30);
    }

    @Test
    void includedFileInheritsTheMatchAndCannotChangeItForItsParent() {
        node.file("/etc/ssh/sshd_config", "Include a\nBanner /1\nMatch User x\nInclude a\nBanner /2\n")
                .file("/etc/ssh/a", "Banner /3\nMatch User y\n");

        assertThat(print("map { $_->{match} // 'none' } grep { $_->{keyword} eq 'banner' } " + SSHD))
                .containsExactly("none", "none", "User x", "User x");
    }

    @Test
    void fileThatCannotBeReadHasItsError() {
        assertThat(print("map { $_->{error} } " + SSHD)).containsExactly("No such file or directory");
    }

    @Test
    void clientExpandsTheTildeAndResolvesInItsOwnDirectory() {
        node.variable("HOME", root + "/root")
                .file("/root/.ssh/config", "Include ~/a b\n")
                .file("/root/a", "Port 22\n")
                .file("/root/.ssh/b", "Port 22\n");

        assertThat(filesWithPort("ssh_config_lines('/root/.ssh/config', '/root/.ssh')"))
                .containsExactly("/root/a", "/root/.ssh/b");
    }
}
