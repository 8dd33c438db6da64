package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.console.Environment;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.operation.journal.Entry;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options that undo recovers from journals that contain only the typed arguments. */
final class RecordedOptionsTest {

    private static Entry.Started typed(String inventory, String... words) {
        return new Entry.Started(
                Instant.EPOCH,
                "20270110T080000Z-0a0b0c",
                "token create",
                false,
                "maria",
                "desk",
                "0.1.0",
                List.of(words),
                List.of(inventory),
                "",
                List.of(),
                List.of("pve1"),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void optionsAreRecoveredFromNestedGroupsOfTokenSubcommand() {
        SshOptionGroup ssh = new SshOptionGroup(Environment.ofProcess());
        InventoryOptions inventory = new InventoryOptions(Environment.ofProcess());
        RecordedOptions former = RecordedOptions.of(typed(
                "/srv/ops/sites/north.yml",
                "token",
                "create",
                "backup@pve!nightly",
                "-i",
                "sites/north.yml",
                "-F",
                "ways/north",
                "--private-key",
                "/srv/keys/ops",
                "-u",
                "ops",
                "-b",
                "--policy",
                "north-policy.yml",
                "-e",
                "@vars.yml",
                "--role",
                "PVEAuditor",
                "--path",
                "/vms",
                "--owner",
                "maria",
                "--purpose",
                "backup",
                "--secret-file",
                "secret"));
        former.applyTo(ssh);
        former.applyTo(inventory);
        assertThat(ssh.arguments())
                .containsExactly("-u", "ops", "-b", "--private-key", "/srv/keys/ops", "-F", "/srv/ops/ways/north");
        assertThat(inventory.arguments())
                .containsExactly(
                        "--policy", "/srv/ops/north-policy.yml", "-e", "@/srv/ops/vars.yml", "--no-ansible-config");
    }

    @Test
    void runWithoutAnsibleConfigIsUndoneWithoutOne() {
        InventoryOptions undo = new InventoryOptions(Environment.ofProcess());
        RecordedOptions.of(typed("pve1,", "fix", "-i", "pve1,")).applyTo(undo);
        assertThat(undo.ansible.noConfig).isTrue();

        InventoryOptions chosen = new InventoryOptions(Environment.ofProcess());
        chosen.ansible.config = Path.of("/srv/ansible.cfg");
        RecordedOptions.of(typed("pve1,", "fix", "-i", "pve1,")).applyTo(chosen);
        assertThat(chosen.ansible.noConfig).isFalse();
    }

    @Test
    void explicitOptionOverridesRecordedOne() {
        SshOptionGroup ssh = new SshOptionGroup(Environment.ofProcess());
        ssh.user = "root";
        RecordedOptions.of(typed("pve1,", "fix", "-i", "pve1,", "-u", "ops", "-b"))
                .applyTo(ssh);
        assertThat(ssh.arguments()).containsExactly("-u", "root", "-b");
    }

    @ParameterizedTest
    @CsvSource({
        "fleet.yml, /srv/ops/fleet.yml, /srv/ops",
        "./a/fleet.yml, /srv/ops/a/fleet.yml, /srv/ops",
        "/srv/ops/fleet.yml, /srv/ops/fleet.yml,",
        "../fleet.yml, /srv/fleet.yml,",
        "'pve1,', 'pve1,',"
    })
    void workingDirectoryIsDerivedFromInventoryPath(String typed, String recorded, String directory) {
        assertThat(RecordedOptions.directory(List.of(typed), List.of(recorded)))
                .isEqualTo(Optional.ofNullable(directory).map(Path::of));
    }
}
