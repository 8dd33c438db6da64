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
import picocli.CommandLine.Model.CommandSpec;

/** The options that undo recovers from a journal. */
final class RecordedOptionsTest {

    private static Entry.Started recorded(String inventory, String... options) {
        return new Entry.Started(
                Instant.EPOCH,
                "20270110T080000Z-0a0b0c",
                "token create",
                false,
                "maria",
                "desk",
                "0.1.0",
                List.of(),
                List.of(inventory),
                "",
                List.of(),
                List.of("pve1"),
                Optional.empty(),
                List.of(options),
                Optional.of("/srv/ops"));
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
    void relativePathsAreResolvedInTheDirectoryOfTheRun() {
        String options = "-F ways/north --private-key /srv/keys/ops -u ops -b --policy north-policy.yml -e @vars.yml";
        List<String> restored = undo("", recorded("/srv/ops/sites/north.yml", options.split(" ")));

        assertThat(String.join(" ", restored))
                .isEqualTo(
                        "-u ops -b --private-key /srv/keys/ops -F /srv/ops/ways/north -e @/srv/ops/vars.yml --policy /srv/ops/north-policy.yml --no-ansible-config");
    }

    @Test
    void runWithoutAnsibleConfigIsUndoneWithoutOne(@TempDir Path directory) throws IOException {
        Path chosen = Files.writeString(directory.resolve("ansible.cfg"), "");
        Entry.Started run = recorded("pve1,");

        assertThat(undo("", run)).containsExactly("--no-ansible-config");
        assertThat(undo("--ansible-config " + chosen, run)).containsExactly("--ansible-config", chosen.toString());
    }

    @Test
    void explicitOptionOverridesRecordedOne() {
        assertThat(undo("-u root", recorded("pve1,", "-u", "ops", "-b")))
                .containsExactly("-u", "root", "-b", "--no-ansible-config");
    }
}
