package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.cli.GoldenTest.Display;
import holdfast.remote.remedy.Advice;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nodes with the same message can need different steps. */
final class OwnAdviceTest {

    private static final String CHECK = "time.synchronized";
    private static final Display SHORT = new Display(true, false, false, false, 100);
    private static final Display ALL = new Display(true, false, false, true, 100);

    private static Run run(int count, IntFunction<String> commandOfNode) {
        Finding failure = GoldenTest.finding(CHECK, Severity.MEDIUM, Finding.Status.FAIL, "no source responds");
        List<NodeResult> nodes = IntStream.rangeClosed(1, count)
                .mapToObj(number -> GoldenTest.node(
                        "pve" + number, failure.withAdvice(List.of(Advice.onNode("", commandOfNode.apply(number))))))
                .toList();
        return GoldenTest.run(List.of(CHECK), nodes, List.of());
    }

    @Test
    void eachNodeGetsItsOwnSteps() {
        Run run = run(3, number -> number == 2 ? "getent hosts ntp" : "chronyc sources");

        assertThat(GoldenTest.shown("own-advice", run, SHORT))
                .containsSubsequence("pve1, pve3: no source", "chronyc sources", "pve2: no source", "getent hosts");
        assertThat(GoldenTest.shown("own-advice-all", run, ALL))
                .containsSubsequence("pve1, pve3  time", "chronyc sources", "pve2  time", "getent hosts");
    }

    @Test
    void thousandNodesWithTheSameStepsAreOneEntry() {
        assertThat(GoldenTest.shown("own-advice-same", run(1000, _ -> "chronyc sources"), SHORT))
                .containsOnlyOnce("time.synchronized  on")
                .containsOnlyOnce("chronyc sources");
    }

    @Test
    void nodesWhoseStepsAreOmittedAreNamed() {
        String text = GoldenTest.shown("own-advice-many", run(1000, number -> "pvesh get /nodes/pve" + number), SHORT);

        assertThat(text)
                .containsSubsequence("pve3: no source", "pvesh get /nodes/pve3", "other steps apply to pve4", "--all")
                .doesNotContain("/nodes/pve4");
        assertThat(text.lines()).hasSizeLessThan(25);
    }
}
