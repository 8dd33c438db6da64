package holdfast.output.report;

import holdfast.audit.check.SkipReason;
import holdfast.audit.result.Causes;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Resolution;
import holdfast.audit.result.Run;
import holdfast.audit.result.TrendPoint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The opening of the HTML report, for readers who are not operators: the next actions, the state and the trend. */
public final class HtmlSummary {

    private final ReportModel report;
    private final Run run;

    /** The failures of one check, with the nodes and clusters that have them. */
    public record Action(Finding worst, List<String> subjects, Set<Resolution> resolutions) {}

    HtmlSummary(ReportModel report) {
        this.report = report;
        this.run = report.run();
    }

    public long failingNodes() {
        return run.nodes().stream().filter(node -> fails(node.findings())).count();
    }

    public long failingClusters() {
        return run.clusters().stream()
                .filter(cluster -> fails(cluster.findings()))
                .count();
    }

    private static boolean fails(List<Finding> findings) {
        return findings.stream().anyMatch(finding -> finding.status() == Finding.Status.FAIL);
    }

    public long uncheckedNodes() {
        return run.nodes().stream()
                .filter(node -> node.state() != NodeResult.State.OK)
                .count();
    }

    public long compliantNodes() {
        return run.nodes().stream()
                .filter(node -> node.state() == NodeResult.State.OK && hasNoOpenResult(node.findings()))
                .filter(node -> run.clusters().stream()
                        .noneMatch(cluster ->
                                cluster.members().contains(node.name()) && !hasNoOpenResult(cluster.findings())))
                .count();
    }

    private static boolean hasNoOpenResult(List<Finding> findings) {
        return findings.stream()
                .noneMatch(finding ->
                        finding.status() == Finding.Status.FAIL || finding.status() == Finding.Status.UNKNOWN);
    }

    public int exemptedChecks() {
        return ExemptedCheck.of(run).size();
    }

    /** Returns the number of skipped results for each reason. */
    public Map<String, Long> skips() {
        return run.findings()
                .filter(finding -> finding.status() == Finding.Status.SKIP)
                .map(finding -> finding.reason()
                        .map(SkipReason::label)
                        .orElse(finding.status().label()))
                .collect(Collectors.groupingBy(reason -> reason, TreeMap::new, Collectors.counting()));
    }

    /** Returns the scans before this one, oldest first. */
    public List<TrendPoint> earlierScans() {
        return report.trend().stream()
                .filter(point -> point.at().isBefore(run.startedAt()))
                .sorted(Comparator.comparing(TrendPoint::at))
                .toList();
    }

    /** Returns the failures by severity, and then by the number of affected nodes. */
    public List<Action> actions() {
        Map<String, Action> byCheck = new LinkedHashMap<>();
        for (Scope subject : Scope.of(run)) {
            for (Finding finding : subject.findings()) {
                // A consequence of another failure needs no action of its own.
                if (finding.status() == Finding.Status.FAIL
                        && Causes.causeOf(finding, subject.findings()).isEmpty()) {
                    Action known = byCheck.computeIfAbsent(
                            finding.check(),
                            check -> new Action(finding, new ArrayList<>(), EnumSet.noneOf(Resolution.class)));
                    finding.resolution().ifPresent(known.resolutions()::add);
                    known.subjects().add(subject.cluster() ? "cluster " + subject.label() : subject.label());
                    if (finding.severity().compareTo(known.worst().severity()) > 0) {
                        byCheck.put(finding.check(), new Action(finding, known.subjects(), known.resolutions()));
                    }
                }
            }
        }
        return byCheck.values().stream()
                .sorted(Comparator.comparing((Action action) -> action.worst().severity())
                        .thenComparingInt(action -> action.subjects().size())
                        .reversed())
                .toList();
    }

    public List<AcceptedRisk> risks() {
        return AcceptedRisk.of(Scope.of(run).stream()
                // Its cluster has the one result that stands for an offline member.
                .filter(subject -> subject.error().isEmpty())
                .flatMap(HtmlSummary::waived)
                .toList());
    }

    /** Counts the results that {@link #risks} lists. */
    public int acceptedResults() {
        return risks().stream().mapToInt(risk -> risk.places().size()).sum();
    }

    private static Stream<AcceptedRisk.Occurrence> waived(Scope subject) {
        String place = subject.cluster() ? "cluster " + subject.label() : subject.label();
        return subject.findings().stream()
                .filter(finding -> finding.status() == Finding.Status.WAIVED)
                .map(finding -> new AcceptedRisk.Occurrence(place, finding));
    }

    public String problem(Action action) {
        Finding worst = action.worst();
        return Optional.ofNullable(report.checks().get(worst.check()))
                .map(about -> about.headline(run.findings()
                        .filter(finding -> finding.status() == Finding.Status.FAIL
                                && finding.check().equals(worst.check()))
                        .toList()))
                .orElse("Requirement not met: " + worst.title());
    }
}
