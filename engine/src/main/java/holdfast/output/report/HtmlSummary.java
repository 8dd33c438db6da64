package holdfast.output.report;

import holdfast.audit.result.Assessment;
import holdfast.audit.result.Causes;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Resolution;
import holdfast.audit.result.Run;
import holdfast.audit.result.TrendPoint;
import holdfast.base.text.Plural;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The opening of the HTML report, for readers who are not operators: the state, the trend and the next actions. */
final class HtmlSummary {

    private static final int ACTIONS = 3;

    private final Html page;
    private final ReportModel report;
    private final Run run;

    /** The failures of one check, with the nodes and clusters that have them. */
    private record Action(Finding worst, List<String> subjects) {}

    HtmlSummary(Html page, ReportModel report) {
        this.page = page;
        this.report = report;
        this.run = report.run();
    }

    void write(List<Assessment> assessments) {
        page.raw("<div class=\"summary\">\n<p><strong>State.</strong> ")
                .text(state())
                .raw("</p>\n<p><strong>Trend.</strong> ")
                .text(trend())
                .raw("</p>\n");
        assessments.forEach(assessment -> ComplianceTables.score(page, assessment, 3));
        List<String> actions = actions();
        page.raw("<p><strong>Most important actions.</strong>" + (actions.isEmpty() ? " None." : "") + "</p>\n");
        if (!actions.isEmpty()) {
            page.raw("<ol>");
            actions.forEach(action -> page.raw("<li>").text(action).raw("</li>"));
            page.raw("</ol>\n");
        }
        page.raw("</div>\n");
    }

    private String state() {
        long compliant = run.nodes().stream()
                .filter(node -> node.state() == NodeResult.State.OK && hasNoOpenResult(node.findings()))
                .filter(node -> run.clusters().stream()
                        .noneMatch(cluster ->
                                cluster.members().contains(node.name()) && !hasNoOpenResult(cluster.findings())))
                .count();
        int waived = run.counts().of(Finding.Status.WAIVED);
        int unknown = run.counts().of(Finding.Status.UNKNOWN);
        int exempted = ExemptedCheck.of(run).size();
        return Html.format(
                        "%,d of %s %s with the policy.",
                        compliant, Plural.count(run.nodes().size(), "node"), Plural.of(compliant, "complies", "comply"))
                + (unknown == 0
                        ? ""
                        : " %s, so there may be further failures."
                                .formatted(Plural.count(unknown, "result is unknown", "results are unknown")))
                + (waived == 0
                        ? ""
                        : " %s accepted for a limited time."
                                .formatted(Plural.count(waived, "finding is", "findings are")))
                + (exempted == 0
                        ? ""
                        : " %s on an exemption in the policy."
                                .formatted(Plural.count(exempted, "check depends", "checks depend")));
    }

    private static boolean hasNoOpenResult(List<Finding> findings) {
        return findings.stream()
                .noneMatch(finding ->
                        finding.status() == Finding.Status.FAIL || finding.status() == Finding.Status.UNKNOWN);
    }

    private String trend() {
        List<TrendPoint> earlier = report.trend().stream()
                .filter(point -> point.at().isBefore(run.startedAt()))
                .toList();
        if (earlier.isEmpty()) {
            return "There is no earlier scan of these nodes.";
        }
        TrendPoint first =
                earlier.stream().min(Comparator.comparing(TrendPoint::at)).orElseThrow();
        TrendPoint last =
                earlier.stream().max(Comparator.comparing(TrendPoint::at)).orElseThrow();
        int now = run.counts().of(Finding.Status.FAIL);
        int before = last.counts().of(Finding.Status.FAIL);
        int unknown = run.counts().of(Finding.Status.UNKNOWN);
        int unknownBefore = last.counts().of(Finding.Status.UNKNOWN);
        return Html.format(
                "%s, %s the previous scan%s.%s",
                Plural.count(now, "open failure"),
                now == before ? "the same as in" : Html.format("%s from %,d in", now < before ? "down" : "up", before),
                earlier.size() == 1
                        ? ""
                        : Html.format(
                                " (%,d on %s)",
                                first.counts().of(Finding.Status.FAIL),
                                LocalDate.ofInstant(first.at(), ZoneOffset.UTC)),
                unknown + unknownBefore == 0
                        ? ""
                        : Html.format(
                                " Unknown results: %,d now, and %,d in the previous scan.", unknown, unknownBefore));
    }

    /** Unreadable nodes come first, then failures by severity and by the number of affected nodes. Unknown results always have a place. */
    private List<String> actions() {
        List<String> actions = new ArrayList<>();
        List<String> unread = run.nodes().stream()
                .filter(node -> node.state() != NodeResult.State.OK)
                .map(NodeResult::name)
                .toList();
        if (!unread.isEmpty()) {
            actions.add("Restore access to %s, which could not be checked.".formatted(Plural.list(unread, 3)));
        }
        int unknown = run.counts().of(Finding.Status.UNKNOWN);
        boolean investigates = unread.isEmpty() && unknown > 0;
        failures().stream()
                .limit((long) ACTIONS - actions.size() - (investigates ? 1 : 0))
                .forEach(action -> actions.add(sentence(action)));
        if (investigates) {
            actions.add("Investigate %s.".formatted(Plural.count(unknown, "unknown result")));
        }
        return actions;
    }

    private List<Action> failures() {
        Map<String, Action> byCheck = new LinkedHashMap<>();
        for (Scope subject : Scope.of(run)) {
            for (Finding finding : subject.findings()) {
                // A consequence of another failure needs no action of its own.
                if (finding.status() == Finding.Status.FAIL
                        && Causes.causeOf(finding, subject.findings()).isEmpty()) {
                    Action known =
                            byCheck.computeIfAbsent(finding.check(), check -> new Action(finding, new ArrayList<>()));
                    known.subjects().add(subject.cluster() ? "cluster " + subject.label() : subject.label());
                    if (finding.severity().compareTo(known.worst().severity()) > 0) {
                        byCheck.put(finding.check(), new Action(finding, known.subjects()));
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

    private String sentence(Action action) {
        Finding worst = action.worst();
        String problem = Optional.ofNullable(report.checks().get(worst.check()))
                .map(CheckPage::problem)
                .orElse("Requirement not met: " + worst.title());
        return "Resolve: %s (%s severity, on %s).%s"
                .formatted(
                        problem,
                        worst.severity().label(),
                        Plural.list(action.subjects(), 3),
                        worst.resolution().map(HtmlSummary::next).orElse(""));
    }

    private static String next(Resolution resolution) {
        return switch (resolution) {
            case FIXABLE -> " holdfast can fix this.";
            case DECISION -> " A decision is required before holdfast can fix this.";
            case MANUAL -> " An administrator must fix this manually.";
        };
    }
}
