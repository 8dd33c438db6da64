package holdfast.cli.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import holdfast.problem.Problem;
import holdfast.problem.ProblemsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The sources of settings, which of them are trusted, and how errors are reported. */
final class SettingsReaderTest {

    @TempDir
    private Path directory;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Path project;

    @BeforeEach
    void makeProject() throws IOException {
        directory = directory.toRealPath();
        project = Files.createDirectories(directory.resolve("project/deeper"));
        Files.createDirectories(directory.resolve(".config"));
    }

    private Path own(String text) throws IOException {
        return Files.writeString(directory.resolve(".config/config.yml"), text);
    }

    private Path projects(String text) throws IOException {
        return Files.writeString(directory.resolve("project/holdfast.yml"), text);
    }

    private Settings read(Map<String, String> environment) {
        return new SettingsReader(new Surroundings(
                        project,
                        Optional.of(directory),
                        Optional.of(directory.resolve(".config/config.yml")),
                        environment))
                .read();
    }

    private Settings read() {
        return read(Map.of());
    }

    private static List<String> values(Settings settings, Key key) {
        return settings.get(key).map(Setting::values).orElse(List.of());
    }

    private List<String> mistakes() {
        ProblemsException refused = catchThrowableOfType(ProblemsException.class, () -> read().get(Key.INVENTORY));
        assertThat(refused).isNotNull();
        return refused.problems().stream().map(Problem::toString).collect(Collectors.toList());
    }

    @Test
    void environmentOverridesProjectAndProjectOverridesUserConfig() throws IOException {
        own("inventory: ~/fleet\npolicy: own.yml\nforks: 20\nstore: none\n");
        projects("inventory: [nodes.yml, 'pve1,pve2']\npolicy: policies\n");
        Settings settings = read(Map.of("HOLDFAST_POLICY", "other.yml", "HOLDFAST_STORE", "  "));
        assertThat(values(settings, Key.INVENTORY)).containsExactly(directory + "/project/nodes.yml", "pve1,pve2");
        assertThat(values(settings, Key.POLICY)).containsExactly("other.yml");
        assertThat(values(settings, Key.FORKS)).containsExactly("20");
        assertThat(values(settings, Key.STORE)).containsExactly("none");
        assertThat(settings.get(Key.INVENTORY).orElseThrow().source()).isEqualTo(directory + "/project/holdfast.yml:1");
        Files.delete(directory.resolve("project/holdfast.yml"));
        assertThat(values(read(), Key.INVENTORY)).containsExactly(directory + "/fleet");
        assertThat(values(read(), Key.POLICY)).containsExactly(directory + "/.config/own.yml");
    }

    @Test
    void onlyTrustedProjectCanConfigurePrograms() throws IOException {
        projects("inventory: nodes.yml\nssh_config: ssh\nnotify: command=./tell --all\n");
        Settings stranger = read();
        assertThat(stranger.get(Key.SSH_CONFIG)).isEmpty();
        assertThat(stranger.get(Key.NOTIFY)).isEmpty();
        assertThat(stranger.get(Key.INVENTORY).orElseThrow().trusted()).isFalse();
        assertThat(stranger.ignored())
                .singleElement()
                .asString()
                .contains("is not trusted and cannot set ssh_config, notify", "trust: " + directory + "/project");

        // Trust also applies through a symbolic link.
        Files.createSymbolicLink(directory.resolve("link"), directory.resolve("project"));
        own("trust: ~/link\n");
        Settings trusted = read();
        assertThat(values(trusted, Key.NOTIFY)).containsExactly("command=" + directory + "/project/tell --all");
        assertThat(trusted.get(Key.INVENTORY).orElseThrow().trusted()).isTrue();
        assertThat(trusted.ignored()).isEmpty();

        // A directory with the same name prefix is not trusted.
        Files.createDirectories(directory.resolve("proj"));
        own("trust: ~/proj\n");
        assertThat(read().get(Key.NOTIFY)).isEmpty();
    }

