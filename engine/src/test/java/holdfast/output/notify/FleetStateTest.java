package holdfast.output.notify;

import static holdfast.audit.scan.Runs.cluster;
import static holdfast.audit.scan.Runs.finding;
import static holdfast.audit.scan.Runs.node;
import static holdfast.audit.scan.Runs.run;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Finding.Status;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.scan.Runs;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FleetStateTest {

    private static final Finding FAILS = finding("a.b", Severity.HIGH, Status.FAIL, "broken");
    private static final Finding PASSES = finding("a.b", Severity.HIGH, Status.PASS, "fine");

    private final Map<String, Map<String, String>> states = new HashMap<>();
    private Map<String, String> shared = Map.of();

    private List<String> notified(String series, Run results, boolean isLikeOthers) {
        Run run = new Run(
                results.id(),
                "scan",
                results.startedAt(),
                results.finishedAt(),
                new Run.Context("1", "ops", "desk", List.of("fleet"), "", "", Series.parse(series)),
                results.checks(),
                results.nodes(),
                results.clusters());
        FleetState fleet = new FleetState(run, isLikeOthers, isLikeOthers);
        Map<String, String> before = fleet.received(
                fleet.afterRenewals(states.getOrDefault(series, Map.of())),
                fleet.afterRenewals(states.getOrDefault("fleet", Map.of())),
                fleet.afterRenewals(shared));
        Notification sent = Notification.of(run, before, Optional.empty(), Optional::empty, EnumSet.allOf(Topic.class));
        states.put(series, sent.conditions());
        shared = fleet.updated(fleet.afterRenewals(shared), sent.events(), before, sent.conditions());
        return sent.events().stream().map(Notification.Event::description).toList();
    }

    private static Run ofNode(Finding finding) {
        return run(0, List.of(node("pve1", finding)));
    }

    private static Run ofCluster(String id, String member, Finding finding) {
        return run(0, List.of(node(member)), cluster("lab", id, List.of(member), finding));
    }

    @Test
    void stateOfAnEarlierReleaseCausesNoRepeatedMessage() {
        notified("fleet", ofNode(FAILS), true);
        notified("fleet -t a", ofNode(FAILS), true);
        notified("fleet -t a", ofNode(PASSES), true);
        // That release shared nothing, and stored the version of the checks.
        shared = Map.of();
        states.replaceAll((series, state) -> {
            Map<String, String> stored = new HashMap<>(state);
            stored.putAll(Map.of("checks-version", "4", "checks-version pve1", "3"));
            return stored;
        });

        assertThat(notified("fleet -t a", ofNode(PASSES), true)).isEmpty();
        assertThat(notified("fleet", ofNode(FAILS), true)).isEmpty();
        assertThat(notified("fleet -l pve1", ofNode(FAILS), true)).isEmpty();
    }

    @Test
    void renewedCaOfOneOfTwoClustersWithTheSameNameSendsNothing() {
        List<NodeResult> nodes = List.of(node("a"), node("b"));
        ClusterResult first = cluster("lab", "aa", List.of("a"), FAILS);
        ClusterResult second = cluster("lab", "bb", List.of("b"), FAILS);
        assertThat(notified("fleet", run(0, nodes, first, second), true)).hasSize(2);

        ClusterResult renewed = Runs.renewed(first, "cc");
        assertThat(notified("fleet", run(1, nodes, renewed, second), true)).isEmpty();
        assertThat(notified("fleet -l a", run(2, List.of(node("a")), renewed), true))
                .isEmpty();
    }

    @Test
    void clustersWithTheSameNameAreKeptApart() {
        assertThat(notified("fleet -l east", ofCluster("aa", "pve1", FAILS), true))
                .containsExactly("failing");
        assertThat(notified("fleet -l west", ofCluster("bb", "pve2", PASSES), true))
                .isEmpty();
        assertThat(notified("fleet -l west", ofCluster("bb", "pve2", FAILS), true))
                .containsExactly("newly failing");
        assertThat(notified("fleet -l east", ofCluster("aa", "pve1", FAILS), true))
                .isEmpty();
    }

    @Test
    void passOfAPartOfAClusterDoesNotEndItsFailure() {
        notified("fleet", ofCluster("aa", "pve1", FAILS), true);

        assertThat(notified("fleet -l pve1", ofCluster("aa", "pve1", PASSES), false))
                .isEmpty();
        assertThat(notified("fleet", ofCluster("aa", "pve1", FAILS), true)).isEmpty();
    }

    @Test
    void scansWithDifferentApprovalsDoNotContradictEachOther() {
        Run changed = ofNode(finding("config.drift", Severity.HIGH, Status.FAIL, "changed"));
        Run approved = ofNode(finding("config.drift", Severity.HIGH, Status.PASS, "unchanged"));
        notified("fleet", changed, true);

        assertThat(notified("fleet -t config", approved, false)).isEmpty();
        assertThat(notified("fleet", changed, true)).isEmpty();
    }

    @Test
    void pinnedCheckDoesNotEndTheFailureThatAFrameworkCounts() {
        Run pinned = ofNode(finding("a.b", Severity.HIGH, Status.SKIP, "new and not counted, would fail: broken"));
        assertThat(notified("fleet --framework cis", ofNode(FAILS), true)).containsExactly("failing");

        assertThat(notified("fleet", pinned, true)).isEmpty();
        assertThat(notified("fleet --framework cis", ofNode(FAILS), true)).isEmpty();
    }
}
