package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Shell;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LongPlanTest {

    @Test
    void briefPlanCountsLargeAreasAndKeepsEverySubject() {
        List<PlanLine> lines = Stream.of(
                        IntStream.range(0, 30).mapToObj(i -> new PlanLine("fixes", "cis.check-" + i)),
                        Stream.of(new PlanLine("fixes", "sshd.crypto"), new PlanLine("write", "/etc/a")),
                        Stream.of(
                                        "set a.b to 0",
                                        "set mode 0700 on /a",
                                        "set a.c to 1",
                                        "set a.d to 0",
                                        "set mode 0700 on /b",
                                        "reload sshd")
                                .map(purpose -> new PlanLine("run", purpose)),
                        Stream.of(new PlanLine("note", "su is restricted")))
                .flatMap(part -> part)
                .toList();
        assertThat(LongPlan.isLong(lines)).isTrue();
        assertThat(LongPlan.condensed(lines))
                .extracting(PlanLine::text)
                .containsExactly(
                        "30 cis checks (-v lists them)",
                        "sshd.crypto",
                        "/etc/a",
                        "set a.b, a.d to 0",
                        "set mode 0700 on /a, /b",
                        "set a.c to 1",
                        "reload sshd",
                        "su is restricted");
    }

    @Test
    void refusalOfLargeUndoCountsItsChecks() {
        assertThat(LongPlan.checks("cis.a,".repeat(73) + "sshd.crypto")).isEqualTo("74 checks");
        assertThat(LongPlan.checks("cis.a,sshd.crypto")).isEqualTo("cis.a,sshd.crypto");
    }

    @Test
    void repeatedScriptIsShownOnceAndDiffsAreUnchanged() {
        String script = Shell.quote("one\nit's two\nthree");
        List<PlanLine> lines = List.of(
                new PlanLine("run", "perl -e " + script + " -- '/a b'"),
                new PlanLine("  undo", "perl -e " + script + " -- /b"),
                new PlanLine("run", "perl -e " + script + " -- /c"),
                new PlanLine(PlanLine.DIFF, script));
        assertThat(new LongPlan().withNamedScripts(lines))
                .extracting(PlanLine::text)
                .containsExactly(
                        "<script 1> is:\n" + script,
                        "perl -e <script 1> -- '/a b'",
                        "perl -e <script 1> -- /b",
                        "perl -e <script 1> -- /c",
                        script);
        assertThat(new LongPlan().withNamedScripts(lines.subList(0, 2))).isEqualTo(lines.subList(0, 2));
    }
}
