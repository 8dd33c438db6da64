package holdfast.output.report;

import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.Assessment;
import holdfast.audit.result.Compliance;
import holdfast.audit.result.ControlEvidence;
import holdfast.audit.result.ControlStatus;
import holdfast.audit.result.Run;
import holdfast.audit.result.Score;
import holdfast.base.text.Plural;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes the HTML section for frameworks: the scores, the deviations and waivers, and the result of each control. */
final class ComplianceTables {

    private static final int NAMES = 24;

    private static final List<ControlStatus> COUNTED = List.of(
            ControlStatus.PASS,
            ControlStatus.FAIL,
            ControlStatus.UNKNOWN,
            ControlStatus.WAIVED,
            ControlStatus.DEVIATION);

    private final Html page;
    private final Map<String, String> titles = new HashMap<>();
    private final Map<String, Integer> anchors = new HashMap<>();

    ComplianceTables(Html page, FindingGroups cases) {
        this.page = page;
        cases.checks().forEach(check -> titles.put(check.id(), check.title()));
        cases.checks().forEach(check -> anchors.put(check.id(), anchors.size()));
    }

    /** Writes the score of the fleet and what it lacks. */
    static void score(Html page, Assessment assessment, int names) {
        page.raw("<p><strong>Score for ")
                .text(
                        assessment.versions().isEmpty()
                                ? assessment.family()
                                : assessment.versions().stream()
                                        .map(version -> version.framework().title())
                                        .collect(Collectors.joining(" and ")))
                .raw(":</strong> ")
                .text(assessment.summary())
                .raw(".");
        assessment
                .gaps(names)
                .forEach(gap -> page.raw(" ").text(capitalized(gap), 100_000).raw("."));
        page.raw("</p>\n");
    }

    void write(List<Assessment> assessments) {
        page.section("compliance", "Results by control");
        page.raw(
                "<p class=\"soft\">A score is the share of passed controls among those that passed, failed or are unknown. "
                        + "Deviations, waivers and controls that need a review do not count.</p>\n");
        for (Assessment assessment : assessments) {
            score(page, assessment, Integer.MAX_VALUE);
            assessment.versions().forEach(version -> version(assessment, version));
        }
        page.raw("</section>\n");
    }

    /** Writes the section for a framework without a score. */
    void evidence(Run run, Framework framework) {
        page.section("evidence-" + framework.name(), "Evidence for " + framework.title());
        page.raw("<p class=\"soft\">").text(framework.notice()).raw("</p>\n");
        table(framework.name(), List.of("Control", "Topic", "Checks, with their worst result"), false);
        for (ControlEvidence evidence : ControlEvidence.of(run, framework)) {
            row(evidence.control().number());
            page.raw("<td>")
                    .text(evidence.control().title())
                    .raw("<br><small>")
                    .text(evidence.control().reason())
                    .raw("</small></td><td>");
            // A title states the wanted state, so it must never appear without its result.
            evidence.checks()
                    .forEach((status, checks) -> checks.forEach(id -> {
                        page.raw("<div><span class=\"mark " + mark(status) + "\">" + status.displayName() + "</span> ");
                        check(id, titles.getOrDefault(id, id));
                        page.raw("</div>");
                    }));
            page.raw("</td></tr>\n");
        }
        page.raw("</tbody></table></div>\n<p>")
                .text(ControlEvidence.uncovered(framework))
                .raw(": ");
        page.text(framework.controls(false).stream().map(Control::number).collect(Collectors.joining(", ")), 100_000);
        page.raw(".</p>\n</section>\n");
    }

