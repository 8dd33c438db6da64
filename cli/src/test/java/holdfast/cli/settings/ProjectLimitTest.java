package holdfast.cli.settings;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Launched;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A project whose inventory also lists a guest. */
@Tag("integration")
final class ProjectLimitTest {

    private static final String HOSTS =
            "[proxmox]\npve1\npve2\n[site]\npve2\nweb\n[all:vars]\nansible_host=127.0.0.1\nansible_port=1\n";

    @TempDir
    private Path home;

    @BeforeEach
    void writeProject() throws IOException {
        Files.createDirectory(home.resolve("fleet"));
        write("hosts", HOSTS);
        write("holdfast.yml", "inventory: hosts\nlimit: proxmox\nseries: fleet\n");
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(home.resolve("fleet").resolve(name), text);
    }

    private String run(String before, String command) throws IOException, InterruptedException {
        return Launched.in(home, before, command.split(" ")).output();
    }

    @Test
    void optionNarrowsTheLimit() throws IOException, InterruptedException {
        assertThat(run("cd fleet; ", "inventory list -l site")).contains("pve2").doesNotContain("pve1", "web", "note:");
        assertThat(run("cd fleet; ", "inventory list -l web"))
                .contains("outside the limit \"proxmox\"", "holdfast.yml:2");
    }

    @Test
    void limitedScanIsCompleteFromAnyDirectory() throws IOException, InterruptedException {
        assertThat(run("", "scan -i fleet/hosts --format json"))
                .containsPattern("\"series\" ?: \"fleet\"")
                .containsPattern("\"limit\" ?: \"\"")
                .doesNotContain("\"web\"");
        assertThat(run("", "schedule print --program /bin/true -- -i fleet/hosts"))
                .contains("--project-limit proxmox");
    }

    @Test
    void limitBelongsToTheInventoryInItsFile() throws IOException, InterruptedException {
        write("other", HOSTS);
        write("holdfast.local.yml", "inventory: other\n");

        assertThat(run("cd fleet; ", "inventory list")).containsPattern("(?m)^web ");
        assertThat(run("cd fleet; export HOLDFAST_INVENTORY=hosts; ", "inventory list"))
                .contains("outside the project's limit: web");
    }

    @Test
    void offboardingNamesTheHostsLeftOut() throws IOException, InterruptedException {
        assertThat(run("cd fleet; ", "access offboard alice@pve --check")).contains("not checked or removed: web");
    }

    @Test
    void invalidLimitSelectsNothing() throws IOException, InterruptedException {
        write("holdfast.yml", "inventory: hosts\nlimit: [proxmox]\n");

        assertThat(run("", "inventory list -i fleet/hosts"))
                .contains("limit expects")
                .doesNotContain("pve1");
    }

    @Test
    void ignoredAnsibleConfigurationIsReported() throws IOException, InterruptedException {
        write("ansible.cfg", "[defaults]\nremote_user = ops\n");

        assertThat(run("cd fleet; ", "inventory list")).containsPattern("ignoring .*ansible.cfg.* config --trust");
    }

    @Test
    void limitAppliesWithAnotherSource() throws IOException, InterruptedException {
        assertThat(run("", "inventory list -i extra, -i fleet/hosts")).contains("outside the project's limit: extra");
    }

    @Test
    void unusableSettingsNeverWidenTheSelection() throws IOException, InterruptedException {
        Path file = home.resolve("fleet/holdfast.yml");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThat(run("", "inventory list -i fleet/hosts"))
                .contains("cannot apply the limit")
                .doesNotContain("pve1");

        Files.delete(file);
        write("holdfast.yml", "inventory: hosts\nlimit: proxmox\nseries: [\n");
        assertThat(run("", "inventory list -i fleet/hosts"))
                .contains("holdfast.yml:")
                .doesNotContain("pve1");
    }
}
