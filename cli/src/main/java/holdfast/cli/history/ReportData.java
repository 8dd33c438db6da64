package holdfast.cli.history;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.Run;
import holdfast.audit.result.TrendPoint;
import holdfast.output.report.ReportFormat;
import holdfast.output.report.ReportModel;
import holdfast.output.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Assembles the data of a report: the run, its drift, its trend and the pages of its checks. */
public final class ReportData {

    /** How many runs a report's trend shows. */
    private static final int TREND = 60;

    private ReportData() {}

    /** Returns the report data for a format. JSON contains only the run, so nothing more is loaded for it. */
    public static ReportModel of(
            CheckRegistry registry, Archive archive, Run run, Optional<Drift> drift, ReportFormat format) {
        return format == ReportFormat.JSON
                ? new ReportModel(run, drift, List.of(), Map.of())
                : new ReportModel(run, drift, trend(archive, run), CheckPages.of(registry, run.checks()))
                        .withFrameworks(registry.frameworks());
    }

    /** Returns the report data for a run that was never stored. */
    public static ReportModel of(CheckRegistry registry, Run run, ReportFormat format) {
        return new ReportModel(
                        run,
                        Optional.empty(),
                        List.of(),
                        format == ReportFormat.JSON ? Map.of() : CheckPages.of(registry, run.checks()))
                .withFrameworks(registry.frameworks());
    }

    private static List<TrendPoint> trend(Archive archive, Run run) {
        try {
            if (!archive.runs().isStored(run)) {
                return List.of();
            }
            return archive.store().trend(run.context().series(), Optional.of(run.id()), TREND);
        } catch (StoreException e) {
            archive.notices().error("failed to read the trend: " + e.why());
            return List.of();
        }
    }
}
