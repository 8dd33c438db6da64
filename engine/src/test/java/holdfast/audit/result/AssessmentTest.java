package holdfast.audit.result;

import static holdfast.output.report.FrameworkSamples.both;
import static holdfast.output.report.FrameworkSamples.finding;
import static holdfast.output.report.FrameworkSamples.framework;
import static holdfast.output.report.FrameworkSamples.mixed;
import static holdfast.output.report.FrameworkSamples.node;
import static holdfast.output.report.FrameworkSamples.run;
import static holdfast.output.report.FrameworkSamples.unreachable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import holdfast.audit.framework.Control;
import holdfast.audit.result.Finding.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AssessmentTest {

    private static Assessment of(Run run) {
        return Assessment.of(run, both()).getFirst();
    }

    /** The control's other check passes. */
    @ParameterizedTest
    @CsvSource({
        "COVERED, PASS, ok, PASS",
        "COVERED, FAIL, no, FAIL",
        "COVERED, UNKNOWN, no, UNKNOWN",
        "COVERED, WAIVED, no, WAIVED",
        "COVERED, SKIP, not installed, PASS",
        "COVERED, SKIP, deviation: routed, DEVIATION",
        "COVERED, SKIP, collecting data, NOT_CHECKED",
        "COVERED, PASS, exempted by policy (firewall.public_ports: 22), WAIVED",
        "PARTLY_COVERED, PASS, ok, PARTIAL",
        "PARTLY_COVERED, FAIL, no, FAIL",
        "DEVIATION, PASS, ok, DEVIATION",
        "DEVIATION, FAIL, no, FAIL",
        "DEVIATION, UNKNOWN, no, UNKNOWN",
        "MANUAL, PASS, ok, MANUAL",
        "MANUAL, FAIL, no, FAIL",
        "NOT_COVERED, PASS, ok, NOT_CHECKED"
    })
    void controlHasWorstStatusOfItsChecks(
            Control.Coverage coverage, Status status, String message, ControlStatus expected) {
        Control control = new Control("1", "", coverage, "", List.of("a", "b"));
        Map<String, Finding> findings =
                Map.of("a", finding("a", Status.PASS, "ok"), "b", finding("b", status, message));
        assertThat(ControlStatus.of(control, findings, Set.of("a", "b"))).isEqualTo(expected);
    }

    @Test
    void missingResultIsNeverPass() {
        Control control = new Control("1", "", Control.Coverage.COVERED, "", List.of("a", "b"));
        Map<String, Finding> findings = Map.of("a", finding("a", Status.PASS, "ok"));
        assertThat(ControlStatus.of(control, findings, Set.of("a", "b"))).isEqualTo(ControlStatus.UNKNOWN);
        assertThat(ControlStatus.of(control, findings, Set.of("a"))).isEqualTo(ControlStatus.NOT_CHECKED);
    }

    @Test
    void scoreCountsUnknownAsNotPassedAndRoundsDown() {
        assertThat(new Score(Map.of(ControlStatus.PASS, 999L, ControlStatus.UNKNOWN, 1L)).text(false))
                .isEqualTo("99%");
        assertThat(new Score(Map.of(ControlStatus.WAIVED, 3L)).text(false)).isEqualTo("none");
    }

    @Test
    void releaseSelectsVersionAndFleetScoreCoversAllVersions() {
        Assessment fleet = of(mixed());
        assertThat(fleet.versions())
                .extracting(
                        version -> version.nodes().size(),
                        version -> version.score().text(false))
                .containsExactly(tuple(1, "100%"), tuple(2, "50%"));
        assertThat(fleet.summary()).isEqualTo("71% on 3 nodes (5 of 7 control results passed)");
        assertThat(fleet.gaps(5)).isEmpty();
    }

    @Test
    void deviationsAndWaiversAreListedWithReasonAndNodes() {
        Compliance version = of(mixed()).versions().getLast();
        assertThat(version.accepted(ControlStatus.DEVIATION))
                .extracting(one -> one.control().number(), Compliance.Accepted::reason, Compliance.Accepted::nodes)
                .containsExactly(
                        tuple("1.3", "the node routes", List.of("pve1")),
                        tuple("1.4", "Proxmox VE needs it.", List.of("pve1", "pve2")));
        assertThat(version.accepted(ControlStatus.WAIVED))
                .singleElement()
                .satisfies(one -> assertThat(one.reason()).startsWith("cis.c is waived by "));
    }

    @Test
    void nodesWithoutResultAreNamedAndMakeScorePartial() {
        Finding skipped = finding("cis.a", Status.SKIP, "applies to Debian 12 and 13 only");
        Assessment fleet = of(mixed(unreachable("down"), node("ancient", "11", skipped)));
        assertThat(fleet.summary()).startsWith("71% (partial) on 3 of 5 nodes");
        assertThat(fleet.gaps(5))
                .containsExactly(
                        "not assessed and not in the score: down (could not be read)",
                        "not assessed and not in the score: ancient (no selected version applies to Debian 11)");
        assertThat(of(run(unreachable("down"))).summary()).startsWith("none on 0 of 1 node");
    }

    @Test
    void selectionMakesScorePartial() {
        Assessment fleet = of(run(node("pve1", "13", finding("cis.a", Status.PASS, "ok"))));
        assertThat(fleet.summary()).startsWith("100% (partial)");
        assertThat(fleet.gaps(5)).singleElement().asString().contains("left out 2 checks");
    }

    @Test
    void nodeWithoutFrameworkInItsPolicyIsLeftOut() {
        Assessment fleet = of(mixed(
                node("other", "13", finding("cis.a", Status.SKIP, "the framework is not selected for this node"))));
        assertThat(fleet.summary()).startsWith("71% on 3 nodes");
    }

    @Test
    void nodeThatSelectsOnlyAnotherVersionIsNotAssessed() {
        NodeResult node = node(
                "upgraded",
                "13",
                finding("cis.a", Status.SKIP, "applies to Debian 12 only"),
                finding("cis.b", Status.SKIP, "the framework is not selected for this node"));
        assertThat(of(mixed(node)).unassessed()).containsOnlyKeys("upgraded");
    }

    @Test
    void resultForAnotherFamilyDoesNotHideUnassessedNode() {
        List<Assessment> all =
                Assessment.of(mixed(), List.of(framework("cis-debian13", "13"), framework("hse-pve8", "12")));
        assertThat(all.getFirst().unassessed()).containsOnlyKeys("old");
    }

    @Test
    void clusterFindingCountsForEachMember() {
        Run run = mixed();
        NodeResult member = node("pve1", "13", finding("cis.a", Status.PASS, "ok"));
        ClusterResult cluster = new ClusterResult(
                "lab",
                Optional.empty(),
                List.of("pve1"),
                Optional.empty(),
                List.of(finding("cis.b", Status.FAIL, "no")),
                List.of());
        assertThat(of(run.with(List.of(member), List.of(cluster)))
                        .versions()
                        .getFirst()
                        .nodes()
                        .getFirst()
                        .statuses())
                .startsWith(ControlStatus.PASS, ControlStatus.FAIL);
    }

    @Test
    void nodeThatRunsOneCheckForAnotherFrameworkIsNotAssessed() {
        Assessment fleet = of(mixed(node(
                "other",
                "13",
                finding("cis.a", Status.PASS, "ok"),
                finding("cis.b", Status.SKIP, "the framework is not selected for this node"))));
        assertThat(fleet.summary()).isEqualTo(of(mixed()).summary());
    }
}