    private void version(Assessment assessment, Compliance version) {
        String name = version.framework().name();
        page.raw("<h3>")
                .text(version.framework().title() + ": " + version.score().text(assessment.isPartial()))
                .raw("</h3>\n<p class=\"soft\">")
                .text(version.framework().notice())
                .raw("</p>\n");
        Map<String, List<Compliance.ControlResult>> sections = version.sections();
        page.raw(
                "<p>Controls by section. Each counts once, with its worst result on any node. Other means partly checked, manual, not checked or skipped.</p>\n");
        table(name + " by section", List.of("Section"), true);
        sections.forEach((section, results) -> {
            row(section);
            counts(Score.ofWorst(results));
        });
        page.raw("</tbody></table></div>\n");
        fold("Scores of " + HtmlReport.count(version.nodes().size(), "node"));
        table(name + " by node", List.of("Node", "Score"), true);
        version.nodes().stream()
                .map(node -> Map.entry(node.name(), node.score()))
                .sorted(Comparator.comparingInt(
                        node -> node.getValue().percent().orElse(-1)))
                .forEach(node -> {
                    row(node.getKey());
                    cell(assessment.text(node.getValue()));
                    counts(node.getValue());
                });
        endFold();
        accepted(name, "Deviations", version.accepted(ControlStatus.DEVIATION));
        accepted(name, "Waived controls", version.accepted(ControlStatus.WAIVED));
        fold("All " + HtmlReport.count(version.framework().controls().size(), "control"));
        table(name + " by control", List.of("Control", "Topic", "Result", "Checks"), false);
        sections.values().forEach(results -> results.forEach(result -> control(version, result)));
        endFold();
    }

    private void accepted(String name, String title, List<Compliance.Accepted> all) {
        if (all.isEmpty()) {
            return;
        }
        fold(title + ": "
                + all.stream().map(Compliance.Accepted::control).distinct().count());
        table(name + ": " + title, List.of("Control", "Topic", "Reason", "Nodes"), false);
        for (Compliance.Accepted one : all) {
            row(one.control().number());
            cell(one.control().title());
            cell(one.reason());
            cell(Plural.list(one.nodes(), NAMES));
            page.raw("</tr>\n");
        }
        endFold();
    }

    private void control(Compliance version, Compliance.ControlResult result) {
        Control control = result.control();
        row(control.number());
        page.raw("<td>").text(control.title());
        if (!control.reason().isEmpty()) {
            page.raw("<br><small>").text(control.reason()).raw("</small>");
        }
        page.raw("</td><td>");
        List<ControlStatus> statuses = result.score().statuses();
        for (ControlStatus status : statuses) {
            page.raw("<div><span class=\"mark " + mark(status) + "\">" + status.displayName() + "</span>");
            if (statuses.size() > 1) {
                page.raw(" ").text(Plural.list(version.nodesWith(result, status), NAMES));
            }
            page.raw("</div>");
        }
        page.raw("</td><td>");
        for (String id : control.checks()) {
            page.raw("<div>");
            check(id, id);
            page.raw("</div>");
        }
        page.raw("</td></tr>\n");
    }

    private void check(String id, String text) {
        Integer anchor = anchors.get(id);
        page.raw(anchor == null ? "" : "<a href=\"#c" + anchor + "\">")
                .text(text, 300)
                .raw(anchor == null ? "" : "</a>");
    }

    private static String mark(ControlStatus status) {
        return switch (status) {
            case PASS -> "p";
            case FAIL -> "f3";
            case UNKNOWN -> "u";
            case WAIVED, DEVIATION -> "w";
            case NOT_CHECKED, PARTIAL, MANUAL, NOT_CONFIGURED, NOTHING_TO_EXAMINE, NOT_APPLICABLE -> "s";
        };
    }

    private void fold(String title) {
        page.raw("<details class=\"fold controls\" open><summary>").text(title).raw("</summary>\n");
    }

    private void endFold() {
        page.raw("</tbody></table></div>\n</details>\n");
    }

    private void table(String name, List<String> columns, boolean withCounts) {
        page.table(name);
        page.raw("<thead><tr>");
        columns.forEach(column -> page.raw("<th scope=\"col\">" + column + "</th>"));
        if (withCounts) {
            COUNTED.forEach(
                    status -> page.raw("<th scope=\"col\" class=\"n\">" + capitalized(status.displayName()) + "</th>"));
            page.raw("<th scope=\"col\" class=\"n\">Other</th>");
        }
        page.raw("</tr></thead>\n<tbody>");
    }

    private void row(String heading) {
        page.raw("<tr><th scope=\"row\">").text(heading, 200).raw("</th>");
    }

    private void cell(String text) {
        page.raw("<td>").text(text).raw("</td>");
    }

    private void counts(Score score) {
        for (ControlStatus status : COUNTED) {
            boolean failed = status == ControlStatus.FAIL && score.count(status) > 0;
            page.raw(Html.format("<td class=\"n%s\">%,d</td>", failed ? " f" : "", score.count(status)));
        }
        page.raw(Html.format("<td class=\"n\">%,d</td></tr>\n", score.other()));
    }

    private static String capitalized(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }
}
