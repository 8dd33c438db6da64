package holdfast.cli.history;

import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.RunOptions;
import holdfast.inventory.Host;
import holdfast.report.json.JsonReader;
import holdfast.result.Run;
import holdfast.store.Approval;
import holdfast.store.Filter;
import holdfast.store.Store;
import holdfast.store.StoreException;
import holdfast.store.StoredRun;
import holdfast.text.Clean;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the run that a command line names: by id, as last or approved, or in a JSON report. */
public final class RunLookup {

    /** What runs are found by, beside their ids. */
    public static final String LAST = "last";

    static final String APPROVED = "approved";

    private final Archive archive;
    private final Optional<Store> store;
    private final Notices notices;

    RunLookup(Archive archive, Optional<Store> store, Notices notices) {
        this.archive = archive;
        this.store = store;
        this.notices = notices;
    }

    /** A run that others are compared with, and what it was looked up as. */
    public record Former(Run run, String what) {

        /** What it tells of a shard's hosts. */
        public Former only(List<Host> hosts) {
            return new Former(run.only(hosts.stream().map(Host::name).collect(Collectors.toSet())), what);
        }
    }

    /**
     * The run that this name refers to.
     *
     * @param wanted {@code last}, {@code approved}, an id or the beginning of one, or a JSON report
     * @param series the runs that last and approved are looked for among
     * @return empty where there is no last run yet
     * @throws UsageError when there is no such run
     */
    public Optional<Former> former(String wanted, String series) {
        try {
            return switch (wanted) {
                case LAST -> {
                    Optional<StoredRun> last = last(series);
                    yield last.isEmpty()
                            ? Optional.empty()
                            : Optional.of(
                                    new Former(archive.store().read(last.get().id()), "the last run"));
                }
                case APPROVED ->
                    Optional.of(new Former(archive.store().read(approved(series).run()), "the approved run"));
                default -> Optional.of(new Former(named(wanted), ""));
            };
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    /** The last run of the series, where it can be read: a scan that is made loses nothing for it. */
    public Optional<Former> lastOf(String series) {
        try {
            return former(LAST, series);
        } catch (UsageError e) {
            notices.trouble("there is nothing to compare with: " + e.why());
            return Optional.empty();
        }
    }

    /** The last scan of the series. */
    private Optional<StoredRun> last(String series) {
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
    public Former comparedWith(String wanted, Run run) {
        return switch (wanted) {
            case LAST ->
                before(run)
                        .orElseThrow(() -> new UsageError(
                                "there is no scan before %s of the same hosts and checks".formatted(run.id())));
            case APPROVED -> former(wanted, run.context().series()).orElseThrow();
            default -> new Former(run(wanted), "");
        };
    }

    /** The scan before this one, of its series. */
    public Optional<Former> before(Run run) {
        try {
            if (!isStored(run)) {
                return Optional.empty();
            }
            Optional<StoredRun> former =
                    archive.store().latest(run.context().series(), Optional.of("scan"), Optional.of(run.id()));
            return former.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Former(archive.store().read(former.get().id()), "the run before"));
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    /** Whether it came out of this store, or went into it; a report may be of another one. */
    boolean isStored(Run run) throws StoreException {
        return store.isPresent()
                && run.id().matches("[0-9A-Za-z][0-9A-Za-z-]{0,63}")
                && store.get().beginning(run.id()).stream()
                        .anyMatch(stored -> stored.id().equals(run.id()));
    }

    /** The approved run of the series; where it has none, that of the whole inventory. */
    private Approval approved(String series) throws StoreException {
        Optional<Approval> own = archive.store().approved(series);
        if (own.isPresent()) {
            return own.get();
        }
        String inventory = RunOptions.wholeOf(series);
        return archive.store()
                .approved(inventory)
                .orElseThrow(() -> new UsageError(
                        "no run of this inventory is approved: scan it, and approve the run with: holdfast approve last --why '…' (of the series '%s')"
                                .formatted(Clean.line(series, 300))));
    }

    private Run named(String wanted) throws StoreException {
        if (isFile(wanted)) {
            return report(Path.of(wanted), new JsonReader.Reports());
        }
        return archive.store().read(wanted);
    }

    /**
     * The run of a report in a file.
     *
     * @throws UsageError when it is none
     */
    public static Run report(Path file, JsonReader.Reports reports) {
        try (Reader text = Files.newBufferedReader(file)) {
            return reports.run(text);
        } catch (IOException e) {
            throw new UsageError("%s cannot be read; is it a JSON report?".formatted(file));
        } catch (JsonReader.NoReport e) {
            throw new UsageError("%s is no JSON report: %s".formatted(file, e.why()));
        }
    }

    /** Whether the name refers to a JSON report instead of a stored run. */
    public static boolean isFile(String wanted) {
        return wanted.contains("/") || wanted.endsWith(".json");
    }

    /**
     * The run that this name refers to, in any series.
     *
     * @param wanted as in {@link #former}; {@code last} is the last run of all
     */
    public Run run(String wanted) {
        try {
            return switch (wanted) {
                case LAST -> {
                    List<StoredRun> newest =
                            archive.store().list(Filter.ALL.ofCommand("scan").newest(1));
                    if (newest.isEmpty()) {
                        throw new UsageError("no scan is stored yet; make one with: holdfast scan -i INVENTORY");
                    }
                    yield archive.store().read(newest.getLast().id());
                }
                case APPROVED -> {
                    StoredRun approved = archive.store().list(Filter.ALL).stream()
                            .filter(run -> run.approval().isPresent())
                            .max(Comparator.comparing(
                                    run -> run.approval().orElseThrow().at()))
                            .orElseThrow(() -> new UsageError(
                                    "no run is approved; approve one with: holdfast approve RUN --why '…'"));
                    yield archive.store().read(approved.id());
                }
                default -> named(wanted);
            };
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }
}
