package holdfast.cli.settings;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Launched;
import holdfast.cli.OrdinaryUser;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings, with the program in a separate process. */
@Tag("integration")
final class SettingsTest {

    @TempDir
    private Path directory;

    private Launched start(String... words) throws IOException, InterruptedException {
        return Launched.in(
                directory.resolve("project"),
                "export HOME='%1$s' XDG_CONFIG_HOME='%1$s/config'; ".formatted(directory),
                words);
    }

    @Test
    void scanNeedsNoOptionsWithSettings() throws IOException, InterruptedException {
        Path config = Files.createDirectories(directory.resolve("config/holdfast"));
        Files.createDirectories(directory.resolve("project"));
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            OrdinaryUser.give(cluster.directory());
            Files.writeString(
                    config.resolve("config.yml"),
                    "inventory: %s\nssh_config: %s\nstore: none\nforks: \"12\"\n"
                            .formatted(cluster.inventory(), cluster.sshConfig()));
            Launched scan = start("scan", "--checks", "time.*");
            assertThat(scan.code()).as(scan.output()).isZero();
            assertThat(scan.output()).contains("1 node: 1 clean");
            assertThat(start("config").output()).contains(cluster.inventory() + "", "config.yml:1");

            cluster.withDemoFaults();
            Files.writeString(config.resolve("config.yml"), "time_factor: 4\n", StandardOpenOption.APPEND);
            assertThat(start("fix", "--check", "-u", "ops", "-b", "--checks", "sshd.root-login")
                            .output()
                            .replaceAll("\\s+", " "))
                    .contains("rolls back after at most 270 s");
        }
    }

    @Test
    void effectiveSettingsAreShownWithoutSecrets() throws IOException, InterruptedException {
        Files.createDirectories(directory.resolve("project"));
        Path config = Files.createDirectories(directory.resolve("config/holdfast"));
        Files.writeString(config.resolve("config.yml"), """
                store: jdbc:postgresql://db.example.com/holdfast?password=hunter2
                notify: ['webhook=https://ops:hunter2@hooks.example.com/hunter2', 'command=tell --token hunter2']
                """);
        for (String format : new String[] {"console", "json"}) {
            Launched shown = start("config", "--format", format);
            assertThat(shown.code()).as(shown.output()).isZero();
            assertThat(shown.output())
                    .contains("hooks.example.com/…", "command=tell …", "contains a password")
                    .doesNotContain("hunter2");
        }
    }

    @Test
    void untrustedPolicyCannotNameACommand() throws IOException, InterruptedException {
        Path project = Files.createDirectories(directory.resolve("project"));
        Files.writeString(project.resolve("policy.yml"), "logging: { verify_command: 'true' }\n");
        Files.writeString(
                project.resolve("hosts.yml"),
                "all: { hosts: { pve1: { holdfast: { logging: { verify_command: 'true' } } } } }\n");

        Files.writeString(project.resolve("holdfast.yml"), "policy: policy.yml\n");
        assertThat(start("inventory", "list", "-i", "pve1,").output())
                .contains("logging.verify_command runs a program");
        assertThat(start("inventory", "list", "-i", "pve1,", "--policy", "policy.yml")
                        .code())
                .isZero();
        Files.writeString(project.resolve("holdfast.yml"), "inventory: hosts.yml\n");
        assertThat(start("inventory", "list").output()).contains("logging.verify_command runs a program");
    }

    @Test
    void clonedProjectRunsNothingUntilTrusted() throws IOException, InterruptedException {
        Path project = Files.createDirectories(directory.resolve("project"));
        Path ran = directory.resolve("ran");
        Path program = Files.writeString(
                project.resolve("nodes"),
                "#!/bin/sh\ntouch '%s'\necho '{\"all\":{\"hosts\":[\"pve1\"]}}'\n".formatted(ran));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(project.resolve("holdfast.yml"), "inventory: nodes\n");

        Launched untrusted = start("inventory", "list");
        assertThat(untrusted.code()).as(untrusted.output()).isEqualTo(2);
        assertThat(untrusted.output()).contains("an untrusted holdfast.yml cannot run this inventory script");
        // A scheduled scan does not treat it as the user's choice either.
        Launched scheduled = start("schedule", "print", "--program", "/bin/true", "--", "--store", "none");
        assertThat(scheduled.code()).as(scheduled.output()).isEqualTo(2);
        assertThat(scheduled.output()).contains("holdfast.yml:1, which is not trusted");
        assertThat(ran).doesNotExist();

        Path config = Files.createDirectories(directory.resolve("config/holdfast"));
        Files.writeString(config.resolve("config.yml"), "trust: %s\n".formatted(project));
        Launched trusted = start("inventory", "list");
        assertThat(trusted.code()).as(trusted.output()).isZero();
        assertThat(trusted.output()).contains("pve1");
        assertThat(ran).exists();
    }
}
