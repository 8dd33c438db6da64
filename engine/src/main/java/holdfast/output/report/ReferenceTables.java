package holdfast.output.report;

import holdfast.audit.result.Finding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes the check results by the sources that the checks cite. */
final class ReferenceTables {

    private final Html page;
    private final FindingGroups cases;
    private final Map<String, CheckPage> checkPages;

    ReferenceTables(Html page, FindingGroups cases, Map<String, CheckPage> checkPages) {
        this.page = page;
        this.cases = cases;
        this.checkPages = checkPages;
    }

    /** A section of a source and the checks that cover it. */
    private record Requirement(String section, Map<String, FindingGroups.CheckFindings> checks) {}

    void write() {
        page.section("references", "Results by reference");
        Map<String, FindingGroups.CheckFindings> evaluated = new LinkedHashMap<>();
        cases.checks().forEach(check -> evaluated.put(check.id(), check));
        Map<Reference.Kind, Map<String, Map<String, Requirement>>> kinds = new TreeMap<>();
        for (CheckPage about : checkPages.values()) {
            FindingGroups.CheckFindings check = evaluated.get(about.id());
            if (check == null) {
                continue;
            }
            for (String reference : about.references()) {
                Reference source = Reference.of(reference);
                kinds.computeIfAbsent(source.kind(), unused -> new TreeMap<>())
                        .computeIfAbsent(source.name(), unused -> new TreeMap<>(Reference::compareSections))
                        .computeIfAbsent(source.section(), section -> new Requirement(section, new LinkedHashMap<>()))
                        .checks()
                        .put(about.id(), check);
            }
        }
        if (kinds.isEmpty()) {
            page.raw("<p>None of the checks in this run cite a source.</p>\n");
        } else {
            page.raw(
                    "<p>Results are grouped by the source of each requirement. Requirements that no check covers are not listed, so this report does not certify compliance.</p>\n");
        }
        kinds.values().forEach(names -> names.forEach(this::source));
        page.raw("</section>\n");
    }

    private static boolean isPassedOrSkipped(FindingGroups.CheckFindings check) {
        return check.count(Finding.Status.FAIL) == 0
                && check.count(Finding.Status.WAIVED) == 0
                && check.count(Finding.Status.UNKNOWN) == 0;
    }

    private void source(String name, Map<String, Requirement> sections) {
        Map<String, FindingGroups.CheckFindings> all = new LinkedHashMap<>();
        sections.values().forEach(requirement -> all.putAll(requirement.checks()));
        page.raw("<details class=\"source\" open><summary><h3>")
                .text(name)
                .raw("</h3> <span class=\"soft\">")
                .text(Html.format(
                        "%s, %,d of %s passed or skipped",
                        HtmlReport.count(sections.size(), "section"),
                        all.values().stream()
                                .filter(ReferenceTables::isPassedOrSkipped)
                                .count(),
                        HtmlReport.count(all.size(), "check")))
                .raw("</span></summary>\n");
        page.table(name);
        page.raw("<thead><tr><th scope=\"col\">Section</th><th scope=\"col\">Check</th>"
                + "<th scope=\"col\" class=\"n\">Fail</th><th scope=\"col\" class=\"n\">Pass</th>"
                + "<th scope=\"col\" class=\"n\">Unknown</th><th scope=\"col\" class=\"n\">Waived</th>"
                + "</tr></thead>\n<tbody>");
        sections.values().forEach(requirement -> {
            boolean first = true;
            for (FindingGroups.CheckFindings check : requirement.checks().values()) {
                page.raw("<tr>");
                if (first) {
                    page.raw("<th scope=\"rowgroup\" rowspan=\""
                                    + requirement.checks().size() + "\">")
                            .text(requirement.section().isEmpty() ? "General" : requirement.section())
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
