package holdfast.output.evidence;

import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.ControlEvidence;
import holdfast.base.text.Plural;
import holdfast.output.report.Html;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The archive's second page: each control with its state at the end of the period. */
record ControlSummary(Html page, Evidence evidence) {

    void write(Framework framework) {
        page.raw("<h3>").text(framework.title()).raw("</h3>\n");
        table("Control", framework.controls(true), framework.hasScore());
        page.raw("<p>").text(ControlEvidence.uncovered(framework));
        page.raw(". <a href=\"controls.csv\">controls.csv</a> has all controls, and the mapping for review.</p>\n");
        page.raw("<p class=\"soft\">").text(framework.notice()).raw("</p>\n");
    }

    /** Without a framework, the areas of the checks take the place of controls. */
    void writeAreas() {
        Map<String, List<String>> areas = evidence.fleet.checks.keySet().stream()
                .collect(Collectors.groupingBy(id -> id.replaceFirst("\\..*", ""), TreeMap::new, Collectors.toList()));
        table(
                "Area",
                areas.entrySet().stream()
                        .map(area -> new Control(area.getKey(), "", Control.Coverage.COVERED, "", area.getValue()))
                        .toList(),
                /* hasScore= */ false);
    }

    private void table(String heading, List<Control> controls, boolean hasScore) {
        Table.start(page, "controls", List.of(heading, "State", "Checks"));
        for (Control control : controls) {
            Map<EndState, List<String>> checks = control.checks().stream()
                    .collect(Collectors.groupingBy(evidence.fleet::state, TreeMap::new, Collectors.toList()));
            page.raw("<tr><td><strong>")
                    .text(control.number())
                    .raw("</strong> ")
                    .text(control.title())
                    .raw("</td><td>");
            EndState.of(control, hasScore, List.copyOf(checks.keySet())).write(page);
            page.raw("</td>");
            String counts = checks.entrySet().stream()
                    .map(same -> same.getValue().size() + " " + same.getKey().label()
                            + (same.getKey().kind().compareTo(EndState.Kind.UNCHECKED) < 0
                                    ? " (%s)".formatted(Plural.list(same.getValue(), 3))
                                    : ""))
                    .collect(Collectors.joining(", "));
            Table.cell(page, "Checks", counts + age(control));
            page.raw("</tr>\n");
        }
        Table.end(page);
    }

    /** A framework's checks can run less often than the others. */
    private String age(Control control) {
        return control.checks().stream()
                .flatMap(id -> Stream.ofNullable(evidence.fleet.checks.get(id)))
                .map(CheckRecord::lastDay)
                .filter(day -> day.isBefore(evidence.fleet.lastDay()))
                .min(Comparator.naturalOrder())
                .map(day -> "\nthe oldest of these results is from " + day)
                .orElse("");
    }
}
