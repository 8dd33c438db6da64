package holdfast.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Launched;
import holdfast.cli.replay.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Two sites with the same host names in one repository, and one history. */
@Tag("integration")
final class SeveralProjectsTest {

    @TempDir
    private Path directory;

    @BeforeEach
    void scanBothSites() throws IOException {
        Replay.of(Replay.PVE9_FAULTY, directory).run("scan", "--series", "birch", "--checks", "sshd.*");
        Replay.of(Replay.PVE9_FAULTY, directory).run("scan", "--series", "birch");
        Replay.of(Replay.PVE9, directory).run("scan", "--series", "acme");
        project("acme", "project_name: Acme\n");
        project("birch", "project_name: Birch\n");
    }

    private Path project(String name, String settings) throws IOException {
        Path project = Files.createDirectories(directory.resolve("sites").resolve(name));
        Files.writeString(project.resolve("fleet.ini"), "pve1\n");
        Files.writeString(project.resolve("holdfast.yml"), "inventory: fleet.ini\nseries: " + name + "\n" + settings);
        return project;
    }

    private Launched run(String before, String... words) throws IOException, InterruptedException {
        Launched run = Launched.in(directory, before, words);
        assertThat(run.code()).as(run.output()).isZero();
        return run;
    }

    private JsonNode status(String before) throws IOException, InterruptedException {
        run(before + "exec >\"$HOME/status.json\"; ", "status", "--format", "json");
        return JsonMapper.shared().readTree(Files.readString(directory.resolve("status.json")));
    }

    @Test
    void eachProjectHasOneLineAndTheWorstIsFirst() throws IOException, InterruptedException {
        project("cedar", "store: " + directory.resolve("other.db") + "\n");
        project("dogwood", "forks: [\n");

        JsonNode projects = status("").get("projects");

        assertThat(projects.valueStream()
                        .map(project -> project.get("directory").asString()))
                .containsExactly("sites/dogwood", "sites/birch", "sites/cedar", "sites/acme");
        assertThat(projects.valueStream()
                        .limit(3)
                        .map(project -> project.get("condition").asString()))
                .containsExactly("unreadable", "failing", "unscanned");
        assertThat(run("", "status").output())
                .containsPattern("(?m)^Birch .* failed")
                .containsPattern("(?m)^sites/cedar +none here +unknown")
                .containsPattern("(?m)^Acme .* clean")
                .contains("not trusted", "cd sites/dogwood");
    }

    @Test
    void projectShowsNeitherTheScansNorTheTimerOfAnother() throws IOException, InterruptedException {
        Path units = Files.createDirectories(directory.resolve(".config/systemd/user"));
        Files.writeString(units.resolve("holdfast-scan.timer"), "");
        Files.writeString(
                units.resolve("holdfast-scan.service"),
                "ExecStart=/bin/holdfast scan -i %s --series acme\n"
                        .formatted(directory.resolve("sites/acme/fleet.ini")));
        String inBirch = "export XDG_CONFIG_HOME=$HOME/.config; cd sites/birch; ";

        JsonNode status = status(inBirch);

        assertThat(status.get("project").asString()).isEqualTo("Birch");
        assertThat(status.get("newerScan").isNull()).isTrue();
        assertThat(status.get("timers")).isEmpty();
        Launched removal = Launched.in(directory, inBirch, "schedule", "remove", "--user-unit");
        assertThat(removal.output()).contains("has no timer");
        assertThat(units.resolve("holdfast-scan.service")).exists();
    }

    @Test
    void channelWithAPlusSignDoesNotReplaceThatOfTheProject() throws IOException, InterruptedException {
        Path acme = project("acme", "notify: command=cat >>%s/site\n".formatted(directory));
        Files.createDirectories(directory.resolve(".config/holdfast"));
        Files.writeString(directory.resolve(".config/holdfast/config.yml"), "trust: " + acme + "\n");

        run("cd sites/acme; export HOLDFAST_NOTIFY=\"+command=cat >>$HOME/operator\"; ", "notify", "test");

        assertThat(directory.resolve("site")).isNotEmptyFile();
        assertThat(directory.resolve("operator")).isNotEmptyFile();
    }

    @Test
    void reportNamesItsProject() throws IOException, InterruptedException {
        assertThat(run("cd sites/acme; ", "report", "show", "last", "--format", "html")
                        .output())
                .contains("<title>Acme: ")
                .doesNotContain("Birch");
    }

    @Test
    void channelOfAProjectGetsOnlyItsOwnAlerts() throws IOException, InterruptedException {
        Path received = directory.resolve("received");
        Path acme = project("acme", "project_name: Acme\nnotify: command=cat >>%s\n".formatted(received));
        Files.createDirectories(directory.resolve(".config/holdfast"));
        Files.writeString(directory.resolve(".config/holdfast/config.yml"), "trust: " + acme + "\n");

        Launched.in(directory, "cd sites/acme; ", "scan", "-i", "../birch/fleet.ini", "-l", "missing");
        assertThat(received).doesNotExist();

        Launched.in(directory, "cd sites/acme; ", "scan", "-l", "missing");
        JsonNode notice = JsonMapper.shared().readTree(Files.readString(received));
        assertThat(notice.get("headline").asString()).startsWith("holdfast: [Acme] ");
        assertThat(notice.get("project").asString()).isEqualTo("Acme");
    }
}
