package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Launched;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code init} and {@code schedule install} as an ordinary user, with a stand-in for systemctl. */
@Tag("integration")
final class ProjectInstallTest {

    /** Accepts every unit, and fails to start the service. */
    private static final String SYSTEMCTL = """
            #!/bin/sh
            case "$*" in
            *show*) printf '%s\\n' LoadState=loaded ActiveState=active UnitFileState=enabled NextElapseUSecRealtime=tomorrow Result=exit-code ExecMainStatus=3 ;;
            *' start '*) exit 1 ;;
            esac
            """;

    private static final String BEFORE =
            "export JAVA_TOOL_OPTIONS=\"-Dholdfast.systemctl=$HOME/systemctl -Dholdfast.units=$HOME/units\"; ";

    @Test
    @Tag("exhaustive")
    void timerUsesProjectFilesInPlaceAndFailedFirstRunIsReported() throws IOException, InterruptedException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            Path home = cluster.directory();
            Files.setPosixFilePermissions(
                    Files.writeString(home.resolve("systemctl"), SYSTEMCTL),
                    PosixFilePermissions.fromString("rwxr-xr-x"));
            Path project = Files.createDirectory(home.resolve("project")).toRealPath();
            String inProject = BEFORE + "cd project; ";
            String[] install = {"schedule", "install", "--user-unit", "--program", "/bin/true"};
            Launched init = Launched.in(
                    home,
                    inProject,
                    "init",
                    "pve1",
                    "-F",
                    cluster.sshConfig().toString(),
                    "--known-hosts",
                    "known_hosts",
                    "--yes");
            assertThat(init.output()).contains("approved run");
            assertThat(home.resolve(".config/holdfast/config.yml")).doesNotExist();
            assertThat(Launched.in(home, inProject, install).output()).contains("is not trusted", "--trust");

            Launched installed = Launched.in(
                    home,
                    inProject,
                    Stream.concat(Stream.of(install), Stream.of("--trust", "--approve"))
                            .toArray(String[]::new));
            assertThat(installed.code()).as(installed.output()).isEqualTo(1);
            assertThat(installed.output())
                    .contains("added " + project + " to the trust setting", "approved run", "its first run failed");
            assertThat(Files.readString(home.resolve("units/holdfast-scan.service")))
                    .contains(
                            "--since approved",
                            "Environment=XDG_STATE_HOME=/",
                            "-i " + project + "/fleet.yml",
                            "--policy " + project + "/policy.yml",
                            "-F " + project + "/fleet.ssh_config");

            String[] status = {"schedule", "status", "--user-unit"};
            assertThat(Launched.in(home, inProject + "export HOLDFAST_FORKS=3; ", status)
                            .output())
                    .containsOnlyOnce("differs")
                    .contains("the setting forks has changed", "schedule install --user-unit");
            assertThat(Launched.in(
                                    home,
                                    inProject,
                                    "schedule",
                                    "install",
                                    "--user-unit",
                                    "--program",
                                    "/bin/true",
                                    "--on-calendar",
                                    "04:30")
                            .output())
                    .contains("would change to", "--force");

