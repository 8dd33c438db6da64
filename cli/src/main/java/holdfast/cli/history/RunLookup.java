package holdfast.cli.history;

import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.TextFile;
import holdfast.cli.baseline.BaselineFile;
import holdfast.cli.console.MemoryAdvice;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.ReportPaths;
import holdfast.cli.options.RunIdentity;
import holdfast.inventory.Host;
import holdfast.operation.journal.Entry;
import holdfast.output.report.json.JsonReader;
import holdfast.output.store.Approval;
import holdfast.output.store.RunFilter;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Resolves a run given on the command line: an ID, {@code last}, {@code approved}, or a JSON report. */
public final class RunLookup {

    /** Keywords that select a run instead of an ID. */
    public static final String LAST = "last";

    public static final String APPROVED = "approved";

    private final Archive archive;
    private final Optional<Store> store;
    private final Notices notices;

    RunLookup(Archive archive, Optional<Store> store, Notices notices) {
        this.archive = archive;
        this.store = store;
        this.notices = notices;
    }

    /** A run to compare with, and a description of how it was selected. */
    public record ReferenceRun(Run run, String what) {

        /** Returns a baseline file, as the reference for a later run. */
        public static ReferenceRun of(BaselineFile file, Run later) {
            return new ReferenceRun(file.asRun(later), "the baseline file");
        }

        /** Restricts the run to a shard's hosts. */
        public ReferenceRun only(List<Host> hosts) {
            return new ReferenceRun(run.only(hosts.stream().map(Host::name).collect(Collectors.toSet())), what);
        }
    }

