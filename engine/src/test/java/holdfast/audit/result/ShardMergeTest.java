package holdfast.audit.result;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.testkit.StoredFindings;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ShardMergeTest {

    private static final ShardMerge.Checks CHECKS = new ShardMerge.Checks(
            List.of("a.b"), check -> check.startsWith("shared."), check -> check.startsWith("each."));

    private static Finding finding(String check, Finding.Status status, String message) {
        return finding(check, status, message, List.of());
    }

    private static Finding finding(String check, Finding.Status status, String message, List<String> evidence) {
        return StoredFindings.withoutBasis(
                check,
                "A title",
                Severity.HIGH,
                status,
                message,
                "",
                "",
                evidence,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Fingerprint.of(status, Severity.HIGH, List.of(message)));
    }

    private static Run part(int number, int count, int hosts, String policy, List<String> nodes, Finding... findings) {
        Instant at = Instant.parse("2026-11-22T05:00:00Z").plusSeconds(number);
        return new Run(
                "20261122T05000%dZ-00000%d".formatted(number, number),
                "scan",
                at,
                at.plusSeconds(60),
                new Run.Context("1", "ops", "runner-" + number, List.of("fleet.yml"), policy, "", Series.parse("fleet"))
                        .of(new Shard(number, count, hosts)),
                List.of("a.b"),
                nodes.stream()
                        .map(name -> new NodeResult(
                                name,
                                name,
                                Optional.of("lab"),
                                NodeResult.State.OK,
                                Optional.empty(),
                                Optional.empty(),
                                1,
                                List.of(),
                                List.of()))
                        .toList(),
                findings.length == 0
                        ? List.of()
                        : List.of(new ClusterResult(
                                "lab", Optional.of("ab"), nodes, Optional.empty(), List.of(findings), List.of())));
    }

    private static Finding merged(Finding one, Finding other) {
        ShardMerge merge = ShardMerge.of(
                List.of(part(1, 2, 2, "p", List.of("pve1"), one), part(2, 2, 2, "p", List.of("pve2"), other)), CHECKS);
        ClusterResult cluster = merge.run().clusters().getFirst();
        boolean isUnknown = cluster.findings().getFirst().status() == Finding.Status.UNKNOWN;
        assertThat(merge.split()).isEqualTo(isUnknown ? List.of("lab") : List.of());
        assertThat(merge.run().clusters()).hasSize(1);
        assertThat(cluster.members()).containsExactly("pve1", "pve2");
        return cluster.findings().getFirst();
    }

    @Test
    void shardsMergeIntoOneRunInAnyOrder() {
        Run one = part(1, 2, 3, "p", List.of("pve10", "pve2"));
        Run two = part(2, 2, 3, "p", List.of("pve1"));
        Run run = ShardMerge.of(List.of(two, one), CHECKS).run();
        assertThat(run).isEqualTo(ShardMerge.of(List.of(one, two), CHECKS).run());
        assertThat(run.nodes()).extracting(NodeResult::name).containsExactly("pve1", "pve2", "pve10");
        assertThat(run.context().shard()).isEmpty();
        assertThat(run.context().controller()).isEqualTo("runner-1, runner-2");
        assertThat(run.startedAt()).isEqualTo(one.startedAt());
        assertThat(run.finishedAt()).isEqualTo(two.finishedAt());
    }

    @Test
    void splitClusterPassesOnlyChecksOfSharedData() {
        Finding pass = finding("a.b", Finding.Status.PASS, "2 members agree");
        assertThat(merged(pass, pass).status()).isEqualTo(Finding.Status.UNKNOWN);
        assertThat(merged(pass, pass).message()).contains("scanned in different shards", "2 members agree");
        Finding shared = finding("shared.b", Finding.Status.PASS, "no API token has expired");
        assertThat(merged(shared, shared)).isEqualTo(shared);
    }

    @Test
    void mergedEvidenceCountsOmittedLines() {
        Finding one = finding("a.b", Finding.Status.FAIL, "pve1 fails", List.of("a"));
        List<String> lines = IntStream.range(0, 40).mapToObj(i -> "line " + i).toList();

        assertThat(merged(one, finding("a.b", Finding.Status.FAIL, "pve2 fails", lines))
                        .evidence())
                .hasSize(40)
                .endsWith("and 2 more lines, because at most 40 are kept");
    }

    @Test
    void failuresAreCombinedAndContradictionIsUnknown() {
        Finding one = finding("a.b", Finding.Status.FAIL, "pve1 does not encrypt");
        Finding other = finding("a.b", Finding.Status.FAIL, "pve2 does not encrypt");
        Finding unknown = finding("a.b", Finding.Status.UNKNOWN, "no answer");
        Finding pass = finding("a.b", Finding.Status.PASS, "all encrypt");
        assertThat(merged(one, other).status()).isEqualTo(Finding.Status.FAIL);
        assertThat(merged(one, other).message()).isEqualTo("pve1 does not encrypt; pve2 does not encrypt");
        assertThat(merged(unknown, other).message()).isEqualTo("pve2 does not encrypt");
        assertThat(merged(one, pass).status()).isEqualTo(Finding.Status.UNKNOWN);
        assertThat(merged(one, pass).message()).contains("fail: pve1 does not encrypt", "pass: all encrypt");
    }

    @Test
    void failureOfSingleMemberIsPreserved() {
        Finding fail = failure("each.b", "pve1 has no quorum");
        assertThat(merged(finding("each.b", Finding.Status.PASS, "quorate"), fail))
                .isEqualTo(fail);
        assertThat(merged(finding("each.b", Finding.Status.SKIP, "no guest"), fail))
                .isEqualTo(fail);
        Finding logged = failure("shared.log", "root@pam was used");
        assertThat(merged(logged, finding("shared.log", Finding.Status.SKIP, "not all logs were asked")))
                .isEqualTo(logged);
        assertThat(merged(fail, failure("each.b", "pve2 has no quorum")))
                .returns("pve1 has no quorum; pve2 has no quorum", Finding::message)
                .returns(List.of("read: pve1 has no quorum", "read: pve2 has no quorum"), Finding::evidence)
                .returns(List.of("fix: pve1 has no quorum", "fix: pve2 has no quorum"), Finding::advice);
    }

    private static Finding failure(String check, String message) {
        Finding plain = finding(check, Finding.Status.FAIL, message);
        return StoredFindings.withoutBasis(
                check,
                plain.title(),
                plain.severity(),
                plain.status(),
                message,
                "",
                "",
                List.of("read: " + message),
                List.of("fix: " + message),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                plain.fingerprint());
    }

    @Test
    void incompleteShardsNeverMergeIntoPass() {
        for (String check : List.of("a.b", "shared.b", "each.b")) {
            Finding pass = finding(check, Finding.Status.PASS, "fine");
            assertThat(merged(pass, finding(check, Finding.Status.SKIP, "not all were asked"))
                            .status())
                    .isEqualTo(Finding.Status.UNKNOWN);
            assertThat(merged(pass, finding(check, Finding.Status.UNKNOWN, "no answer"))
                            .status())
                    .isEqualTo(Finding.Status.UNKNOWN);
        }
    }

    private static String mismatch(Run... runs) {
        Map<String, Run> parts = new LinkedHashMap<>();
        for (Run run : runs) {
            parts.put((char) ('a' + parts.size()) + ".json", run);
        }
        return ShardMerge.mismatch(parts).orElse("");
    }

    @Test
    void shardsOfDifferentRoundsAreRejected() {
        Map<String, Run> parts = new LinkedHashMap<>();
        for (int number : List.of(1, 2)) {
            Run run = part(number, 2, 2, "p", List.of("pve" + number));
            Run.Context context = run.context().of(new Shard(number, 2, 2, "10" + number));
            parts.put(
                    number + ".json",
                    new Run(
                            run.id(),
                            "scan",
                            run.startedAt(),
                            run.finishedAt(),
                            context,
                            run.checks(),
                            run.nodes(),
                            List.of()));
        }

        assertThat(ShardMerge.mismatch(parts).orElseThrow()).contains("different rounds ('101' and '102')");
    }

    @Test
    void mismatchedShardsAreReportedWithReason() {
        Run one = part(1, 2, 2, "p", List.of("pve1"));
        assertThat(mismatch(one, part(2, 2, 2, "p", List.of("pve2")))).isEmpty();
        assertThat(mismatch(one)).contains("no report for shard 2/2", "--shard 2/2");
        assertThat(mismatch(one, one)).contains("a.json and b.json are both shard 1/2");
        assertThat(mismatch(one, part(2, 3, 2, "p", List.of("pve2")))).contains("shard 2/3", "a run with 2 shards");
        assertThat(mismatch(one, part(2, 2, 2, "q", List.of("pve2")))).contains("different hosts or policies");
        assertThat(mismatch(one, part(2, 2, 2, "p", List.of("pve1"))))
                .contains("pve1 appears in both a.json and b.json");
        assertThat(mismatch(one, part(2, 2, 2, "p", List.of()))).contains("1 node instead of 2");
        assertThat(mismatch(one, ShardMerge.of(List.of(one), CHECKS).run())).contains("b.json is not a shard");
    }
}