            Files.copy(project.resolve("policy.yml"), project.resolve("new.yml"));
            assertThat(Launched.in(
                                    home,
                                    inProject + "export HOLDFAST_POLICY=new.yml; ",
                                    "schedule",
                                    "status",
                                    "--user-unit")
                            .output())
                    .contains("policy      " + project + "/policy.yml", "the timer does not read new.yml");
        }
    }

    @Test
    void statusDoesNotOfferToReplaceAnotherProjectsTimer(@TempDir Path home) throws IOException, InterruptedException {
        twoProjects(home);
        assertThat(Launched.in(home, BEFORE + "cd a; ", install("a")).output()).contains("holdfast-a.timer");
        String[] status = {"schedule", "status", "--user-unit"};
        assertThat(Launched.in(home, BEFORE + "cd b; ", status).output()).doesNotContain("differs", "schedule install");
        assertThat(Launched.in(home, BEFORE + "cd b; ", install("a")).output()).contains("belongs to another project");

        Launched.in(home, BEFORE + "cd b; ", install("b"));

        assertThat(Launched.in(home, BEFORE + "cd b; ", status).output())
                .contains("/a/fleet.yml", "/b/fleet.yml")
                .doesNotContain("differs");
    }

    @Test
    void notificationCommandIsAPrivateCredentialUntilTheTimerIsRemoved(@TempDir Path home)
            throws IOException, InterruptedException {
        twoProjects(home);
        String inProject = BEFORE + "cd a; export HOLDFAST_NOTIFY='command=curl https://chat.example.com/%s'; ";
        String[] status = {"schedule", "status", "--user-unit"};
        Path unit = home.resolve("units/holdfast-a.service");
        Path first = unit.resolveSibling("holdfast-a.command-1");
        Path second = unit.resolveSibling("holdfast-a.command-2");

        assertThat(Launched.in(home, inProject.formatted("zzqx"), install("a")).output())
                .doesNotContain("zzqx");
        assertThat(unit)
                .content()
                .contains("command=@%d/notify-command-1", "LoadCredential=notify-command-1:" + first)
                .doesNotContain("zzqx");
        assertThat(first).hasContent("curl https://chat.example.com/zzqx");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(first)))
                .isEqualTo("rw-------");
        assertThat(Launched.in(home, inProject.formatted("zzqx"), status).output())
                .doesNotContain("differs", "zzqx");
        assertThat(Launched.in(home, inProject.formatted("new"), status).output())
                .contains("the setting notify has changed");

        Launched.in(home, inProject.formatted("new"), install("a"));
        assertThat(first).doesNotExist();
        assertThat(second).hasContent("curl https://chat.example.com/new");

        Launched.in(home, BEFORE, "schedule", "remove", "a", "--user-unit");
        assertThat(home.resolve("units")).isEmptyDirectory();
    }

    private static void twoProjects(Path home) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(home.resolve("systemctl"), SYSTEMCTL), PosixFilePermissions.fromString("rwxr-xr-x"));
        for (String name : List.of("a", "b")) {
            Path project = Files.createDirectory(home.resolve(name));
            Files.writeString(project.resolve("holdfast.yml"), "inventory: fleet.yml\n");
            Files.writeString(
                    project.resolve("fleet.yml"),
                    "all: {hosts: {pve: {ansible_connection: local, ansible_become: true}}}\n");
            Files.writeString(project.resolve("sudo"), "secret");
        }
    }

    private static String[] install(String name) {
        return ("schedule install --user-unit --program /bin/true --trust --credential holdfast.sudo-password=sudo --name "
                        + name)
                .split(" ");
    }

    @Test
    void timerWithLocalConnectionGetsWarning(@TempDir Path home) throws IOException, InterruptedException {
        Files.setPosixFilePermissions(
                Files.writeString(home.resolve("systemctl"), SYSTEMCTL), PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(home.resolve("holdfast.yml"), "inventory: fleet.yml\n");
        Files.writeString(home.resolve("fleet.yml"), "all: {hosts: {pve: {ansible_connection: local}}}\n");

        Launched installed =
                Launched.in(home, BEFORE, "schedule", "install", "--user-unit", "--program", "/bin/true", "--trust");

        assertThat(installed.output()).contains("pve has a local connection");
    }

    @Test
    void statusNamesTheOldLimitAndKeepsTheSudoCredential(@TempDir Path home) throws IOException, InterruptedException {
        Files.setPosixFilePermissions(
                Files.writeString(home.resolve("systemctl"), SYSTEMCTL), PosixFilePermissions.fromString("rwxr-xr-x"));
        Path settings = Files.writeString(home.resolve("holdfast.yml"), "inventory: hosts.ini\nlimit: dell\n");
        Files.writeString(home.resolve("hosts.ini"), "[dell]\npve ansible_connection=local ansible_become=true\n");
        String credential = "holdfast.sudo-password=" + Files.writeString(home.resolve("sudo"), "secret");
        Launched installed = Launched.in(
                home,
                BEFORE,
                "schedule",
                "install",
                "--user-unit",
                "--program",
                "/bin/true",
                "--trust",
                "--credential",
                credential);
        assertThat(home.resolve("units/holdfast-scan.service"))
                .as(installed.output())
                .content()
                .contains(" -K");
        assertThat(Launched.in(home, BEFORE, "schedule", "print", "--program", "/bin/true")
                        .output())
                .contains("holdfast.sudo-password=FILE");

        Files.writeString(settings, "inventory: hosts.ini\nlimit: pve*\n");
        assertThat(Launched.in(home, BEFORE, "status").output())
                .contains("OLD LIMIT dell", "pve*", "schedule install --credential", credential);
    }
}
