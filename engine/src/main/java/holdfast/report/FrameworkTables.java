package holdfast.report;

import holdfast.result.Finding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes the check results by framework and section. */
final class FrameworkTables {

    private final Html page;
    private final Cases cases;
    private final Map<String, CheckPage> known;

    FrameworkTables(Html page, Cases cases, Map<String, CheckPage> known) {
        this.page = page;
        this.cases = cases;
        this.known = known;
    }

    /** A framework section and the checks that cover it. */
    private record Demand(String section, Map<String, Cases.OfCheck> checks) {}

    void write() {
        page.section("frameworks", "Results by framework");
        Map<String, Cases.OfCheck> asked = new LinkedHashMap<>();
        cases.checks().forEach(check -> asked.put(check.id(), check));
        Map<Framework.Kind, Map<String, Map<String, Demand>>> kinds = new TreeMap<>();
        for (CheckPage about : known.values()) {
            Cases.OfCheck check = asked.get(about.id());
            if (check == null) {
                continue;
            }
            for (String reference : about.references()) {
                Framework framework = Framework.of(reference);
                kinds.computeIfAbsent(framework.kind(), unused -> new TreeMap<>())
                        .computeIfAbsent(framework.name(), unused -> new TreeMap<>(Framework::compareSections))
                        .computeIfAbsent(framework.section(), section -> new Demand(section, new LinkedHashMap<>()))
                        .checks()
                        .put(about.id(), check);
            }
        }
        if (kinds.isEmpty()) {
            page.raw("<p>None of the checks in this run refer to a framework.</p>\n");
        } else {
            page.raw(
                    "<p>Results are grouped by the source of each requirement. Requirements that no check covers are not listed, so this report does not certify compliance.</p>\n");
        }
        kinds.values().forEach(names -> names.forEach(this::framework));
        page.raw("</section>\n");
    }

    private static boolean isPassedOrSkipped(Cases.OfCheck check) {
        return check.count(Finding.Status.FAIL) == 0
                && check.count(Finding.Status.WAIVED) == 0
                && check.count(Finding.Status.UNKNOWN) == 0;
    }

    private void framework(String name, Map<String, Demand> sections) {
        Map<String, Cases.OfCheck> all = new LinkedHashMap<>();
        sections.values().forEach(demand -> all.putAll(demand.checks()));
        page.raw("<details class=\"framework\" open><summary><h3>")
                .text(name)
                .raw("</h3> <span class=\"soft\">")
                .text(Html.format(
                        "%s, %,d of %s passed or not applicable",
                        HtmlReport.count(sections.size(), "section"),
                        all.values().stream()
                                .filter(FrameworkTables::isPassedOrSkipped)
                                .count(),
                        HtmlReport.count(all.size(), "check")))
                .raw("</span></summary>\n");
        page.table(name);
        page.raw("<thead><tr><th scope=\"col\">Section</th><th scope=\"col\">Check</th>"
                + "<th scope=\"col\" class=\"n\">Fail</th><th scope=\"col\" class=\"n\">Pass</th>"
                + "<th scope=\"col\" class=\"n\">Unknown</th><th scope=\"col\" class=\"n\">Waived</th>"
                + "</tr></thead>\n<tbody>");
        sections.values().forEach(demand -> {
            boolean first = true;
            for (Cases.OfCheck check : demand.checks().values()) {
                page.raw("<tr>");
                if (first) {
                    page.raw("<th scope=\"rowgroup\" rowspan=\""
                                    + demand.checks().size() + "\">")
                            .text(demand.section().isEmpty() ? "General" : demand.section())
                            .raw("</th>");
                }
                first = false;
                int fails = check.count(Finding.Status.FAIL);
                page.raw("<td><a href=\"#c" + cases.checks().indexOf(check) + "\">")
                        .text(check.id())
                        .raw("</a></td><td class=\"n" + (fails > 0 ? " f" : "") + "\">")
                        .raw(fails > 0 ? "✗ " : "")
                        .raw(Html.format("%,d</td>", fails));
                for (Finding.Status status :
                        List.of(Finding.Status.PASS, Finding.Status.UNKNOWN, Finding.Status.WAIVED)) {
                    page.raw(Html.format("<td class=\"n\">%,d</td>", check.count(status)));
                }
                page.raw("</tr>\n");
            }
        });
        page.raw("</tbody></table></div>\n</details>\n");
    }
}
