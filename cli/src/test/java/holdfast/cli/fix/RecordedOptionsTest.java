package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.arguments.CommandLines;
import holdfast.cli.arguments.JournalOptions;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.options.InventoryLoader;
import holdfast.operation.journal.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.CommandSpec;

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

    /** Returns the options of an undo with this command line. */
    private static List<String> undo(String options, Entry.Started run) {
        CommandSpec command = CommandLines.parsed("fix " + options);
        InventoryLoader inventory = (InventoryLoader)
                Objects.requireNonNull(command.mixins().get("inventory")).userObject();
        RecordedOptions.restore(run, Repeated.Journal.UNDO, command.userObject(), inventory);
        return JournalOptions.record(
                        false,
                        Objects.requireNonNull(command.mixins().get("ssh")).userObject(),
                        inventory)
                .words();
    }

    @Test
    void optionsAreRecoveredFromNestedGroupsOfTokenSubcommand() {
        List<String> restored = undo(
                "",
                typed(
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

        assertThat(String.join(" ", restored))
                .isEqualTo(
                        "-u ops -b --private-key /srv/keys/ops -F /srv/ops/ways/north -e @/srv/ops/vars.yml --policy /srv/ops/north-policy.yml --no-ansible-config");
    }

    @Test
    void runWithoutAnsibleConfigIsUndoneWithoutOne(@TempDir Path directory) throws IOException {
        Path chosen = Files.writeString(directory.resolve("ansible.cfg"), "");
        Entry.Started run = typed("pve1,", "fix", "-i", "pve1,");

        assertThat(undo("", run)).containsExactly("--no-ansible-config");
        assertThat(undo("--ansible-config " + chosen, run)).containsExactly("--ansible-config", chosen.toString());
    }

    @Test
    void explicitOptionOverridesRecordedOne() {
        assertThat(undo("-u root", typed("pve1,", "fix", "-i", "pve1,", "-u", "ops", "-b")))
                .containsExactly("-u", "root", "-b", "--no-ansible-config");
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
