package holdfast.output.notify;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.scan.Runs;
import holdfast.remote.remedy.Advice;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NoticeAdviceTest {

    private static final String CHECK = "time.synchronized";
    private static final List<Advice> SOURCES = List.of(Advice.onNode("", "chronyc sources"));
    private static final List<Advice> NAMES = List.of(Advice.onNode("", "getent hosts ntp"));

    private static NodeResult node(String name, List<Advice> steps) {
        Finding failure = Runs.finding(CHECK, Severity.MEDIUM, Finding.Status.FAIL, "no source responds");
        return Runs.node(name, failure.withAdvice(steps));
    }

    private static Notification.Event began(NodeResult node) {
        return new Notification.Event(
                Notification.Change.BEGAN,
                AlertCondition.Kind.FAILING,
                new AlertCondition.Scope("node", node.name()),
                CHECK,
                Optional.of(Severity.MEDIUM),
                Set.of(Topic.DRIFT),
                "no source responds");
    }

    @Test
    void nodesBeyondTheLimitAreNamedWithTheCommandThatShowsTheirSteps() {
        List<NodeResult> nodes = IntStream.rangeClosed(1, 5)
                .mapToObj(number -> node("pve" + number, List.of(Advice.onNode("", "getent hosts ntp" + number))))
                .toList();
        List<Notification.Event> events =
                nodes.stream().map(NoticeAdviceTest::began).toList();

        NoticeAdvice last =
                NoticeAdvice.of(events, Map.of(), Runs.run(1, nodes)).getLast();

        assertThat(last.places()).containsExactly("pve4", "pve5");
        assertThat(last.steps().getFirst().action()).isEqualTo(new Advice.Holdfast("scan -v --checks " + CHECK));
    }

    @Test
    void nodesWithDifferentStepsGetTheirOwn() {
        Run run = Runs.run(1, List.of(node("pve1", SOURCES), node("pve2", NAMES), node("pve3", SOURCES)));
        List<Notification.Event> events =
                run.nodes().stream().map(NoticeAdviceTest::began).toList();

        assertThat(NoticeAdvice.of(events, Map.of(), run))
                .containsExactly(
                        new NoticeAdvice(List.of(CHECK), List.of("pve1", "pve3"), SOURCES),
                        new NoticeAdvice(List.of(CHECK), List.of("pve2"), NAMES));
    }
}
