package holdfast.output.evidence;

import holdfast.base.text.Plural;
import holdfast.output.report.Html;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Draws a period as SVG, from the first scan on. Shapes differ as well as colors, for black-and-white printing.
 * Horizontal positions are percentages, so that labels keep their size on a narrow screen.
 */
record Charts(Html page, Evidence evidence) {

    private static final double CELL = 100.0 / 31;
    private static final int HEIGHT = 140;
    private static final int DATES = 3;

    private Period shown() {
        return new Period(evidence.period.get(evidence.firstDay), evidence.period.to());
    }

    private void start(String name, long height) {
        page.raw(Html.format(
                "<div class=\"chart\"><svg width=\"100%%\" height=\"%d\" role=\"img\" aria-label=\"%s\">",
                height, name));
    }

    /** One row for each month. */
    void calendar() {
        Period period = evidence.period;
        YearMonth first = YearMonth.from(shown().from());
        start("Scans by day", (ChronoUnit.MONTHS.between(first, YearMonth.from(period.to())) + 2) * 20);
        for (int day : List.of(1, 5, 10, 15, 20, 25, 30)) {
            page.raw(Html.format(
                    "<text x=\"%.2f%%\" y=\"14\" text-anchor=\"middle\">%d</text>", (day - 0.5) * CELL, day));
        }
        Map<Evidence.Day, Integer> counts = new EnumMap<>(Evidence.Day.class);
        for (int index = evidence.firstDay; index < period.days(); index++) {
            LocalDate day = period.get(index);
            long top = 20 * (1 + ChronoUnit.MONTHS.between(first, YearMonth.from(day)));
            double left = (day.getDayOfMonth() - 1) * CELL;
            if (index == evidence.firstDay || day.getDayOfMonth() == 1) {
                axis(top + 14, YearMonth.from(day).toString());
            }
            Evidence.Day kind = evidence.day(index);
            counts.merge(kind, 1, Integer::sum);
            page.raw(Html.format(
                    "<g class=\"%s\"><title>%s: %s</title><rect x=\"%.2f%%\" y=\"%d\" width=\"2.9%%\" height=\"18\"/><text x=\"%.2f%%\" y=\"%d\" text-anchor=\"middle\">%s</text></g>",
                    style(kind), day, kind.label, left, top, left + 1.45, top + 13, sign(kind)));
        }
        page.raw("</svg></div>\n<p class=\"legend\">");
        counts.forEach((kind, days) -> page.raw(Html.format(
                "<span class=\"key\"><span class=\"mark %s\">%s</span> %s: %s</span>",
                style(kind), sign(kind), kind.label, Plural.count(days, "day"))));
        page.raw("</p>\n");
    }

    private void axis(long y, String label) {
        page.raw(Html.format("<text x=\"-6\" y=\"%d\" text-anchor=\"end\">%s</text>", y, label));
    }

    private static String style(Evidence.Day kind) {
        return switch (kind) {
            case COMPLETE -> "scanned";
            case PARTIAL -> "partly";
            case LOST, NONE -> "unscanned";
        };
    }

    private static String sign(Evidence.Day kind) {
        return switch (kind) {
            case COMPLETE -> "•";
            case PARTIAL -> "/";
            case LOST -> "?";
            case NONE -> "–";
        };
    }

    /** One bar for each day with a scan. */
    void openFailures() {
        Period period = shown();
        int[] open = evidence.fleet.openFailures();
        int top = Math.max(4, Math.ceilDiv(IntStream.of(open).max().orElse(0), 4) * 4);
        start("Open failures by day", HEIGHT + 24);
        for (int i = 0; i <= 4; i++) {
            int y = HEIGHT - HEIGHT * i / 4;
            page.raw(Html.format("<line class=\"grid\" x2=\"100%%\" y1=\"%d\" y2=\"%d\"/>", y, y));
            axis(y + 4L, Integer.toString(top * i / 4));
        }
        // A single day would otherwise fill the chart.
        int width = Math.max(period.days(), 14);
        for (int day = 0; day < period.days(); day += Math.ceilDiv(width, DATES)) {
            page.raw(Html.format(
                    "<svg x=\"%.2f%%\" y=\"%d\"><line class=\"grid\" y2=\"18\"/><text x=\"3\" y=\"18\">%s</text></svg>",
                    100.0 * day / width, HEIGHT, period.get(day)));
        }
        page.raw(Html.format(
                "<svg height=\"%d\" viewBox=\"%d 0 %d %d\" preserveAspectRatio=\"none\"><path class=\"bars\" d=\"",
                HEIGHT, evidence.firstDay, width, HEIGHT));
        for (int day = 0; day < open.length; day++) {
            if (evidence.wasScanned(day)) {
                // A day without failures still differs from a day without a scan.
                page.raw(Html.format(
                        "M%d %dv-%.1fh1V%dz", day, HEIGHT + 1, 1 + HEIGHT * open[day] / (double) top, HEIGHT + 1));
            }
        }
        page.raw("\"/></svg></svg></div>\n");
    }

    /** A check's worst result on each day. */
    void strip(CheckRecord check) {
        Period period = shown();
        if (period.days() == 1) {
            // It would be one red bar for a fixed check and an open one alike.
            return;
        }
        List<Optional<AuditResult>> worst = IntStream.range(evidence.firstDay, evidence.period.days())
                .mapToObj(check::worst)
                .toList();
        page.raw(Html.format(
                "<svg class=\"strip\" viewBox=\"0 0 %d 12\" preserveAspectRatio=\"none\" aria-hidden=\"true\">",
                period.days()));
        for (AuditResult result : AuditResult.values()) {
            for (Period days : period.ranges(day -> worst.get(day).equals(Optional.of(result)))) {
                page.raw(Html.format(
                        "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\"><title>%s: %s</title></rect>",
                        result.label(),
                        period.index(days.from()),
                        12 - height(result),
                        days.days(),
                        height(result),
                        days,
                        name(result)));
            }
        }
        page.raw("</svg>");
    }

    private static int height(AuditResult result) {
        return switch (result) {
            case FAILED -> 12;
            case WAIVED, EXEMPTED -> 9;
            case UNKNOWN -> 6;
            case PASSED -> 3;
            case SKIPPED -> 1;
        };
    }

    void stripLegend() {
        if (shown().days() == 1) {
            return;
        }
        page.raw("<p class=\"legend\"><span>A strip shows each day's worst result, from " + shown()
                + ". It is empty where the check did not run.</span>");
        for (AuditResult result : AuditResult.values()) {
            page.raw(Html.format(
                    "<span class=\"key\"><svg class=\"swatch\" viewBox=\"0 0 12 12\" aria-hidden=\"true\"><rect class=\"%s\" y=\"%d\" width=\"12\" height=\"%d\"/></svg> %s</span>",
                    result.label(), 12 - height(result), height(result), name(result)));
        }
        page.raw("</p>\n");
    }

    private static String name(AuditResult result) {
        return result == AuditResult.SKIPPED ? "no evidence" : result.label();
    }
}
