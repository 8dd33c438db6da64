package holdfast.cli.scan;

import static holdfast.output.report.FrameworkSamples.finding;
import static holdfast.output.report.FrameworkSamples.mixed;
import static holdfast.output.report.FrameworkSamples.node;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.cli.arguments.CommandLines;
import holdfast.cli.console.Terminal;
import holdfast.output.report.FrameworkSamples;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ComplianceViewTest {

    private static String show(Run run, List<Framework> frameworks, boolean all) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        new ConsoleView(
                        new Terminal(out, out, false, false, false, true, 80),
                        CheckRegistry.of(List.of()).with(frameworks, Map.of()),
                        false,
                        all,
                        CommandLines.typed("scan -i f.yml --framework cis --checks-dir d"))
                .show(run);
        return bytes.toString(UTF_8);
    }

    @Test
    void showsSectionsScoresAndWhatIsLeftOut() {
        assertThat(show(mixed(FrameworkSamples.unreachable("down")), FrameworkSamples.both(), false))
                .containsPattern("1 System +1 +1 +- +1 +1 +1\n")
                .contains(
                        "deviations: 1.3, 1.4 (",
                        "waived: 1.3 (",
                        "score: 50% on pve1, pve2\n",
                        "cis score: 71% (partial) on 3 of 4 nodes",
                        "not in the score: down (could not be read)")
                .containsOnlyOnce(FrameworkSamples.NOTICE);
    }

    @Test
    void factsThatAreUnreadableForTheSameReasonShareOneEntry() {
        String why = " could not be read: the probe timed out";
        Run run = FrameworkSamples.run(node(
                "pve1",
                "13",
                finding("cis.a", Finding.Status.UNKNOWN, "unit a" + why),
                finding("cis.b", Finding.Status.UNKNOWN, "unit b" + why + "; unit c" + why)));
        assertThat(show(run, FrameworkSamples.both(), false)).contains("Unknown: 2 checks with the same cause");
    }

    @Test
    void allShowsEachControlAndReason() {
        assertThat(show(mixed(), FrameworkSamples.both(), true))
                .contains("waived on pve2; deviation on pve1: Third", "the node routes (on pve1)");
    }

    @Test
    void manyCustomFailuresAreCountedUnlessAllAreRequested() {
        Run run = FrameworkSamples.run(node(
                "pve1",
                "13",
                IntStream.range(0, 100)
                        .mapToObj(i -> finding("site.check-" + i, Finding.Status.FAIL, "wrong"))
                        .toArray(Finding[]::new)));
        String text = show(run, List.of(), false);
        assertThat(text.lines()).hasSizeLessThan(60);
        assertThat(text)
                .contains(
                        "and 88 more failed checks (88 low); use --all",
                        "to see one finding: holdfast scan --checks site.check-0 -v -i f.yml --framework cis --checks-dir d\n")
                .doesNotContain("score");
        assertThat(show(run, List.of(), true)).contains("site.check-99");
    }
}
