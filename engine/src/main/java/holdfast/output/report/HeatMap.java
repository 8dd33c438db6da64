package holdfast.output.report;

import holdfast.audit.check.Severity;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A table with one small cell per node and check, each linked to its finding. With many nodes, passed cells have no
 * link and the script handles the click. A cluster finding is shown for every member. A few nodes are shown as columns,
 * as in the terminal; many are shown as rows.
 */
final class HeatMap {

    /** The maximum number of nodes shown as columns. */
    private static final int COLUMNS = 24;

    /** Above this number of nodes, a browser needs seconds to hide the passed results. */
    private static final int LARGE = 500;

    /** The maximum number of cells. A browser needs many seconds for more. */
    private static final int MAX_CELLS = 120_000;

    private final Html page;
    private final Run run;
    private final FindingGroups cases;

    /** The checks that have a finding, by area, failures first. */
    private final Map<String, List<Column>> areas = new LinkedHashMap<>();

    /** For each node, its own findings and those of its cluster, by check. */
    private final List<Map<String, Finding>> found = new ArrayList<>();

    /**
     * A check in the map.
     *
     * @param number the index in {@link FindingGroups#checks}, or -1 if the check was selected only for unreachable nodes
     * @param severity the severity of a failure
     */
    private record Column(String check, String title, int number, Severity severity) {}

    HeatMap(Html page, Run run, FindingGroups cases, Map<String, CheckPage> checkPages) {
        this.page = page;
        this.run = run;
        this.cases = cases;
        Map<String, ClusterResult> clusters = new HashMap<>();
        run.clusters().forEach(cluster -> cluster.members().forEach(member -> clusters.put(member, cluster)));
        Map<String, Finding> any = new HashMap<>();
        for (NodeResult node : run.nodes()) {
            Map<String, Finding> byCheck = new HashMap<>();
            ClusterResult cluster = clusters.get(node.name());
            if (cluster != null) {
                cluster.findings().forEach(finding -> byCheck.put(finding.check(), finding));
            }
            node.findings().forEach(finding -> byCheck.put(finding.check(), finding));
            byCheck.forEach(any::putIfAbsent);
            found.add(byCheck);
        }
        Map<String, Integer> numbers = new HashMap<>();
        cases.checks().forEach(check -> numbers.put(check.id(), numbers.size()));
        // Within and across areas, put failures first so that they are easy to find.
        Map<String, Integer> worst = new HashMap<>();
        found.forEach(byCheck -> byCheck.forEach((check, finding) -> worst.merge(check, rank(finding), Math::max)));
        Map<String, Integer> worstOf = new HashMap<>();
        worst.forEach((check, rank) -> worstOf.merge(area(check), rank, Math::max));
        List<String> ordered = new ArrayList<>(run.checks());
        ordered.sort(Comparator.comparingInt((String check) -> worstOf.getOrDefault(area(check), 0))
                .reversed()
                .thenComparingInt(check -> run.checks().indexOf(firstOf(area(check), run.checks())))
                .thenComparingInt(check -> -worst.getOrDefault(check, 0)));
        for (String check : ordered) {
            Finding finding = any.get(check);
            if (finding != null) {
                CheckPage about = checkPages.get(check);
                areas.computeIfAbsent(area(check), unused -> new ArrayList<>())
                        .add(new Column(
                                check,
                                finding.title(),
                                numbers.getOrDefault(check, -1),
                                about == null ? finding.severity() : about.severity()));
            }
        }
    }

    /** Returns 0 for passed or skipped, 1 for unknown or waived, and higher values for failures by severity. */
    private static int rank(Finding finding) {
        return switch (finding.status()) {
            case FAIL ->
                switch (finding.severity()) {
                    case LOW -> 2;
                    case MEDIUM -> 3;
                    case HIGH -> 4;
                    case CRITICAL -> 5;
                };
            case UNKNOWN, WAIVED -> 1;
            case PASS, SKIP -> 0;
        };
    }

