package holdfast.cli.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.JsonSchemas;
import holdfast.cli.Program;
import holdfast.cli.fix.FixBench;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.output.report.ReportFormat;
import holdfast.output.report.json.JsonReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A check from a file on simulated nodes, through every command that handles a built-in one. */
@Tag("integration")
final class CustomCheckTest {

    private static final String ID = "site.notice.1";

    private static final String CHECK = """
            id: site.notice.1
            title: The <img src=x> notice is present
            problem: The <img src=x> notice is missing
            severity: medium
            why: Auditors <img src=y> require it.
            require:
              - file: /etc/site-notice
                contains: Authorized use only
            fix:
              - line: Authorized use only
                in: /etc/site-notice
            """;

    private SimulatedCluster cluster;
    private Path checks;
    private Path file;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = SimulatedCluster.fleet(1, 1);
        cluster.nodes().forEach(node -> node.file("/etc/site-notice", "Welcome\n"));
        checks = directory;
        file = Files.writeString(checks.resolve("notice.yml"), CHECK);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Invocation local(String line) {
        return Program.of(cluster).run(line.replace("CHECKS", checks.toString()).split(" "));
    }

    private Invocation run(String line) {
        return local("%s -i %s -F %s -u ops -b".formatted(line, cluster.inventory(), cluster.sshConfig()));
    }

    private static String text(Invocation run, int code) {
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run.out() + run.err();
    }

    @Test
    @Tag("exhaustive")
    void undoAndRedoNameTheirOwnCommands() throws IOException {
        Files.writeString(file, CHECK + "  - {run: echo register, undo: echo withdraw}\n");
        text(run("fix --yes -t site --checks-dir CHECKS"), 0);
        String undone = text(local("undo last --yes"), 0);
        assertThat(undone).contains("echo withdraw").doesNotContain("undo: echo");
        String redo = undone.substring(undone.lastIndexOf("holdfast undo ")).split("\\s+")[2];
        assertThat(text(local("undo --yes " + redo), 0))
                .contains("echo register")
                .doesNotContain("undo: echo");
    }

    @Test
    @Tag("exhaustive")
    void redoRecreatesAFileWithItsMode() throws IOException {
        Files.writeString(file, CHECK + "  - {write: /etc/site-private, template: private, mode: '0640'}\n");
        text(run("fix --yes -t site --checks-dir CHECKS"), 0);
        SortedMap<String, String> fixed = FixBench.configuration(cluster.node(1));
        assertThat(fixed).containsEntry("/etc/site-private", "rw-r----- private\n");
        String undone = text(local("undo last --yes"), 0);

        text(
                local("undo --yes "
                        + undone.substring(undone.lastIndexOf("holdfast undo ")).split("\\s+")[2]),
                0);

        assertThat(FixBench.configuration(cluster.node(1))).isEqualTo(fixed);
    }

    @Test
    void failedCommandIsNamedOnce() throws IOException {
        Files.writeString(file, CHECK + "  - {run: exit 7, undo: 'true'}\n");
        assertThat(run("fix --yes -v -t site --checks-dir CHECKS").out())
                .contains("exit 7   (timeout 30 s)", "rolled back: exit 7: exit status 7");
    }

    @Test
    void isScannedWaivedFixedUndoneAndReported() throws IOException {
        String first = cluster.node(1).name();
        SortedMap<String, String> before = FixBench.configuration(cluster.node(1));
        Path policy = Files.writeString(cluster.directory().resolve("policy.yml"), "profile: baseline\n");
        String options = " --checks-dir CHECKS --policy " + policy;
        assertThat(text(run("checks test CHECKS --on " + first), 1))
                .contains(ID + " on " + first, "/etc/site-notice", "result: fail");
        assertThat(text(run("scan -t site" + options), 1))
                .contains("The <img src=x> notice is missing")
                .containsPattern("next: holdfast fix .*--checks-dir");

        Invocation json = local("report show --format json");
        assertThat(JsonSchemas.errors(JsonReport.SCHEMA_RESOURCE, json.out())).isEmpty();
        String scan = json.json().get("run").get("id").asString();
        assertThat(text(local("report show --format html --checks-dir CHECKS"), 0))
                .contains("Auditors &lt;img")
                .doesNotContain("<img");
        assertThat(text(local("report show --format sarif --checks-dir CHECKS"), 0))
                .contains("Auditors \\\\<img");

        text(
                run("waive %s --on %s --until 30d --why ticket%s"
                        .formatted(ID, cluster.node(2).name(), options)),
                0);
        text(run("fix --yes -t site" + options), 0);
        assertThat(cluster.node(1).read("/etc/site-notice")).isEqualTo("Welcome\nAuthorized use only\n");
        assertThat(cluster.node(2).read("/etc/site-notice")).isEqualTo("Welcome\n");
        assertThat(text(run("fix --yes -t site" + options), 0)).doesNotContain("holdfast undo");

        Files.writeString(file, CHECK.replace("is present", "has another title"));
        assertThat(text(local("report show %s --format sarif --checks-dir CHECKS".formatted(scan)), 0))
                .contains("is present")
                .doesNotContain("another title");
        Files.writeString(file, "id: [");
        assertThat(text(local("report show %s --checks-dir CHECKS".formatted(scan)), 0))
                .contains(ID, "could not be loaded");

        Files.delete(file);
        text(local("undo last --yes"), 0);
        assertThat(FixBench.configuration(cluster.node(1))).isEqualTo(before);
        for (String format : ReportFormat.labels()) {
            assertThat(text(local("report show %s --format %s".formatted(scan, format)), 0))
                    .as(format)
                    .contains(ID);
        }
        text(local("history verify"), 0);
    }

    @Test
    void comparisonMentionsAddedChangedAndRemovedFiles() throws IOException {
        String scan = "scan --checks site.* --since last --checks-dir CHECKS";
        run(scan);
        Path second = Files.writeString(checks.resolve("second.yml"), CHECK.replace(ID, "site.second"));
        assertThat(run(scan).out()).contains("a check file has changed", "the earlier run did not include site.second");
        Files.writeString(file, CHECK.replace("\n", "\r\n"));
        Files.move(second, checks.resolve("renamed.yml"));
        assertThat(run(scan).out()).doesNotContain("a check file has changed");
        Files.delete(checks.resolve("renamed.yml"));
        assertThat(run(scan).out()).contains("this run did not include site.second");
    }

    @Test
    void shardsWithDifferentFilesAreNotMergedSilently() throws IOException {
        String shard = "scan -t site --checks-dir CHECKS --shard %1$d/2 --report json=CHECKS/%1$d.json";
        run(shard.formatted(1));
        Files.writeString(checks.resolve("second.yml"), CHECK.replace(ID, "site.second"));
        assertThat(text(run(shard.formatted(2)), 3)).contains("do not form a complete run", "check files");
        assertThat(text(local("report merge CHECKS/1.json CHECKS/2.json"), 2)).contains("check files");
    }

    @Test
    void resumedFixLoadsTheRecordedDirectories() {
        cluster.node(2).refuse();
        Matcher id =
                Pattern.compile("holdfast undo (\\S+)").matcher(text(run("fix --yes -t site --checks-dir CHECKS"), 3));
        assertThat(id.find()).isTrue();
        assertThat(text(local("fix --check --resume " + id.group(1)), 3))
                .contains(cluster.node(2).name());
    }
}
