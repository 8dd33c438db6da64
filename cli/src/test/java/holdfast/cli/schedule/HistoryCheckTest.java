package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.OwnState;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class HistoryCheckTest extends OwnState {

    private Optional<String> error(String... words) throws IOException {
        Path inventory = Files.writeString(directory.resolve("fleet.yml"), "all: { hosts: { pve1: {} } }\n");
        ScheduleOptions options = CommandLine.populateCommand(
                new ScheduleOptions(),
                Stream.of(new String[] {"--program", "/bin/true"}, words, new String[] {"-i", inventory.toString()})
                        .flatMap(Stream::of)
                        .toArray(String[]::new));
        Environment environment = program().environment(Terminal.ofProcess());
        return HistoryCheck.error(options.planned(environment), environment, directory.resolve("system"));
    }

    @Test
    void comparisonWithoutApprovedRunIsRefused() throws IOException {
        assertThat(error("--", "--since", "approved")).get().asString().contains("requires an approved run");
        assertThat(error("--user", "nobody", "--", "--since", "approved")).isPresent();
        assertThat(error("--user-unit", "--", "--since", "approved")).isPresent();
        assertThat(error("--", "--since", "last")).isEmpty();
        assertThat(error("--", "--since", "approved", "--store", "jdbc:postgresql://db.example.com/holdfast"))
                .isEmpty();
    }

    @Test
    void historyOfAnotherUserIsRefused() throws IOException {
        String history = Files.createFile(directory.resolve("history.db")).toString();
        assertThat(error("--user", Operator.name(), "--", "--store", history)).isEmpty();
        assertThat(error("--user", "daemon", "--", "--store", history))
                .get()
                .asString()
                .contains("chown -R daemon: ");
    }
}