    private static String firstOf(String area, List<String> checks) {
        return checks.stream()
                .filter(check -> area(check).equals(area))
                .findFirst()
                .orElse("");
    }

    /** Returns the part of a check id before the dot. */
    static String area(String check) {
        int dot = check.indexOf('.');
        return dot < 0 ? check : check.substring(0, dot);
    }

    List<String> areas() {
        return List.copyOf(areas.keySet());
    }

    /** Whether passed results are initially hidden. A few nodes fit in full, and filtering very many is slow. */
    boolean initiallyHidesPassed() {
        return run.nodes().size() > COLUMNS && run.nodes().size() <= LARGE;
    }

    void write() {
        boolean wide = run.nodes().size() > COLUMNS;
        page.raw("<section id=\"map\" class=\"" + (wide ? "tall" : "broad") + "\" aria-labelledby=\"map-h\">\n"
                + "<h2 id=\"map-h\" tabindex=\"-1\">Heat map</h2>\n<p class=\"legend\">");
        legend(Finding.Status.PASS, "p", "pass");
        for (Severity severity : HtmlReport.SEVERITIES) {
            legend(Finding.Status.FAIL, HtmlReport.mark(Finding.Status.FAIL, severity), "fail, " + severity.label());
        }
        legend(Finding.Status.UNKNOWN, "u", "unknown");
        legend(Finding.Status.WAIVED, "w", "waived");
        legend(Finding.Status.SKIP, "s", "skipped, or no evidence");
        page.raw("</p>\n");
        if (areas.isEmpty()) {
            page.raw("<p>This run has no findings.</p>\n</section>\n");
            return;
        }
        if (rows() < run.nodes().size()) {
            page.raw(Html.format(
                    "<p>The map shows the %,d most affected of %,d nodes. The CSV report has all results.</p>\n",
                    rows(), run.nodes().size()));
        }
        page.raw("<p class=\"skipper\"><a class=\"skip\" href=\"#findings\">Skip the heat map</a></p>\n"
                + "<div class=\"scroll map\" role=\"region\" tabindex=\"0\" aria-labelledby=\"map-h\">"
                + "<table class=\"grid\" data-nodes=\"" + (wide ? "rows" : "columns") + "\">\n");
        if (wide) {
            nodesAsRows();
        } else {
            nodesAsColumns();
        }
        page.raw("</table></div>\n</section>\n");
    }

    private int rows() {
        return Math.max(
                COLUMNS,
                MAX_CELLS / areas.values().stream().mapToInt(List::size).sum());
    }

    private void legend(Finding.Status status, String mark, String label) {
        page.raw("<span class=\"key\"><span class=\"mark " + mark + "\" aria-hidden=\"true\">" + symbol(status)
                + "</span> " + label + "</span> ");
    }

    static String symbol(Finding.Status status) {
        return switch (status) {
            case PASS -> "✓";
            case FAIL -> "✗";
            case UNKNOWN -> "?";
            case SKIP -> "–";
            case WAIVED -> "w";
        };
    }

    private void nodesAsColumns() {
        page.raw("<thead><tr><th scope=\"col\">Check");
        run.nodes()
                .forEach(node -> page.raw("<th scope=\"col\" class=\"axis\"><span>")
                        .text(node.name(), 200)
                        .raw("</span>"));
        page.raw("</thead>\n");
        areas.forEach((area, columns) -> {
            page.raw("<tbody data-area=\"")
                    .text(area)
                    .raw("\"><tr class=\"area\"><th scope=\"rowgroup\" colspan=\""
                            + (run.nodes().size() + 1) + "\">")
                    .text(area, 100)
                    .raw("\n");
            for (Column column : columns) {
                page.raw("<tr><th scope=\"row\">");
                name(column, column.title());
                for (int i = 0; i < run.nodes().size(); i++) {
                    cell(i, column.check(), true);
                }
                page.raw("\n");
            }
            page.raw("</tbody>\n");
        });
    }

