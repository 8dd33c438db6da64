package holdfast.output.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.AppliedChange;
import holdfast.audit.result.Basis;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Finding.Status;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.output.report.FrameworkSamples;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullUnmarked
final class FleetRecordTest {

    private static final LocalDate START = LocalDate.of(2026, 3, 1);
    private static final String CHECK = "site.a";

    private final FleetRecord fleet = new FleetRecord(new Period(START, START.plusDays(19)));

    /** P passes, F fails, W is waived, U is unknown, S is skipped, E is exempted, X is unreachable, and N has nothing to examine. */
    private static NodeResult node(String name, char result) {
        Status status = switch (result) {
            case 'F' -> Status.FAIL;
            case 'W' -> Status.WAIVED;
            case 'U', 'X' -> Status.UNKNOWN;
            case 'S' -> Status.SKIP;
            default -> Status.PASS;
        };
        Finding finding =
                FrameworkSamples.finding(CHECK, status, result == 'E' ? Verdict.EXEMPTED + " (key: value)" : "found");
        if (result == 'N') {
            finding = FrameworkSamples.with(
                    finding, Basis.of(Optional.of(SkipReason.NOTHING_TO_EXAMINE), Optional.empty()));
        }
        return result == 'X'
                ? FrameworkSamples.unreachable(name).withFindings(List.of(finding))
                : FrameworkSamples.node(name, "13", finding);
    }

    private static Run run(int day, String limit, List<NodeResult> nodes, List<ClusterResult> clusters) {
        Instant at = START.plusDays(day).atStartOfDay(ZoneOffset.UTC).toInstant();
        Run.Context context = new Run.Context(
                "1",
                "ops",
                "desk",
                List.of(),
                "",
                limit,
                Series.parse(limit.isEmpty() ? "fleet" : "fleet -l " + limit));
        return new Run("run" + day + limit, "scan", at, at, context, List.of(CHECK), nodes, clusters);
    }

    /** One character for each day. A dot is a day without a scan, and a dash is a scan without the node. */
    private void scan(String days) {
        for (int day = 0; day < days.length(); day++) {
            char result = days.charAt(day);
            if (result != '.') {
                fleet.add(run(day, "", List.of(result == '-' ? node("other", 'P') : node("pve1", result)), List.of()));
            }
        }
    }

