package holdfast.cli.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An established Ansible setup: ansible.cfg, a vault, and devices that are not nodes. */
final class AnsibleFilesTest {

    @TempDir
    private Path directory;

    private Path configuration;

    @BeforeEach
    void writeAnsibleConfig() throws IOException {
        file("hosts", "[pve]\npve1 ansible_host=127.0.0.1 ansible_port=1\n[devices]\nsw1 ansible_connection=winrm\n");
        configuration = file(
                "ansible.cfg",
                "[defaults]\ninventory = hosts\nremote_user = ops\n[privilege_escalation]\nbecome = True\n");
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    @Test
    void inventoryComesFromAnsibleCfg() {
        Invocation run = Invocation.of("inventory", "list", "--ansible-config", configuration.toString());

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).contains("pve1  ops@127.0.0.1:1").contains("must be ssh or local, not \"winrm\"");
        assertThat(run.err()).contains("using inventory " + directory.resolve("hosts") + " from " + configuration);
    }

    @Test
    void loginSettingsFromAnsibleCfgAreReported() {
        Invocation run = Invocation.of(
                "scan", "--ansible-config", configuration.toString(), "-l", "pve", "--checks", "time.skew");

        assertThat(run.err())
                .contains("using login settings from %s: user ops, sudo to become root".formatted(configuration));
        assertThat(run.code()).isEqualTo(3);
        Invocation other = Invocation.of(
                "scan",
                "--ansible-config",
                configuration.toString(),
                "-l",
                "pve",
                "--checks",
                "time.skew",
                "-u",
                "eve");
        assertThat(other.err()).contains("sudo to become root").doesNotContain("user ops");
    }

    @Test
    void hostKeysAreVerifiedDespiteAnsibleCfg() throws IOException {
        Files.writeString(configuration, "[defaults]\ninventory = hosts\nhost_key_checking = False\n");

        assertThat(Invocation.of("inventory", "list", "--ansible-config", configuration.toString())
                        .err())
                .contains("ignoring host_key_checking in %s: host keys are always verified; use --host-keys accept-new"
                        .formatted(configuration));
    }

    @Test
    void inventoryIsRequiredWithoutAnsibleCfg() {
        Invocation run = Invocation.of("inventory", "list", "--no-ansible-config");

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("no inventory specified", "holdfast init", "-i FILE");
        assertThat(Invocation.of("inventory", "list", "--ansible-config", directory + "/gone")
                        .err())
                .contains("--ansible-config: " + directory + "/gone is missing or unreadable");
    }

    @Test
    void timerUsesSameConfiguration() {
        Invocation run = Invocation.of(
                "schedule",
                "print",
                "--program",
                "/bin/true",
                "--",
                "--ansible-config",
                configuration.toString(),
                "-l",
                "pve");

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out())
                .contains(" --ansible-config " + configuration)
                .contains(" -i " + directory.resolve("hosts"));
    }

    @Test
    void emptyVaultPasswordIsRejected() throws IOException {
        Path empty = file("empty", "\n");

        Invocation run = Invocation.of(
                "inventory", "list", "-i", directory.resolve("hosts").toString(), "--vault-password-file", empty + "");

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("vault password file %s provided an empty password".formatted(empty));
    }

    @Test
    void vaultPasswordFileIsReadOnlyWhenNeeded() throws IOException {
        Path marker = directory.resolve("ran");
        Path program = file("password", "#!/bin/sh\ntouch '%s'\nexit 3\n".formatted(marker));
        assertThat(program.toFile().setExecutable(true)).isTrue();
        Files.writeString(configuration, "[defaults]\ninventory = hosts\nvault_password_file = password\n");
        String[] words = {"inventory", "list", "--ansible-config", configuration.toString()};

        assertThat(Invocation.of(words).code()).isZero();
        assertThat(marker).doesNotExist();

        Files.createDirectories(directory.resolve("host_vars"));
        file("host_vars/pve1.yml", "ansible_user: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  00\n");
        assertThat(Invocation.of(words).out())
                .contains("ansible_user is encrypted with ansible-vault, but the password file %s (set in %s) failed"
                        .formatted(program, configuration));
        assertThat(marker).exists();
    }

    @Test
    void secretAddressIsNotListed() throws IOException {
        Path hosts = file("secret.ini", """
                        pve1 ansible_host='{{ vault_host }}' ansible_user='{{ vault_user }}' ansible_port=23
                        [all:vars]
                        vault_host=hidden.example.com
                        vault_user=hidden
                        """);

        Invocation run = Invocation.of("inventory", "list", "--no-ansible-config", "-i", hosts.toString());

        assertThat(run.out()).startsWith("pve1  (encrypted)@(encrypted):23 ").doesNotContain("hidden");
    }

    @Test
    void scheduleWarnsAboutMissingEnvironmentAndFiles() throws IOException {
        Path missing = directory.resolve("gone.cfg");
        Path hosts = file(
                "env.ini",
                "pve1 ansible_ssh_common_args='-F %s -l {{ lookup(\"env\", \"PATH\") }}'\n".formatted(missing));

        Invocation run = Invocation.of("schedule", "print", "--program", "/bin/true", "--", "-i", hosts.toString());

        assertThat(run.err())
                .contains(
                        "reads PATH from the environment, which a timer does not inherit", missing + " does not exist");
    }

    @Test
    void kubernetesScheduleRejectsInventoryWithGroupVars() throws IOException {
        Files.createDirectory(directory.resolve("group_vars"));

        Invocation run = Invocation.of(
                "schedule",
                "print",
                "--format",
                "kubernetes",
                "--program",
                "/bin/true",
                "--image",
                "registry.example.com/holdfast:1",
                "--",
                "-i",
                directory.resolve("hosts").toString());

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("group_vars is a directory").doesNotContain("ansible-inventory");
    }

    @ParameterizedTest
    @ValueSource(strings = {"access matrix", "access export", "token list", "quorum"})
    void nonSshHostsAreSkipped(String verb) throws IOException {
        Path hosts = file("mixed", "pve1 ansible_host='{{ gone }}'\nsw1 ansible_connection=network_cli\n");

        Invocation run = Invocation.of(
                Stream.concat(Stream.of(verb.split(" ")), Stream.of("--no-ansible-config", "-i", hosts.toString()))
                        .toArray(String[]::new));

        assertThat(run.err()).contains("skipping hosts that do not use SSH: sw1");
        assertThat(run.out() + run.err().replaceFirst("skipping hosts.*", ""))
                .contains("pve1")
                .doesNotContain("sw1");
    }

    @Test
    void quorumIgnoresNonSshHosts() {
        Invocation run = Invocation.of("quorum", "--ansible-config", configuration.toString());

        assertThat(run.err()).contains("skipping hosts that do not use SSH: sw1");
        assertThat(run.out()).contains("pve1").doesNotContain("sw1");
    }

    @Test
    @Tag("ansible")
    void timerPinsTheProgramForPlugins() throws IOException {
        Path plugin = Files.writeString(
                directory.resolve("nodes.yml"), "{plugin: generator, hosts: {name: 'pve{{ n }}'}, layers: {n: ['1']}}");
        Invocation run = Invocation.of("schedule", "print", "--program", "/bin/true", "--", "-i", plugin.toString());
        assertThat(run.out()).as(run.err()).containsPattern("--plugin-program\\W+/\\S+/ansible-inventory");
    }
}