    private void nodesAsRows() {
        // This row only sets the column widths.
        page.raw("<thead><tr class=\"ruler\" aria-hidden=\"true\"><td>");
        areas.values().stream().flatMap(List::stream).forEach(column -> page.raw("<td>"));
        page.raw("\n<tr class=\"areas\"><td>");
        areas.forEach((area, columns) -> page.raw("<th scope=\"colgroup\" colspan=\"" + columns.size() + "\" title=\"")
                .text(area, 100)
                .raw("\"><span>")
                .text(area, 100)
                .raw("</span>"));
        page.raw("\n<tr class=\"checks\"><th scope=\"col\">Node");
        List<Column> all = areas.values().stream().flatMap(List::stream).toList();
        for (Column column : all) {
            page.raw("<th scope=\"col\" class=\"axis\" data-area=\"")
                    .text(area(column.check()))
                    .raw("\"><span>");
            name(column, "");
            page.raw("</span>");
        }
        page.raw("\n<tr class=\"sums\"><th scope=\"row\">Failures");
        for (Column column : all) {
            long fails = found.stream()
                    .map(byCheck -> byCheck.get(column.check()))
                    .filter(finding -> finding != null && finding.status() == Finding.Status.FAIL)
                    .count();
            page.raw("<td>" + (fails == 0 ? "" : Long.toString(fails)));
        }
        page.raw("</thead>\n<tbody>\n");
        // Put the worst nodes first so that they are not lost among hundreds of rows.
        long[] weights =
                IntStream.range(0, found.size()).mapToLong(this::weight).toArray();
        List<Integer> order = IntStream.range(0, run.nodes().size())
                .boxed()
                .sorted(Comparator.comparingLong((Integer node) -> -weights[node]))
                .limit(rows())
                .toList();
        for (int i : order) {
            page.raw("<tr><th scope=\"row\">").text(run.nodes().get(i).name(), 200);
            for (Column column : all) {
                cell(i, column.check(), false);
            }
            page.raw("\n");
        }
        page.raw("</tbody>\n");
    }

    /** Returns the sort weight of a node. One failure outweighs any number of failures of a lower severity. */
    private long weight(int node) {
        return found.get(node).values().stream()
                .mapToLong(finding -> (1L << (10 * rank(finding))) - 1)
                .sum();
    }

    /**
     * Writes the name of a check.
     *
     * @param title the check's title; empty if there is no room for it
     */
    private void name(Column column, String title) {
        String id = column.check();
        String text = title.isEmpty() ? id.substring(Math.min(id.length(), area(id).length() + 1)) : id;
        page.raw(column.number() < 0 ? "<span title=\"" : "<a href=\"#c" + column.number() + "\" title=\"")
                .text(Html.format("%s (%s): %s", id, column.severity().label(), column.title()), 300)
                .raw("\">")
                .text(text.isEmpty() ? id : text, 100)
                .raw(column.number() < 0 ? "</span>" : "</a>");
        if (!title.isEmpty()) {
            page.raw(" <small>").text(title, 200).raw("</small>");
        }
    }

    /**
     * Writes a cell with minimal markup, because there can be 100,000 of them.
     *
     * @param links whether passed cells are links too; that many links make a page slow to open and to navigate
     */
    private void cell(int node, String check, boolean links) {
        Finding finding = found.get(node).get(check);
        if (finding == null) {
            page.raw("<td>");
            return;
        }
        if (!links && (finding.status() == Finding.Status.PASS || finding.status() == Finding.Status.SKIP)) {
            page.raw("<td class=")
                    .raw(HtmlReport.mark(HtmlReport.appearance(finding), finding.severity()))
                    .raw(">")
                    .raw(finding.status().label());
            return;
        }
        Integer number = cases.numbers().get(finding);
        page.raw("<td><a class=")
                .raw(HtmlReport.mark(HtmlReport.appearance(finding), finding.severity()))
                .raw(number == null ? " href=#n" + node : " href=#f" + number)
                .raw(">")
                .raw(finding.status().label())
                .raw("</a>");
    }
}
