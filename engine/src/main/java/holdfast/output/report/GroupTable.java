package holdfast.output.report;

import holdfast.audit.result.Counts;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.base.text.Plural;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The results by inventory group. A cluster's findings count once in each group that has one of its members. */
final class GroupTable {

    private GroupTable() {}

    static boolean appliesTo(Run run) {
        return run.nodes().stream().anyMatch(node -> !node.groups().isEmpty());
    }

    static void write(Html page, Run run) {
        if (!appliesTo(run)) {
            return;
        }
        Map<String, Set<String>> groups = new TreeMap<>();
        run.nodes()
                .forEach(node -> node.groups()
                        .forEach(group -> groups.computeIfAbsent(group, name -> new LinkedHashSet<>())
                                .add(node.name())));
        page.section("groups", "Inventory groups");
        page.table("Results by group");
        page.raw("<thead><tr><th scope=\"col\">Group</th><th scope=\"col\">Nodes</th>");
        List.of("Nodes not checked", "Pass", "Fail", "Unknown", "Waived")
                .forEach(title -> page.raw("<th scope=\"col\" class=\"n\">" + title + "</th>"));
        page.raw("<th scope=\"col\">Failed checks, most severe first</th></tr></thead>\n<tbody>");
        groups.forEach((name, nodes) -> row(page, name, nodes, run.only(nodes)));
        page.raw("</tbody></table></div>\n</section>\n");
    }

    private static void row(Html page, String name, Set<String> nodes, Run part) {
        Counts counts = part.counts();
        page.raw("<tr><th scope=\"row\">")
                .text(name, 200)
                .raw("</th><td>")
                .text(Plural.list(List.copyOf(nodes), 10))
                .raw("</td>");
        List.of(
                        part.unread().size(),
                        counts.of(Finding.Status.PASS),
                        counts.of(Finding.Status.FAIL),
                        counts.of(Finding.Status.UNKNOWN),
                        counts.of(Finding.Status.WAIVED))
                .forEach(number -> page.raw(Html.format("<td class=\"n\">%,d</td>", number)));
        List<String> failed = part.findings()
                .filter(finding -> finding.status() == Finding.Status.FAIL)
                .sorted(Comparator.comparing(Finding::severity).reversed())
                .map(Finding::check)
                .distinct()
                .toList();
        page.raw("<td>")
                .text(failed.isEmpty() ? "none" : Plural.list(failed, 20))
                .raw("</td></tr>\n");
    }
}
