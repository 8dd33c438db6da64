package holdfast.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.GoldenTest;
import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code holdfast access matrix} on a recorded cluster. */
final class AccessMatrixCommandTest {

    @TempDir
    Path files;

    /** Uses an 80-column terminal. */
    private static void golden(String name, Replay cluster, String... more) {
        List<String> words = new ArrayList<>(List.of("access", "matrix"));
        words.addAll(List.of(more));
        Invocation matrix = cluster.program().runWithColumns(80, cluster.words(words.toArray(String[]::new)));
        assertThat(matrix.out().lines()).allMatch(line -> line.length() <= 80);
        GoldenTest.compare("access-matrix" + name, matrix.code(), matrix.out());
    }

    @Test
    void consoleShowsPermissionsAndTheirOrigin() {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG).only("pve1", "pve2");
        golden("", cluster);
        golden("-guest", cluster, "--path", "/vms/100");
        golden("-privilege", cluster, "--privilege", "Permissions.Modify", "--path", "/");
        golden("-effective", cluster, "--effective", "--subject", "ci@pve*", "--subject", "@operators");
    }

    @Test
    void jsonAndCsvContainEveryRow() {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG).only("pve1", "pve2");
        JsonNode report = AccessNodes.json(AccessNodes.access(cluster, "matrix", "--format", "json"));
        JsonNode rows = report.get("clusters").get(0).get("rows");
        assertThat(rows).hasSize(10);
        assertThat(rows.get(0).get("subject").asString()).isEqualTo("alice@pve");
        Invocation csv = AccessNodes.access(cluster, "matrix", "--format", "csv");
        assertThat(csv.out().lines()).hasSize(11);
        assertThat(csv.out()).contains("\"recorded\",\"alice@pve\",\"user\",\"active\",\"/\",\"Administrator\"");
    }

    @Test
    void htmlPageIsSelfContained() throws IOException {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG).only("pve1", "pve2");
        Path page = files.resolve("access.html");
        Invocation run = AccessNodes.access(cluster, "matrix", "--effective", "-o", page.toString());
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).isEmpty();
        String html = Files.readString(page);
        Files.delete(page);
        assertThat(html)
                .startsWith("<!DOCTYPE html>")
                .contains("default-src 'none'", "Cluster recorded", "ci@pve!deploy")
                .doesNotContain("http://", "https://", "src=", "url(");
        if (Boolean.getBoolean("page.keep")) {
            Files.writeString(Path.of("target/access.html"), html);
        }
    }

    @Test
    void nodeOutputIsEscapedInEveryFormat() {
        String hostile = """
                user:<script>alert(1)</script>@pve:1:0::::::
                user:=HYPERLINK("x")@pve:1:0::::::
                user:\u001b[2Ja@pve:1:0::::::
                user:\u202eevil@pve:1:0::::::
                user:"><img&src=x>@pve:1:0::::::
                acl:1:/:<script>alert(1)<@pve,=HYPERLINK("x")@pve,\u001b[2Ja@pve,\u202eevil@pve,"><img&src=x>@pve:PVEAuditor:
                nonsense <b>
                """;
        Replay cluster = AccessNodes.recorded(files, hostile).only("pve1");
        for (String format : List.of("console", "json", "csv", "html")) {
            Invocation run = AccessNodes.access(cluster, "matrix", "--format", format);
            assertThat(run.code()).as(run.err()).isZero();
            assertThat(run.out().codePoints().filter(point -> point == 0x1b || point == 0x202e))
                    .as(format)
                    .isEmpty();
            assertThat(run.out()).as(format).contains("HYPERLINK");
            if (format.equals("html")) {
                assertThat(run.out()).contains("&lt;img&amp;src=x&gt;@pve").doesNotContain("<img", "<script>a");
            } else if (format.equals("csv")) {
                assertThat(run.out()).contains("\"'=HYPERLINK(\"\"x\"\")@pve\"").doesNotContain(",\"=");
            }
        }
    }

    @Test
    void unknownSubjectsAndPathsAreReported() {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG).only("pve1");
        Invocation run = AccessNodes.access(
                cluster, "matrix", "--subject", "alise@pve", "--subject", "@admin", "--subject", "*@ldap");
        assertThat(run.code()).isZero();
        assertThat(run.out())
                .contains(
                        "no matching permissions",
                        "no such user, group or token: alise@pve",
                        "no such user, group or token: @admin");
        assertThat(run.out()).doesNotContain("token: *@ldap");
        assertThat(AccessNodes.access(cluster, "matrix", "--path", "/vms/999", "--path", "/pool/x")
                        .out())
                .contains("no such guest: 999", "no such pool: x");
    }

    /** About as many entries as fit in a pmxcfs file. */
    @Test
    void tenThousandEntriesAreShownAndExported() throws IOException {
        StringBuilder users = new StringBuilder();
        for (int i = 0; i < 2000; i++) {
            users.append("user:u%d@pve:1:0::::::\n".formatted(i));
        }
        for (int i = 0; i < 10_000; i++) {
            users.append("acl:1:/vms/%d:u%d@pve:PVEVMUser:\n".formatted(100 + i, i % 2000));
        }
        Replay cluster = AccessNodes.recorded(files, users.toString()).only("pve1", "pve2");
        Path list = files.resolve("access.yml");
        for (String format : List.of("console", "json", "csv", "html")) {
            Invocation run = AccessNodes.access(cluster, "matrix", "--format", format);
            assertThat(run.code()).as(run.err()).isZero();
            assertThat(run.out()).contains("/vms/10099");
        }
        assertThat(AccessNodes.access(cluster, "export", "-o", list.toString()).code())
                .isZero();
        Invocation diff = AccessNodes.access(cluster, "diff", "--policy", list.toString());
        assertThat(diff.code()).as(diff.out() + diff.err()).isZero();
        Files.delete(list);
    }

    @Test
    @Tag("integration")
    void unreachableNodeIsReported() throws IOException {
        try (SimulatedCluster fleet = AccessNodes.with(SimulatedCluster.fleet(2, 1), AccessNodes.USER_CFG)) {
            fleet.node(3).fault(new Fault.HangInAuthentication());
            Invocation run = AccessNodes.access(fleet, "matrix", "--format", "csv");
            assertThat(run.code()).isEqualTo(3);
            assertThat(run.out()).contains("practice1");
            assertThat(run.err()).contains("holdfast: c2n1 is unreachable");
        }
    }

    @Test
    void invalidOptionsAreRejectedBeforeConnecting() {
        for (List<String> wrong : List.of(
                List.of("--format", "xml", "console, json, csv or html"),
                List.of("--path", "/vm/1", "not a valid ACL path"),
                List.of("--privilege", "VM.Adit", "did you mean VM.Audit?"),
                List.of("--subject", "a b", "--subject"),
                List.of("--subject", "@a b", "--subject"),
                List.of("-o", "/nowhere/x.html", "directory /nowhere does not exist"))) {
            Invocation run = Invocation.of("access", "matrix", "-i", "192.0.2.1,", wrong.get(0), wrong.get(1));
            assertThat(run.code()).as(wrong + run.err()).isEqualTo(2);
            assertThat(run.err()).contains(wrong.get(2));
        }
        assertThat(Invocation.of("access", "matrix", "-i", "192.0.2.1,", "--effective", "--path", "/")
                        .err())
                .contains("cannot be combined with --path");
    }
}
