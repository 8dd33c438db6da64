package holdfast.output.report;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FindingGroupsTest {

    @Test
    void failuresComeFirstOrderedBySeverity() {
        List<Finding> first = FindingGroups.of(ReportSamples.run()).checks().stream()
                .map(check -> check.groups().get(0).finding())
                .toList();
        List<Severity> failing = first.stream()
                .takeWhile(finding -> finding.status() == Finding.Status.FAIL)
                .map(Finding::severity)
                .toList();
        assertThat(failing)
                .containsExactly(
                        Severity.CRITICAL,
                        Severity.HIGH,
                        Severity.HIGH,
                        Severity.MEDIUM,
                        Severity.MEDIUM,
                        Severity.LOW);
        assertThat(first.subList(failing.size(), first.size()))
                .noneMatch(finding -> finding.status() == Finding.Status.FAIL);
        // At equal severity, an expired waiver comes first.
        assertThat(first.get(1).waiverExpired()).isTrue();
    }

    @Test
    void identicalFindingsOnTwoNodesAreGrouped() {
        FindingGroups.CheckFindings login = FindingGroups.of(ReportSamples.run()).checks().stream()
                .filter(check -> check.id().equals("sshd.root-login"))
                .findFirst()
                .orElseThrow();
        FindingGroups.Group fails = login.groups().get(0);
        assertThat(fails.cases()).hasSize(1);
        assertThat(fails.cases().get(0).places())
                .containsExactly(new FindingGroups.Location("pve1", false), new FindingGroups.Location("pve2", false));
        assertThat(login.count(Finding.Status.SKIP)).isEqualTo(1);
    }

    @Test
    void unreachableNodeIsNotListedUnderChecks() {
        Run run = ReportSamples.run();
        FindingGroups cases = FindingGroups.of(run);
        assertThat(run.nodes().get(2).state()).isEqualTo(NodeResult.State.UNREACHABLE);
        assertThat(run.nodes().get(2).findings()).noneMatch(cases.numbers()::containsKey);
        assertThat(cases.checks())
                .allSatisfy(check -> assertThat(check.groups())
                        .allSatisfy(group -> assertThat(group.cases())
                                .noneMatch(one -> one.places().contains(new FindingGroups.Location("pve3", false)))));
    }

    @Test
    void everyOtherFindingHasUniqueNumber() {
        Run run = ReportSamples.fleet(120, 30).run();
        FindingGroups cases = FindingGroups.of(run);
        Set<Integer> seen = new HashSet<>();
        int places = 0;
        for (FindingGroups.CheckFindings check : cases.checks()) {
            for (FindingGroups.Group group : check.groups()) {
                places += group.size();
                group.cases().forEach(one -> assertThat(seen.add(one.number())).isTrue());
            }
        }
        assertThat(seen).isEqualTo(new HashSet<>(cases.numbers().values()));
        assertThat((long) places)
                .isEqualTo(run.findings().count()
                        - run.nodes().stream()
                                .filter(node -> node.error().isPresent())
                                .mapToLong(node -> node.findings().size())
                                .sum());
    }
}
