package holdfast.output.report;

import holdfast.audit.result.Counts;
import holdfast.audit.result.Finding;
import holdfast.audit.result.TrendPoint;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.Function;

/**
 * A line chart of the runs of a series, which {@code trend.ftlh} draws.
 *
 * @param top the value at the upper edge
 */
public record TrendChart(String title, int top, String unit, List<Line> lines) {

    /**
     * A line. It omits the runs that have no value.
     *
     * @param style the CSS class, which also sets a dash pattern for black-and-white output
     */
    public record Line(String style, String label, List<Point> points) {}

    /**
     * The value of one run.
     *
     * @param time from 0 for the first run to 1 for the last
     */
    public record Point(double time, double value) {}

    /** Returns the charts of the failures and of the pass rate, for at least two runs. */
    static List<TrendChart> of(List<TrendPoint> runs) {
        int maxFailures = runs.stream()
                .mapToInt(run -> run.counts().beforeWaivers())
                .max()
                .orElse(0);
        Line after = new Line(
                "fails", "after waivers", points(runs, counts -> OptionalDouble.of(counts.of(Finding.Status.FAIL))));
        Line before =
                new Line("before", "before waivers", points(runs, counts -> OptionalDouble.of(counts.beforeWaivers())));
        Line passes = new Line("passes", "pass rate", points(runs, TrendChart::percentPassed));
        return List.of(
                new TrendChart(
                        "Failures per run", Math.max(4, Math.ceilDiv(maxFailures, 4) * 4), "", List.of(after, before)),
                new TrendChart("Pass rate, not counting unknown results", 100, "%", List.of(passes)));
    }

    private static OptionalDouble percentPassed(Counts counts) {
        return counts.passRate().stream().map(share -> share * 100).findFirst();
    }

    private static List<Point> points(List<TrendPoint> runs, Function<Counts, OptionalDouble> value) {
        List<Point> points = new ArrayList<>();
        for (TrendPoint run : runs) {
            value.apply(run.counts()).ifPresent(known -> points.add(new Point(time(runs, run), known)));
        }
        return points;
    }

    /** Positions a run by its time, or evenly if all runs have the same time. */
    private static double time(List<TrendPoint> runs, TrendPoint run) {
        Instant from = runs.getFirst().at();
        double span = Duration.between(from, runs.getLast().at()).toMillis();
        double share = span > 0
                ? Duration.between(from, run.at()).toMillis() / span
                : (double) runs.indexOf(run) / (runs.size() - 1);
        return Math.clamp(share, 0, 1);
    }
}