    /**
     * Resolves a run to compare with.
     *
     * @param wanted {@code last}, {@code approved}, an ID or ID prefix, or a JSON report
     * @param series the series in which {@code last} and {@code approved} are looked up
     * @return empty if there is no last run yet
     * @throws UsageError if the run does not exist
     */
    public Optional<ReferenceRun> reference(String wanted, Series series) {
        try {
            return switch (wanted) {
                case LAST -> {
                    Optional<StoredRun> last = last(series);
                    yield last.isEmpty()
                            ? Optional.empty()
                            : Optional.of(new ReferenceRun(
                                    archive.store().read(last.get().id()), "the last run"));
                }
                case APPROVED ->
                    Optional.of(new ReferenceRun(
                            archive.store().read(approved(series).run()), "the approved run"));
                default -> Optional.of(new ReferenceRun(named(wanted), ""));
            };
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    /** Returns the last run of the series. A read error is reported but does not fail the scan. */
    public Optional<ReferenceRun> lastOf(Series series) {
        try {
            return reference(LAST, series);
        } catch (UsageError e) {
            notices.error("cannot compare with the last run: " + e.why());
            return Optional.empty();
        }
    }

    /** Whether the history has a scan of this series, or a complete one of its fleet. */
    public boolean hasScanOf(Series series) {
        try {
            return last(series).or(() -> last(series.plain())).isPresent();
        } catch (UsageError _) {
            // An unreadable history must not prevent a scan, which reports that error when it is stored.
            return false;
        }
    }

    /** The last scan of the series. */
    private Optional<StoredRun> last(Series series) {
        try {
            return store.isEmpty()
                    ? Optional.empty()
                    : store.get().latest(series, Optional.of("scan"), Optional.empty());
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    /**
     * The run to compare with: {@code last} is the scan before it, {@code approved} the
     * approved run of its series.
     */
    public ReferenceRun comparedWith(String wanted, Run run) {
        return switch (wanted) {
            case LAST ->
                before(run)
                        .orElseThrow(() -> new UsageError(
                                "no scan of the same hosts and checks was stored before run %s".formatted(run.id())));
            case APPROVED ->
                BaselineFile.ofRun(run)
                        .map(file -> ReferenceRun.of(BaselineFile.read(file), run))
                        .orElseGet(
                                () -> reference(wanted, run.context().series()).orElseThrow());
            default -> new ReferenceRun(run(wanted), "");
        };
    }

    /** Returns the preceding scan in the same series. */
    public Optional<ReferenceRun> before(Run run) {
        try {
            if (!isStored(run)) {
                return Optional.empty();
            }
            Optional<StoredRun> reference =
                    archive.store().latest(run.context().series(), Optional.of("scan"), Optional.of(run.id()));
            return reference.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new ReferenceRun(
                            archive.store().read(reference.get().id()), "the previous run"));
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    /** Whether this database contains the run. A report file may come from another one. */
    boolean isStored(Run run) throws StoreException {
        return store.isPresent()
                && run.id().matches("[0-9A-Za-z][0-9A-Za-z-]{0,63}")
                && store.get().findByPrefix(run.id()).stream()
                        .anyMatch(stored -> stored.id().equals(run.id()));
    }

    /** Returns the series of a journaled run. For one that is not stored, it is derived from the inventory. */
    public Series seriesOf(Entry.Started started) {
        try {
            List<StoredRun> stored = store.isEmpty() ? List.of() : store.get().findByPrefix(started.run());
            return stored.stream()
                    .map(StoredRun::series)
                    .filter(series -> !series.equals(Series.NONE))
                    .findFirst()
                    .orElseGet(() -> RunIdentity.seriesOf(started.inventory()));
        } catch (StoreException e) {
            notices.error(e.why());
            return RunIdentity.seriesOf(started.inventory());
        }
    }

    /** Returns the major release of Proxmox VE that each node had in a run; none if the history lacks the run. */
    public Map<String, String> releasesIn(String run) {
        Map<String, String> releases = new HashMap<>();
        try {
            if (store.isPresent()
                    && store.get().findByPrefix(run).stream()
                            .anyMatch(found -> found.counts().isPresent())) {
                store.get()
                        .read(run)
                        .nodes()
                        .forEach(node ->
                                node.facts().ifPresent(facts -> releases.put(node.name(), facts.majorRelease())));
            }
        } catch (StoreException e) {
            notices.error(e.why());
        }
        return releases;
    }

    /** Returns the approval of a series, or else that of the complete scans of the same inventory. */
    public static Optional<Approval> approval(Store store, Series series) throws StoreException {
        Optional<Approval> own = store.approved(series);
        return own.isPresent() ? own : store.approved(series.complete());
    }

    private Approval approved(Series series) throws StoreException {
        return approval(archive.store(), series)
                .orElseThrow(() -> new UsageError(
                        "no approved run in series '%s'; run a scan, then approve it: holdfast approve last --why '…'"
                                .formatted(Clean.line(series.text(), TextSize.VALUE))));
    }

    private Run named(String wanted) throws StoreException {
        if (isFile(wanted)) {
            return inStoredSeries(report(Path.of(wanted), new JsonReader.BatchReader()));
        }
        return archive.store().read(wanted);
    }

    /** A report shortens the paths by which the history knows the run's series. */
    private Run inStoredSeries(Run run) throws StoreException {
        if (!isStored(run)) {
            return run;
        }
        Series series = archive.store().findByPrefix(run.id()).getLast().series();
        Run.Context context = run.context();
        return run.with(context.withSources(context.inventory(), context.limit(), series));
    }

    /**
     * Reads a run from a JSON report.
     *
     * @throws UsageError if the file is not a valid report
     */
    public static Run report(Path file, JsonReader.BatchReader reports) {
        try (Reader text = TextFile.open(file)) {
            return ReportPaths.restored(reports.run(text));
        } catch (IOException e) {
            throw new UsageError("cannot read %s as a JSON report".formatted(file));
        } catch (JsonReader.InvalidReportException e) {
            throw new UsageError("%s is not a valid JSON report: %s".formatted(file, e.why()));
        } catch (OutOfMemoryError e) {
            // The size of the file does not show this in advance, because equal findings are held only once.
            throw new UsageError("%s is too large to read; if it is a report of holdfast, %s"
                    .formatted(file, MemoryAdvice.largerHeap()));
        }
    }

    /** Whether the name refers to a JSON report instead of a stored run. */
    public static boolean isFile(String wanted) {
        return wanted.contains("/") || wanted.endsWith(".json");
    }

    /**
     * Resolves a run in any series.
     *
     * @param wanted as in {@link #reference}; in a project, {@code last} and {@code approved} are among its own runs
     */
    public Run run(String wanted) {
        try {
            return switch (wanted) {
                case LAST -> lastScan();
                case APPROVED -> lastApproved();
                default -> named(wanted);
            };
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    private Run lastScan() throws StoreException {
        List<StoredRun> newest =
                archive.store().list(RunFilter.ALL.ofCommand("scan").newest(1));
        Optional<ProjectRuns> project = ProjectRuns.here(notices.environment());
        if (project.isEmpty()) {
            if (newest.isEmpty()) {
                throw new UsageError("no scans are stored yet; run one with: holdfast scan -i INVENTORY");
            }
            return archive.store().read(newest.getLast().id());
        }
        Run own = project.get()
                .lastScan(archive.store())
                .orElseThrow(
                        () -> new UsageError(
                                "this project has no stored scan; run 'holdfast scan', or specify an ID from 'holdfast history'"));
        StoredRun latest = newest.getLast();
        if (!latest.id().equals(own.id())) {
            notices.accept("using this project's latest scan; the later scan %s belongs to %s"
                    .formatted(latest.id(), latest.series().fleet()));
        }
        return own;
    }

    private Run lastApproved() throws StoreException {
        List<StoredRun> approved = archive.store().list(RunFilter.ALL).stream()
                .filter(run -> run.approval().isPresent())
                .sorted(Comparator.comparing(run -> run.approval().orElseThrow().at()))
                .toList();
        Optional<ProjectRuns> project = ProjectRuns.here(notices.environment());
        if (project.isPresent()) {
            return project.get()
                    .last(archive.store(), approved)
                    .orElseThrow(
                            () -> new UsageError(
                                    "no run of this project has been approved; approve one with: holdfast approve RUN --why '…'"));
        }
        if (approved.isEmpty()) {
            throw new UsageError("no run has been approved; approve one with: holdfast approve RUN --why '…'");
        }
        return archive.store().read(approved.getLast().id());
    }
}
