package holdfast.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.JsonSchemas;
import holdfast.cli.Program;
import holdfast.cli.replay.Replay;
import holdfast.output.report.json.JsonReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stored run is reported by the controls of the edition that it ran with. */
final class FrameworkEditionTest {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    /** An earlier version wrote this report for a node without a subscription, which the control 1.2.3 required then. */
    @Test
    void runWithoutAnEditionKeepsTheFormerControls() {
        String stored = "src/test/resources/stored/hse-pve9-0.9.1.json";
        Program program = Program.in(directory);

        Invocation console = program.run("report", "show", stored, "--all");
        Invocation html = program.run("report", "show", stored, "--format=html");

        assertThat(console.out()).contains("Hardening Guide 0.9.1").containsPattern("1\\.2\\.3 .*subscription");
        assertThat(html.out())
                .contains("Hardening Guide 0.9.1", "All 53 controls")
                .doesNotContain("0.10.1");
        assertThat(console.err() + html.err()).doesNotContain("framework");
    }

    @Test
    void newRunRecordsItsEdition() throws IOException {
        Replay replay = Replay.of(Replay.PVE9, directory).only("pve1");
        Invocation scan = replay.run("scan", "--framework=hse-pve9", "--checks=pveproxy.tls", "--format=json");
        assertThat(JsonSchemas.errors(JsonReport.SCHEMA_RESOURCE, scan.out())).isEmpty();

        assertThat(replay.program().run("report", "show", "--format=html").out())
                .contains("Hardening Guide 0.10.1", "All 99 controls");

        Path newer =
                Files.writeString(directory.resolve("newer.json"), scan.out().replace("0.10.1", "7.0"));
        Invocation shown = replay.program().run("report", "show", newer.toString(), "--format=html");
        assertThat(shown.err()).contains("edition 7.0 of the framework hse-pve9");
        assertThat(shown.out()).doesNotContain("All 99 controls");
    }
}
