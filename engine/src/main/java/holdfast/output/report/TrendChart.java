package holdfast.output.report;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Counts;
import holdfast.audit.result.Finding;
import holdfast.audit.result.TrendPoint;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.Function;

/** Shows the runs of a series as two small charts (failures and pass rate) and as a table. */
final class TrendChart {

    /** The number of recent runs shown. */
    private static final int RUNS = 120;

    private static final int WIDTH = 640;
    private static final int HEIGHT = 160;
    private static final int LEFT = 44;
    private static final int TOP = 12;
    private static final int BOTTOM = 24;

    private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("yyyy-MM-dd", Locale.ROOT);
    private static final DateTimeFormatter MINUTE = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm 'UTC'", Locale.ROOT);

    private TrendChart() {}

    /**
     * Writes the section, unless there is only one run.
     *
     * @param current the id of the reported run
     */
    static void write(Html page, List<TrendPoint> trend, String current) {
        if (trend.size() < 2) {
            return;
        }
        List<TrendPoint> points = trend.subList(Math.max(0, trend.size() - RUNS), trend.size());
        page.raw(
                        "<section id=\"trend\" aria-labelledby=\"trend-h\">\n<h2 id=\"trend-h\" tabindex=\"-1\">Trend</h2>\n<p>")
                .text(Html.format(
                        "The last %s in this series. The table lists the exact values.",
                        HtmlReport.count(points.size(), "scan")))
                .raw("</p>\n<div class=\"charts\">");
        double maxFailures = points.stream()
                .mapToInt(point -> point.counts().beforeWaivers())
                .max()
                .orElse(0);
        double top = Math.max(4, Math.ceil(maxFailures / 4) * 4);
        chart(
                page,
                points,
                "Failures per run",
                top,
                "",
                new Line(
                        "fails",
                        "after waivers",
                        point -> OptionalDouble.of(point.counts().of(Finding.Status.FAIL))),
                new Line(
                        "before",
                        "before waivers",
                        point -> OptionalDouble.of(point.counts().beforeWaivers())));
        chart(
                page,
                points,
                "Pass rate, not counting unknown results",
                100,
                "%",
                new Line(
                        "passes",
                        "pass rate",
                        point -> point.counts().passRate().stream()
                                .map(share -> share * 100)
                                .findFirst()));
        page.raw("</div>\n");
        table(page, points, current);
        page.raw("</section>\n");
    }

    /**
     * A chart line.
     *
     * @param name the CSS class, which also sets a dash pattern for black-and-white output
     * @param value empty if a run has no value; the line continues with the next run
     */
    private record Line(String name, String label, Function<TrendPoint, OptionalDouble> value) {}

    private static void chart(
            Html page, List<TrendPoint> points, String title, double top, String unit, Line... lines) {
        page.raw("<figure><figcaption>" + title + "</figcaption><svg viewBox=\"0 0 " + WIDTH + " " + HEIGHT
                + "\" role=\"img\" aria-label=\"" + title
                + Html.format(
                        ", from %s to %s\">",
                        day(points.get(0).at()),
                        day(points.get(points.size() - 1).at())));
        for (int i = 0; i <= 4; i += 2) {
            double y = y(top * i / 4, top);
            page.raw(Html.format(
                            "<line class=\"grid\" x1=\"%d\" x2=\"%d\" y1=\"%.1f\" y2=\"%.1f\"/>",
                            LEFT, WIDTH - 8, y, y))
                    .raw(Html.format("<text x=\"%d\" y=\"%.1f\" text-anchor=\"end\">", LEFT - 6, y + 4))
                    .raw(Long.toString(Math.round(top * i / 4)) + unit)
                    .raw("</text>");
        }
        page.raw(Html.format("<text x=\"%d\" y=\"%d\">", LEFT, HEIGHT - 6))
                .raw(day(points.get(0).at()))
                .raw(Html.format("</text><text x=\"%d\" y=\"%d\" text-anchor=\"end\">", WIDTH - 8, HEIGHT - 6))
                .raw(day(points.get(points.size() - 1).at()))
                .raw("</text>");
        for (Line line : lines) {
            StringBuilder path = new StringBuilder();
            List<TrendPoint> withValue = points.stream()
                    .filter(point -> line.value().apply(point).isPresent())
                    .toList();
            for (TrendPoint point : withValue) {
                path.append(Html.format("%.1f,%.1f ", x(points, point), y(line, point, top)));
            }
            page.raw("<polyline class=\"" + line.name() + "\" points=\""
                    + path.toString().strip() + "\"/>");
            for (TrendPoint point : points.size() > 40 ? List.<TrendPoint>of() : withValue) {
                page.raw(Html.format(
                        "<circle class=\"%s\" cx=\"%.1f\" cy=\"%.1f\" r=\"3\"/>",
                        line.name(), x(points, point), y(line, point, top)));
            }
        }
        page.raw("</svg>");
        if (lines.length > 1) {
            page.raw("<p class=\"legend\">");
            for (Line line : lines) {
                page.raw("<span class=\"key\"><svg class=\"sample\" viewBox=\"0 0 28 8\" aria-hidden=\"true\">"
                        + "<polyline class=\"" + line.name() + "\" points=\"0,4 28,4\"/></svg> " + line.label()
                        + "</span> ");
            }
            page.raw("</p>");
        }
        page.raw("</figure>\n");
    }

