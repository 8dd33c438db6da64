package holdfast.audit.drift;

import static holdfast.audit.scan.Runs.cluster;
import static holdfast.audit.scan.Runs.expired;
import static holdfast.audit.scan.Runs.finding;
import static holdfast.audit.scan.Runs.node;
import static holdfast.audit.scan.Runs.run;
import static holdfast.audit.scan.Runs.unreachable;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.result.Basis;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Finding.Status;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.scan.Runs;
import holdfast.output.report.FrameworkSamples;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DriftTest {

    private static Finding one(Status status) {
        return finding("sshd.root-login", Severity.HIGH, status, "as it is");
    }

    private static Drift between(NodeResult before, NodeResult after) {
        return Drift.between(run(0, List.of(before)), run(1, List.of(after)), "");
    }

    private static List<Difference.Kind> kinds(Drift drift) {
        return drift.differences().stream().map(Difference::kind).toList();
    }

    private static Finding older(Severity severity, Status status) {
        return Runs.inVersion1(finding("sshd.root-login", severity, status, "in older words"));
    }

    @Test
    void comparesOnlyStatusAndSeverityAcrossFingerprintVersions() {
        NodeResult now = node("pve1", one(Status.FAIL));
        Drift unchanged = between(node("pve1", older(Severity.HIGH, Status.FAIL)), now);
        assertThat(unchanged.differences()).isEmpty();
        assertThat(unchanged.remarks()).singleElement().asString().contains("only the status and severity");
        assertThat(kinds(between(node("pve1", older(Severity.LOW, Status.FAIL)), now)))
                .containsExactly(Difference.Kind.CHANGED);
        assertThat(kinds(between(node("pve1", older(Severity.HIGH, Status.PASS)), now)))
                .containsExactly(Difference.Kind.FAILING);
        assertThat(between(now, now).remarks()).isEmpty();
    }

    /** Every status transition maps to a kind of difference, or to none. */
    @ParameterizedTest
    @CsvSource(
            nullValues = "none",
            value = {
                "PASS, PASS, none", "PASS, FAIL, FAILING", "PASS, SKIP, CHANGED", "PASS, UNKNOWN, UNTOLD",
                "PASS, WAIVED, ACCEPTED", "FAIL, PASS, FIXED", "FAIL, FAIL, none", "FAIL, SKIP, UNCHECKED",
                "FAIL, UNKNOWN, UNTOLD", "FAIL, WAIVED, ACCEPTED", "SKIP, PASS, CHANGED", "SKIP, FAIL, FAILING",
                "SKIP, SKIP, none", "SKIP, UNKNOWN, UNTOLD", "SKIP, WAIVED, ACCEPTED", "UNKNOWN, PASS, TOLD",
                "UNKNOWN, FAIL, FAILING", "UNKNOWN, SKIP, TOLD", "UNKNOWN, UNKNOWN, none", "UNKNOWN, WAIVED, ACCEPTED",
                "WAIVED, PASS, FIXED", "WAIVED, FAIL, FAILING", "WAIVED, SKIP, UNCHECKED", "WAIVED, UNKNOWN, UNTOLD",
                "WAIVED, WAIVED, none"
            })
    void everyStatusChangeIsReported(Status before, Status after, Difference.Kind expected) {
        Drift drift = between(node("pve1", one(before)), node("pve1", one(after)));
        assertThat(kinds(drift)).isEqualTo(expected == null ? List.of() : List.of(expected));
        drift.differences().forEach(difference -> {
            assertThat(difference.subject()).isEqualTo("pve1");
            assertThat(difference.check()).contains("sshd.root-login");
            assertThat(difference.message()).contains("as it is");
        });
    }

    @Test
    void failureWithDifferentCauseIsChanged() {
        Drift drift = between(
                node("pve1", finding("sshd.root-login", Severity.HIGH, Status.FAIL, "root can log in with a key")),
                node(
                        "pve1",
                        finding("sshd.root-login", Severity.HIGH, Status.FAIL, "root can log in with a password")));
        assertThat(kinds(drift)).containsExactly(Difference.Kind.CHANGED);
        assertThat(drift.differences().get(0).message())
                .contains("with a password")
                .contains("before")
                .contains("a key");
        assertThat(drift.worse()).isTrue();
    }

    @Test
    void differentPassMessageIsNotDrift() {
        assertThat(between(
                                node("pve1", finding("time.skew", Severity.LOW, Status.PASS, "3 members agree")),
                                node("pve1", finding("time.skew", Severity.LOW, Status.PASS, "4 members agree")))
                        .any())
                .isFalse();
    }

    /** One line for an unreachable node, not one per check. */
    @Test
    void unreachableNodeIsReportedOnce() {
        NodeResult up = node("pve1", one(Status.PASS), finding("time.skew", Severity.LOW, Status.FAIL, "apart"));
        NodeResult down = unreachable("pve1", "sshd.root-login", "time.skew");
        assertThat(kinds(between(up, down))).containsExactly(Difference.Kind.LOST);
        assertThat(between(up, down).worse()).isTrue();
        assertThat(kinds(between(down, down))).isEmpty();
        // A failure on a node that is reachable again counts as new, because its start is unknown.
        assertThat(kinds(between(down, up))).containsExactly(Difference.Kind.FAILING, Difference.Kind.BACK);
    }

    @Test
    void newAndRemovedNodesAndClustersAreReported() {
        Drift drift = Drift.between(
                run(0, List.of(node("pve1", one(Status.PASS))), cluster("old", "aa", List.of("pve1"))),
                run(1, List.of(node("pve2", one(Status.FAIL))), cluster("young", "bb", List.of("pve2"))),
                "");
        assertThat(drift.differences().stream().map(difference -> difference.kind() + " " + difference.where()))
                .containsExactly("NEW pve2", "NEW cluster young", "GONE pve1", "GONE cluster old");
        assertThat(drift.differences().get(0).message()).isEqualTo("1 failed check");
    }

    /** Only the members know the cluster name, and they are already reported as unreachable. */
    @Test
    void unreachableClusterIsNeitherRemovedNorNew() {
        Finding quorum = finding("cluster.quorum", Severity.CRITICAL, Status.PASS, "quorate");
        Run up = run(0, List.of(node("a", one(Status.PASS))), cluster("lab", "aa", List.of("a"), quorum));
        Run down = run(1, List.of(unreachable("a", "sshd.root-login")));
        assertThat(kinds(Drift.between(up, down, ""))).containsExactly(Difference.Kind.LOST);
        assertThat(kinds(Drift.between(down, up, ""))).containsExactly(Difference.Kind.BACK);
    }

    /** Two clusters can have the same name; their CA distinguishes them. */
    @Test
    void clustersWithSameNameAreNotConfused() {
        Finding pass = finding("cluster.quorum", Severity.CRITICAL, Status.PASS, "quorate");
        Finding fail = finding("cluster.quorum", Severity.CRITICAL, Status.FAIL, "not quorate");
        Run before = run(
                0,
                List.of(node("a"), node("b")),
                cluster("lab", "aa", List.of("a"), pass),
                cluster("lab", "bb", List.of("b"), fail));
        Run swapped = run(
                1,
                List.of(node("a"), node("b")),
                cluster("lab", "bb", List.of("b"), fail),
                cluster("lab", "aa", List.of("a"), pass));
        assertThat(Drift.between(before, swapped, "").any()).isFalse();
    }

    @Test
    void clusterWithARenewedCaIsTheSameButOneWithAnotherKeyIsNew() {
        ClusterResult lab = cluster("lab", "aa", List.of("a"), one(Status.FAIL));
        Run before = run(0, List.of(node("a")), lab);
        Run renewed = run(1, List.of(node("a")), Runs.renewed(lab, "bb"));
        Run replaced = run(1, List.of(node("a")), cluster("lab", "bb", List.of("a"), one(Status.FAIL)));
        assertThat(kinds(Drift.between(before, renewed, ""))).isEmpty();
        assertThat(kinds(Drift.between(renewed, before, ""))).isEmpty();
        assertThat(kinds(Drift.between(before, replaced, "")))
                .containsExactly(Difference.Kind.NEW, Difference.Kind.GONE);
    }

    @Test
    void failureOfAClusterThatWasUnreachableInTheBaselineIsDrift() {
        Finding quorum = finding("cluster.quorum", Severity.CRITICAL, Status.FAIL, "not quorate");
        Run down = run(0, List.of(unreachable("a", "sshd.root-login")));
        Run up = run(1, List.of(node("a", one(Status.PASS))), cluster("lab", "aa", List.of("a"), quorum));
        assertThat(kinds(Drift.between(down, up, "")))
                .containsExactlyInAnyOrder(Difference.Kind.BACK, Difference.Kind.FAILING);
    }

    @Test
    void failureOfANodeOutsideTheLimitOfTheBaselineIsDrift() {
        Run onlyA = run(0, List.of(node("a", one(Status.PASS))));
        Run before = new Run(
                onlyA.id(),
                "scan",
                onlyA.startedAt(),
                onlyA.finishedAt(),
                new Run.Context(
                        "0.1.0",
                        "ops",
                        "desk",
                        List.of("fleet.yml"),
                        "1".repeat(64),
                        "a",
                        Series.parse("fleet.yml -l a")),
                onlyA.checks(),
                onlyA.nodes(),
                onlyA.clusters());
        Run failing = run(1, List.of(node("a", one(Status.PASS)), node("b", one(Status.FAIL))));
        Run passing = run(1, List.of(node("a", one(Status.PASS)), node("b", one(Status.PASS))));
        assertThat(kinds(Drift.between(before, failing, ""))).containsExactly(Difference.Kind.FAILING);
        assertThat(kinds(Drift.between(before, passing, ""))).isEmpty();
    }

    /** A member that could not read its CA in this run still belongs to the same cluster. */
    @Test
    void clusterWithUnreadableCaIsMatchedByName() {
        Finding pass = finding("cluster.quorum", Severity.CRITICAL, Status.PASS, "quorate");
        Finding fail = finding("cluster.quorum", Severity.CRITICAL, Status.FAIL, "not quorate");
        Run before = run(0, List.of(node("a")), cluster("lab", "aa", List.of("a"), pass));
        Run after = run(1, List.of(node("a")), cluster("lab", "", List.of("a"), fail));
        assertThat(kinds(Drift.between(before, after, ""))).containsExactly(Difference.Kind.FAILING);
        assertThat(kinds(Drift.between(after, before, ""))).containsExactly(Difference.Kind.FIXED);
    }

    @Test
    void mostSevereDifferenceComesFirst() {
        Drift drift = between(
                node(
                        "pve1",
                        finding("a.fixed", Severity.CRITICAL, Status.FAIL, "was wrong"),
                        finding("b.low", Severity.LOW, Status.PASS, "fine"),
                        finding("c.critical", Severity.CRITICAL, Status.PASS, "fine")),
                node(
                        "pve1",
                        finding("a.fixed", Severity.CRITICAL, Status.PASS, "right"),
                        finding("b.low", Severity.LOW, Status.FAIL, "wrong"),
                        finding("c.critical", Severity.CRITICAL, Status.FAIL, "wrong")));
        assertThat(drift.differences().stream()
                        .map(difference -> difference.check().orElseThrow()))
                .containsExactly("c.critical", "b.low", "a.fixed");
    }

    @Test
    void fixedCheckIsDriftButNotWorse() {
        Drift drift = between(node("pve1", one(Status.FAIL)), node("pve1", one(Status.PASS)));
        assertThat(drift.any()).isTrue();
        assertThat(drift.worse()).isFalse();
    }

    @Test
    void expiredWaiverIsReportedWithOwner() {
        Drift drift = between(
                node("pve1", one(Status.WAIVED)),
                node("pve1", expired("sshd.root-login", Severity.HIGH, "root can log in")));
        assertThat(drift.differences().get(0).message())
                .isEqualTo("root can log in (the waiver by ops expired after 2026-10-31)");
    }

    @ParameterizedTest
    @CsvSource({"PASS, false", "SKIP, false", "WAIVED, false", "UNKNOWN, false", "FAIL, true"})
    void onlyAFailureOfAnAddedCheckIsDrift(Status status, boolean isDrift) {
        Drift drift = between(node("pve1"), node("pve1", one(status)));
        assertThat(drift.any()).isEqualTo(isDrift);
        assertThat(drift.worse()).isEqualTo(isDrift);
    }

    @Test
    void pinnedCheckIsDriftOnlyWhenThePinIsRaised() {
        Finding skipped = one(Status.SKIP);
        Finding pinned = new Finding(
                skipped.check(),
                skipped.title(),
                skipped.severity(),
                Status.SKIP,
                "new",
                Finding.Observation.NONE,
                Finding.Repair.NONE,
                Optional.empty(),
                "",
                Basis.of(Optional.of(SkipReason.NEW_FAILURE), Optional.empty()));

        assertThat(between(node("pve1"), node("pve1", pinned)).any()).isFalse();
        assertThat(between(node("pve1", pinned), node("pve1", one(Status.PASS))).any())
                .isFalse();
        assertThat(kinds(between(node("pve1", pinned), node("pve1", one(Status.FAIL)))))
                .containsExactly(Difference.Kind.FAILING);
    }

    @Test
    void addedAndRemovedChecksAreNoted() {
        Drift drift = between(
                node("pve1", one(Status.PASS), finding("old.check", Severity.LOW, Status.PASS, "fine")),
                node("pve1", one(Status.PASS), finding("new.check", Severity.HIGH, Status.FAIL, "wrong")));
        assertThat(kinds(drift)).containsExactly(Difference.Kind.FAILING);
        assertThat(drift.remarks())
                .containsExactly(
                        "the earlier run did not include new.check (1 failure in this run)",
                        "this run did not include old.check");
    }

    @Test
    void differentPolicyLimitAndVersionAreNoted() {
        Run before = run(0, List.of(node("pve1")));
        Run other = new Run(
                "later",
                "scan",
                before.startedAt(),
                before.finishedAt(),
                new Run.Context(
                        "0.2.0",
                        "ops",
                        "desk",
                        List.of("fleet.yml"),
                        "1".repeat(64),
                        "pve1",
                        Series.parse("fleet.yml")),
                before.checks(),
                before.nodes(),
                before.clusters());
        assertThat(Drift.between(before, other, "the approved run").remarks())
                .hasSize(2)
                .anyMatch(remark -> remark.contains("'pve1'"))
                .anyMatch(remark -> remark.contains("0.2.0"));
        assertThat(Drift.between(before, other, "the approved run").since().what())
                .isEqualTo("the approved run");
        Drift same = Drift.between(before, before, "");
        assertThat(same.any()).isFalse();
        assertThat(same.remarks()).isEmpty();
    }

    private static NodeResult in(String cluster, NodeResult node) {
        return new NodeResult(
                node.name(),
                node.address(),
                cluster.isEmpty() ? Optional.empty() : Optional.of(cluster),
                node.state(),
                node.error(),
                node.facts(),
                node.durationMillis(),
                node.findings(),
                node.changes());
    }

    /** A node that left its cluster is evaluated on its own: both its failures and its departure are reported. */
    @Test
    void nodeThatLeavesClusterHidesNoFailure() {
        Finding quorum = finding("cluster.quorum", Severity.CRITICAL, Status.PASS, "quorate");
        Finding broken = finding("cluster.quorum", Severity.CRITICAL, Status.FAIL, "no corosync.conf");
        Run before = run(
                0,
                List.of(in("lab", node("a")), in("lab", node("b"))),
                cluster("lab", "aa", List.of("a", "b"), quorum));
        Run after = run(
                1,
                List.of(in("lab", node("a")), in("", node("b", broken))),
                cluster("lab", "aa", List.of("a"), quorum));
        Drift drift = Drift.between(before, after, "");
        assertThat(drift.differences().stream().map(one -> one.kind() + " " + one.subject()))
                .containsExactly("FAILING b", "CHANGED b");
        assertThat(drift.differences().get(1).message()).isEqualTo("now standalone (before: in cluster lab)");
    }

    @Test
    void checkWithoutResultIsNowUnknown() {
        Drift drift = Drift.between(
                run(0, List.of(node("a", one(Status.PASS)), node("b", one(Status.PASS)))),
                run(1, List.of(node("a", one(Status.PASS)), node("b"))),
                "");
        assertThat(kinds(drift)).containsExactly(Difference.Kind.UNTOLD);
        assertThat(drift.differences().get(0).subject()).isEqualTo("b");
    }

    /** A result from two of three members is not comparable with a result from all three. */
    @Test
    void partlyScannedClusterIsNotCompared() {
        Finding skew = finding("time.skew", Severity.HIGH, Status.PASS, "agree");
        Finding alone = finding("time.skew", Severity.HIGH, Status.SKIP, "one member only");
        Run before = run(0, List.of(node("a"), node("b")), cluster("lab", "aa", List.of("a", "b"), skew));
        Run limited = run(1, List.of(node("a")), cluster("lab", "aa", List.of("a"), alone));
        Run after = new Run(
                limited.id(),
                "scan",
                limited.startedAt(),
                limited.finishedAt(),
                new Run.Context(
                        "0.1.0",
                        "ops",
                        "desk",
                        List.of("fleet.yml"),
                        "1".repeat(64),
                        "a",
                        Series.parse("fleet.yml -l a")),
                limited.checks(),
                limited.nodes(),
                limited.clusters());
        Drift drift = Drift.between(before, after, "");
        assertThat(drift.any()).isFalse();
        assertThat(drift.remarks())
                .anyMatch(remark -> remark.contains("lab"))
                .noneMatch(remark -> remark.contains("policy"));
    }

    private static NodeResult failing(Severity severity, String... faults) {
        return node(
                "pve1",
                FrameworkSamples.with(
                        finding("a.check", severity, Status.FAIL, String.join(" ", faults)),
                        Basis.of(List.of(faults), List.of(), List.of())));
    }

    @Test
    void improvementIsNoRegression() {
        NodeResult two = failing(Severity.HIGH, "ann", "bob");
        assertThat(List.of(
                        between(two, failing(Severity.HIGH, "ann")),
                        between(two, failing(Severity.LOW, "ann", "bob")),
                        between(node("pve1", one(Status.SKIP)), node("pve1", one(Status.PASS)))))
                .allMatch(Drift::any)
                .noneMatch(Drift::worse);
        assertThat(List.of(
                        between(two, failing(Severity.LOW, "eve")),
                        between(two, failing(Severity.CRITICAL, "ann")),
                        between(node("pve1", one(Status.PASS)), node("pve1", one(Status.SKIP)))))
                .allMatch(Drift::worse);
    }
}