    @Test
    void symlinkDoesNotExtendTrust() throws IOException {
        Path fleet = Files.createDirectories(directory.resolve("fleet"));
        Files.writeString(fleet.resolve("holdfast.yml"), "inventory: hosts.sh\n");
        own("trust: ~/fleet\n");
        Files.createSymbolicLink(directory.resolve("project/holdfast.yml"), Path.of("../fleet/holdfast.yml"));
        assertThat(values(read(), Key.INVENTORY)).containsExactly(fleet + "/hosts.sh");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "all:\n  hosts:\n    pve1:\n",
                "[pve]\npve1 ansible_host=192.0.2.1\n",
                "profile: enhanced\nsshd:\n  root_login: no\naccess: {}\ntime: {}\nfirewall: {}\n"
            })
    void inventoryOrPolicyWithSettingsFileNameIsIgnored(String text) throws IOException {
        projects(text);
        assertThat(read().get(Key.INVENTORY)).isEmpty();
        assertThat(read().get(Key.FORKS)).isEmpty();
        assertThat(read().ignored()).singleElement().asString().contains("contains no known settings");
    }

    @Test
    void projectErrorAffectsOnlyProjectSettings() throws IOException {
        projects("inventory: x\npolicy:\t: y\n");
        Settings settings = read(Map.of("HOLDFAST_POLICY", "mine.yml"));
        assertThat(settings.get(Key.FORKS)).isEmpty();
        assertThat(values(settings, Key.POLICY)).containsExactly("mine.yml");
        assertThat(mistakes()).singleElement().asString().contains("project/holdfast.yml:2");
    }

    @Test
    void userConfigWritableByOthersIsIgnored() throws IOException {
        Files.setPosixFilePermissions(own("trust: /\nforks: 7\n"), PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThat(read().get(Key.FORKS)).isEmpty();
        assertThat(read().ignored())
                .singleElement()
                .asString()
                .contains("ignoring ", "config.yml: ", "writable by others");
    }

    @Test
    void projectFileWritableByOthersIsIgnored() throws IOException {
        Path file = projects("inventory: nodes.yml\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThat(read().get(Key.INVENTORY)).isEmpty();
        assertThat(read().ignored()).singleElement().asString().contains("ignoring ", "writable by others");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "inventroy: x | :1:1: unknown setting \"inventroy\"; did you mean \"inventory\"?",
                "forks: many | :1:8: forks expects 1 to 1000, not \"many\"",
                "forks: 0 | :1:8: forks expects 1 to 1000, not \"0\"",
                "forks: '2000' | :1:8: forks expects 1 to 1000, not \"2000\"",
                "inventory: | :1:1",
                "inventory: {a: b} | not a map",
                "[a, b] | expected one setting per line, such as \"inventory: fleet.yml\", but found a list",
                "'a:\tb: c' | :1"
            })
    void errorIsReportedWithLocation(String text, String told) throws IOException {
        own(text);
        assertThat(mistakes()).singleElement().asString().contains(told.strip());
    }

    @Test
    void misspelledVariableIsReported() {
        assertThat(read(Map.of("HOLDFAST_FROKS", "5", "HOLDFAST_CACHE", "none")).ignored())
                .containsExactly("ignoring unknown variable HOLDFAST_FROKS; did you mean HOLDFAST_FORKS?");
    }

    @Test
    void projectCannotTrustItself() throws IOException {
        projects("trust: .\n");
        assertThat(mistakes()).singleElement().asString().contains("a project cannot trust itself");
    }

    @Test
    void byteOrderMarksAndCrlfAreAccepted() throws IOException {
        Path file = directory.resolve(".config/config.yml");
        Files.write(file, "\uFEFFforks: 7\r\npolicy: ~/p\u00e4.yml\r\n".getBytes(StandardCharsets.UTF_8));
        assertThat(values(read(), Key.FORKS)).containsExactly("7");
        assertThat(values(read(), Key.POLICY)).containsExactly(directory + "/p\u00e4.yml");
        Files.write(file, "\uFEFFforks: 8\r\n".getBytes(StandardCharsets.UTF_16LE));
        assertThat(values(read(), Key.FORKS)).containsExactly("8");
        Files.writeString(file, "");
        assertThat(read().get(Key.FORKS)).isEmpty();
    }
}