    /** Positions a run by its time, or evenly if all runs have the same time. */
    private static double x(List<TrendPoint> points, TrendPoint point) {
        Instant from = points.get(0).at();
        double span = Duration.between(from, points.get(points.size() - 1).at()).toMillis();
        double share = span > 0
                ? Duration.between(from, point.at()).toMillis() / span
                : (double) points.indexOf(point) / (points.size() - 1);
        return LEFT + Math.clamp(share, 0, 1) * (WIDTH - 12 - LEFT);
    }

    private static double y(Line line, TrendPoint point, double top) {
        return y(line.value().apply(point).orElseThrow(), top);
    }

    private static double y(double value, double top) {
        return TOP + (1 - value / top) * (HEIGHT - TOP - BOTTOM);
    }

    private static String day(Instant at) {
        return DAY.format(at.atOffset(ZoneOffset.UTC));
    }

    private static void table(Html page, List<TrendPoint> points, String current) {
        page.raw(
                "<details class=\"fold\" open><summary>Data table</summary>\n<div class=\"scroll\" role=\"region\" tabindex=\"0\" aria-label=\"Trend data\"><table>\n<thead><tr><th scope=\"col\">Started</th><th scope=\"col\">Run</th>");
        for (String name : List.of(
                "Nodes", "Unreachable", "Fail", "Critical", "High", "Waived", "Unknown", "Pass rate without unknown")) {
            page.raw("<th scope=\"col\" class=\"n\">" + name + "</th>");
        }
        page.raw("</tr></thead>\n<tbody>");
        for (int i = points.size() - 1; i >= 0; i--) {
            TrendPoint point = points.get(i);
            Counts counts = point.counts();
            page.raw("<tr><th scope=\"row\">")
                    .raw(MINUTE.format(point.at().atOffset(ZoneOffset.UTC)))
                    .raw("</th><td><code>")
                    .text(point.run(), 100)
                    .raw("</code>")
                    .raw(point.run().equals(current) ? " (this run)" : "")
                    .raw("</td>");
            for (int number : List.of(
                    counts.nodes(),
                    counts.unreachable(),
                    counts.of(Finding.Status.FAIL),
                    counts.of(Severity.CRITICAL),
                    counts.of(Severity.HIGH),
                    counts.of(Finding.Status.WAIVED),
                    counts.of(Finding.Status.UNKNOWN))) {
                page.raw(Html.format("<td class=\"n\">%,d</td>", number));
            }
            page.raw("<td class=\"n\">" + percent(counts) + "</td></tr>\n");
        }
        page.raw("</tbody></table></div>\n</details>\n");
    }

    /**
     * Formats the pass rate, or returns a dash if nothing was evaluated.
     */
    static String percent(Counts counts) {
        OptionalDouble share = counts.passRate();
        return share.isPresent() ? PassRate.text(share.getAsDouble()) : "–";
    }
}