    private String episodes() {
        return fleet.checks.get(CHECK).episodes.stream()
                .map(one -> "%s %d-%d %s"
                        .formatted(
                                one.result.label(),
                                fleet.period.index(one.days().from()),
                                fleet.period.index(one.days().to()),
                                one.end.map(end -> end.label).orElse("open")))
                .collect(Collectors.joining("; "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PFFP     | failed 1-2 passed
            PFPF     | failed 1-1 passed; failed 3-3 open
            PF..FP   | failed 1-4 passed
            PFWWFP   | failed 1-4 passed
            PFUFP    | failed 1-3 passed; unknown 2-2 result known
            PFXXFP   | failed 1-4 passed
            PFU      | failed 1-1 open; unknown 2-2 open
            PFS      | failed 1-1 no longer checked
            PFEEP    | failed 1-1 exempted; exempted 2-3 passed
            PF-      | failed 1-1 no longer checked
            PXP      | ''
            """)
    void onlyAPassFixesAFailure(String days, String expected) {
        scan(days);
        assertThat(episodes()).isEqualTo(expected);
    }

    @Test
    void waiverHasOnlyTheDaysOnWhichItApplied() {
        scan("PFWWFP");
        Episode failure = fleet.failures().findFirst().orElseThrow();
        assertThat(failure.waivers.values()).containsExactly(new Period(START.plusDays(2), START.plusDays(3)));
        assertThat(failure.timeToFix()).contains(Duration.ofDays(4));
        assertThat(fleet.openFailures()).startsWith(0, 1, 1, 1, 1, 0);
    }

    @Test
    void failureKeepsTheFaultThatItHadEarlier() {
        scan("F");
        Finding other = FrameworkSamples.finding(CHECK, Status.FAIL, "another fault");
        fleet.add(run(1, "", List.of(FrameworkSamples.node("pve1", "13", other)), List.of()));
        assertThat(fleet.failures())
                .singleElement()
                .satisfies(failure -> assertThat(failure.earlier).containsExactly("until 2026-03-01: found"));
    }

    @Test
    void failureAfterPrunedOrUnknownScansHasNoTimeToFix() {
        fleet.precededBy(run(-1, "", List.of(node("pve1", 'X')), List.of()));
        fleet.lost.add(START.plusDays(2).atStartOfDay(ZoneOffset.UTC).toInstant());
        scan("FP.FPFP");
        assertThat(fleet.failures().map(failure -> failure.start))
                .containsExactly(Episode.Start.UNKNOWN, Episode.Start.UNKNOWN, Episode.Start.FOUND);
    }

    @ParameterizedTest
    @CsvSource({"P, failed 1-1 passed", "F, failed 0-0 passed"})
    void failureThatAFixResolvedIsListedOnce(String before, String expected) {
        scan(before);
        AppliedChange change =
                new AppliedChange(List.of("site.b", CHECK), "/etc/a", "write", "", AppliedChange.State.APPLIED, "");
        Run after = run(1, "", List.of(node("pve1", 'P').withChanges(List.of(change))), List.of());
        fleet.add(new Run(
                "fix",
                "fix",
                after.startedAt(),
                after.finishedAt(),
                after.context(),
                after.checks(),
                after.nodes(),
                List.of()));
        assertThat(episodes()).isEqualTo(expected);
        assertThat(fleet.checks.get(CHECK).days(AuditResult.FAILED)).isOne();
    }

    @Test
    void failureFromBeforeThePeriodHasNoTimeToFix() {
        fleet.precededBy(run(-1, "", List.of(node("pve1", 'F')), List.of()));
        scan("XUFPFP");
        assertThat(fleet.failures().map(Episode::timeToFix))
                .containsExactly(Optional.empty(), Optional.of(Duration.ofDays(1)));
    }

    @Test
    void failureThatIsFixedOnTheSameDayStillMarksThatDay() {
        scan("F");
        scan("P");
        assertThat(fleet.checks.get(CHECK).worst(0)).contains(AuditResult.FAILED);
        assertThat(fleet.checks.get(CHECK).days(AuditResult.PASSED)).isZero();
    }

    @Test
    void limitedScanEndsNeitherOtherNodesFailuresNorTheClusters() {
        Function<List<String>, ClusterResult> cluster = members -> new ClusterResult(
                "lab",
                Optional.empty(),
                members,
                Optional.empty(),
                node("lab", members.size() > 1 ? 'F' : 'P').findings(),
                List.of());
        fleet.add(run(
                0, "", List.of(node("pve1", 'P'), node("pve2", 'F')), List.of(cluster.apply(List.of("pve1", "pve2")))));
        fleet.add(run(1, "pve1", List.of(node("pve1", 'P')), List.of(cluster.apply(List.of("pve1")))));
        fleet.add(run(2, "", List.of(node("pve1", 'X'), node("pve2", 'X')), List.of()));
        assertThat(episodes()).isEqualTo("failed 0-0 open; failed 0-0 open");
        assertThat(fleet.checks.get(CHECK).limitedDays()).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "PP, passed",
        "FP, fixed",
        "FPF, open",
        "FW, waived",
        "WF, open",
        "FX, open",
        "PX, unknown",
        "PXP, passed",
        "PU, unknown",
        "FE, exempted",
        "PN, nothing to examine",
        "FNN, no longer checked",
        "FS, no longer checked"
    })
    void stateIsThatOfTheEndOfThePeriod(String days, String expected) {
        scan(days);

        assertThat(fleet.state(CHECK).label()).isEqualTo(expected);
    }

    @Test
    void failureOfTheFirstScanHasNoTimeToFix() {
        scan("FP");

        assertThat(fleet.failures().map(Episode::timeToFix)).containsExactly(Optional.empty());
    }
}
