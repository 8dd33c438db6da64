package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.audit.result.Series;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.ProjectRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProjectTimersTest {

    @TempDir
    private Path directory;

    private Path inventory(String project) throws IOException {
        return Files.writeString(
                Files.createDirectories(directory.resolve(project)).resolve("fleet.yml"), "");
    }

    private ProjectTimers of(String project) throws IOException {
        ProjectRuns runs = new ProjectRuns(
                Series.parse(project), List.of(inventory(project).toString()), Optional.of(directory.resolve(project)));
        return new ProjectTimers(new Systemd(false, directory), Optional.of(runs));
    }

    private void install(String name, String project) throws IOException {
        Files.writeString(directory.resolve("holdfast-%s.timer".formatted(name)), "");
        Files.writeString(
                directory.resolve("holdfast-%s.service".formatted(name)),
                "ExecStart=/bin/holdfast scan -i \"%s\" --series \"%s\"\n".formatted(inventory(project), project));
    }

    @Test
    void firstProjectGetsTheDefaultNameAndOthersThatOfTheirDirectory() throws IOException {
        assertThat(of("acme").name()).isEqualTo("scan");
        install("scan", "acme");

        assertThat(of("acme").name()).isEqualTo("scan");
        assertThat(of("Birch & Co.").name()).isEqualTo("scan-birch-co");
        install("scan-birch", "east/birch");
        assertThat(of("west/birch").name()).isEqualTo("scan-birch-2");
    }

    @Test
    void projectKeepsItsNameWhenTheDefaultBecomesFree() throws IOException {
        install("scan-birch", "birch");

        assertThat(of("birch").name()).isEqualTo("scan-birch");
    }

    @Test
    void timerOfAnotherProjectIsNotReplacedUnlessThatIsGone() throws IOException {
        install("scan", "acme");
        ProjectTimers birch = of("birch");
        assertThatThrownBy(() -> birch.requireNotForeign("scan")).isInstanceOf(UsageError.class);

        Files.delete(inventory("acme"));

        assertThat(birch.name()).isEqualTo("scan");
    }
}
