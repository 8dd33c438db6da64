package holdfast.cli.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import holdfast.base.problem.Problem;
import holdfast.base.problem.ProblemsException;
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

    private Path userConfig(String text) throws IOException {
        return Files.writeString(directory.resolve(".config/config.yml"), text);
    }

    private Path projectConfig(String text) throws IOException {
        return Files.writeString(directory.resolve("project/holdfast.yml"), text);
    }

    private Settings read(Map<String, String> environment) {
        return new SettingsReader(new SettingsLocations(
                        project,
                        Optional.of(directory),
                        Optional.of(directory.resolve(".config/config.yml")),
                        environment))
                .read();
    }

    private Settings read() {
        return read(Map.of());
    }

    private static List<String> values(Settings settings, SettingKey key) {
        return settings.get(key).map(Setting::values).orElse(List.of());
    }

    private List<String> errors() {
        ProblemsException refused =
                catchThrowableOfType(ProblemsException.class, () -> read().get(SettingKey.INVENTORY));
        assertThat(refused).isNotNull();
        return refused.problems().stream().map(Problem::toString).collect(Collectors.toList());
    }

    @Test
    void environmentOverridesProjectAndProjectOverridesUserConfig() throws IOException {
        userConfig("inventory: ~/fleet\npolicy: own.yml\nforks: 20\nstore: none\n");
        projectConfig("inventory: [nodes.yml, 'pve1,pve2']\npolicy: policies\n");
        Settings settings = read(Map.of("HOLDFAST_POLICY", "other.yml", "HOLDFAST_STORE", "  "));
        assertThat(values(settings, SettingKey.INVENTORY))
                .containsExactly(directory + "/project/nodes.yml", "pve1,pve2");
        assertThat(values(settings, SettingKey.POLICY)).containsExactly("other.yml");
        assertThat(values(settings, SettingKey.FORKS)).containsExactly("20");
        assertThat(values(settings, SettingKey.STORE)).containsExactly("none");
        assertThat(settings.get(SettingKey.INVENTORY).orElseThrow().source())
                .isEqualTo(directory + "/project/holdfast.yml:1");
        Files.delete(directory.resolve("project/holdfast.yml"));
        assertThat(values(read(), SettingKey.INVENTORY)).containsExactly(directory + "/fleet");
        assertThat(values(read(), SettingKey.POLICY)).containsExactly(directory + "/.config/own.yml");
    }

    @Test
    void onlyTrustedProjectCanConfigurePrograms() throws IOException {
        projectConfig("inventory: nodes.yml\nssh_config: ssh\nnotify: command=./tell --all\n");
        Settings untrusted = read();
        assertThat(untrusted.get(SettingKey.SSH_CONFIG)).isEmpty();
        assertThat(untrusted.get(SettingKey.NOTIFY)).isEmpty();
        assertThat(untrusted.get(SettingKey.INVENTORY).orElseThrow().trusted()).isFalse();
        assertThat(untrusted.ignored())
                .singleElement()
                .asString()
                .contains("is not trusted and cannot set ssh_config, notify", "trust: " + directory + "/project");

        // Trust also applies through a symbolic link.
        Files.createSymbolicLink(directory.resolve("link"), directory.resolve("project"));
        userConfig("trust: ~/link\n");
        Settings trusted = read();
        assertThat(values(trusted, SettingKey.NOTIFY)).containsExactly("command=" + directory + "/project/tell --all");
        assertThat(trusted.get(SettingKey.INVENTORY).orElseThrow().trusted()).isTrue();
        assertThat(trusted.ignored()).isEmpty();

        // A directory with the same name prefix is not trusted.
        Files.createDirectories(directory.resolve("proj"));
        userConfig("trust: ~/proj\n");
        assertThat(read().get(SettingKey.NOTIFY)).isEmpty();
    }

    @Test
    void symlinkDoesNotExtendTrust() throws IOException {
        Path fleet = Files.createDirectories(directory.resolve("fleet"));
        Files.writeString(fleet.resolve("holdfast.yml"), "inventory: hosts.sh\n");
        userConfig("trust: ~/fleet\n");
        Files.createSymbolicLink(directory.resolve("project/holdfast.yml"), Path.of("../fleet/holdfast.yml"));
        assertThat(values(read(), SettingKey.INVENTORY)).containsExactly(fleet + "/hosts.sh");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "all:\n  hosts:\n    pve1:\n",
                "[pve]\npve1 ansible_host=192.0.2.1\n",
                "profile: enhanced\nsshd:\n  root_login: no\naccess: {}\ntime: {}\nfirewall: {}\n"
            })
    void inventoryOrPolicyWithSettingsFileNameIsIgnored(String text) throws IOException {
        projectConfig(text);
        assertThat(read().get(SettingKey.INVENTORY)).isEmpty();
        assertThat(read().get(SettingKey.FORKS)).isEmpty();
        assertThat(read().ignored()).singleElement().asString().contains("contains no known settings");
    }

    @Test
    void projectErrorAffectsOnlyProjectSettings() throws IOException {
        projectConfig("inventory: x\npolicy:\t: y\n");
        Settings settings = read(Map.of("HOLDFAST_POLICY", "mine.yml"));
        assertThat(settings.get(SettingKey.FORKS)).isEmpty();
        assertThat(values(settings, SettingKey.POLICY)).containsExactly("mine.yml");
        assertThat(errors()).singleElement().asString().contains("project/holdfast.yml:2");
    }

    @Test
    void userConfigWritableByOthersIsIgnored() throws IOException {
        Files.setPosixFilePermissions(userConfig("trust: /\nforks: 7\n"), PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThat(read().get(SettingKey.FORKS)).isEmpty();
        assertThat(read().ignored())
                .singleElement()
                .asString()
                .contains("ignoring ", "config.yml: ", "writable by others");
    }

    @Test
    void projectFileWritableByOthersIsIgnored() throws IOException {
        Path file = projectConfig("inventory: nodes.yml\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThat(read().get(SettingKey.INVENTORY)).isEmpty();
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
                "time_factor: 11 | :1:14: time_factor expects 1 to 10, not \"11\"",
                "inventory: | :1:1",
                "inventory: {a: b} | not a map",
                "[a, b] | expected one setting per line, such as \"inventory: fleet.yml\", but found a list",
                "'a:\tb: c' | :1"
            })
    void errorIsReportedWithLocation(String text, String message) throws IOException {
        userConfig(text);
        assertThat(errors()).singleElement().asString().contains(message.strip());
    }

    @Test
    void misspelledVariableIsReported() {
        assertThat(read(Map.of("HOLDFAST_FROKS", "5", "HOLDFAST_CACHE", "none")).ignored())
                .containsExactly("ignoring unknown variable HOLDFAST_FROKS; did you mean HOLDFAST_FORKS?");
    }

    @Test
    void projectCannotTrustItself() throws IOException {
        projectConfig("trust: .\n");
        assertThat(errors()).singleElement().asString().contains("a project cannot trust itself");
    }

    @Test
    void byteOrderMarksAndCrlfAreAccepted() throws IOException {
        Path file = directory.resolve(".config/config.yml");
        Files.write(file, "\uFEFFforks: 7\r\npolicy: ~/p\u00e4.yml\r\n".getBytes(StandardCharsets.UTF_8));
        assertThat(values(read(), SettingKey.FORKS)).containsExactly("7");
        assertThat(values(read(), SettingKey.POLICY)).containsExactly(directory + "/p\u00e4.yml");
        Files.write(file, "\uFEFFforks: 8\r\n".getBytes(StandardCharsets.UTF_16LE));
        assertThat(values(read(), SettingKey.FORKS)).containsExactly("8");
        Files.writeString(file, "");
        assertThat(read().get(SettingKey.FORKS)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  inventory: a\n  limit: pve\n",
                "{inventory: a, limit: pve}",
                "{\"inventory\":\"a\",\"limit\":\"pve\"}"
            })
    void settingsApplyInEveryYamlStyle(String text) throws IOException {
        projectConfig(text);
        assertThat(values(read(), SettingKey.LIMIT)).containsExactly("pve");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "  inventory: [a\n  limit: pve\n", "{inventory: a, limit: pve"})
    void emptyOrTruncatedProjectFileIsAnError(String text) throws IOException {
        projectConfig(text);
        assertThat(errors()).singleElement().asString().contains("holdfast.yml");
    }

    @Test
    void otherExtensionIsReported() throws IOException {
        Files.writeString(project.resolve("holdfast.yaml"), "inventory: a");
        assertThat(read().ignored()).singleElement().asString().contains("holdfast.yaml", "rename");
    }
}
