package holdfast.cli.history;

import holdfast.access.ApiUse;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.drift.Drift;
import holdfast.inventory.Division;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.journal.JournalEnd;
import holdfast.journal.JournalException;
import holdfast.memory.KnownClusters;
import holdfast.memory.Memory;
import holdfast.report.ReportFormat;
import holdfast.report.Reported;
import holdfast.report.json.JsonReader;
import holdfast.result.Merge;
import holdfast.result.Run;
import holdfast.result.Shard;
import holdfast.result.TrendPoint;
import holdfast.store.Approval;
import holdfast.store.Filter;
import holdfast.store.Round;
import holdfast.store.Store;
import holdfast.store.StoreException;
import holdfast.store.StoredRun;
import holdfast.store.Unfinished;
import holdfast.text.Clean;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The stored runs, for one command. Where nobody asked for a certain store and the usual one cannot be used, a run goes
 * on without it, and that is told; whoever named a store, or needs it for what he asked, gets no run without it.
 */
public final class Archive implements AutoCloseable {

    /** What runs are found by, beside their ids. */
    public static final String LAST = "last";

    static final String APPROVED = "approved";

    /** How many runs a report's trend shows. */
    private static final int TREND = 60;

    private final Optional<Store> store;
    private final Notices notices;
    private final boolean counted;
    private boolean broken;
    private boolean incomplete;

    /** @param counted whether somebody relies on it, so that a run which cannot be stored is a failure */
    private Archive(Optional<Store> store, Notices notices, boolean counted) {
        this.store = store;
        this.notices = notices;
        this.counted = counted;
    }

    /**
     * The store that was asked for, or the usual one.
     *
     * @param needed whether what was asked for cannot be done without it
     * @throws UsageError when a store that was named or is needed cannot be used
     */
    public static Archive open(StoreOptions options, boolean needed, Notices notices) {
        if (options.none()) {
            if (needed) {
                throw new UsageError("--store none keeps nothing, and what you ask for needs the runs before");
            }
            return new Archive(Optional.empty(), notices, false);
        }
        try {
            return new Archive(Optional.of(options.open()), notices, needed || options.named());
        } catch (StoreException | UsageError e) {
            String why = e instanceof StoreException broken ? broken.why() : String.valueOf(e.getMessage());
            if (needed || options.named()) {
                throw new UsageError(why);
            }
            notices.trouble("this run will not be stored (--store none says that it need not be): " + why);
            return new Archive(Optional.empty(), notices, false);
        }
    }

    /**
     * The store that was asked for, or the usual one, for a verb that only reads: none is made.
     *
     * @param wanted the runs that it is opened for; reports in files need no store
     * @throws UsageError when there is none, or it cannot be used
     */
    public static Archive existing(StoreOptions options, Notices notices, String... wanted) {
        boolean onlyFiles = wanted.length > 0 && Stream.of(wanted).allMatch(Archive::isFile);
        if (onlyFiles && (options.none() || !options.address().exists())) {
            return new Archive(Optional.empty(), notices, false);
        }
        if (!options.none() && !options.address().exists()) {
            throw new UsageError("there is no history in %s: runs are stored by 'holdfast scan'"
                    .formatted(Clean.line(options.address().text(), 300)));
        }
        return open(options, true, notices);
    }

    @Override
    public void close() {
        try {
            if (store.isPresent()) {
                store.get().close();
            }
        } catch (StoreException e) {
            // What was added is committed already.
            notices.trouble(e.why());
        }
    }

    /** The store; only where it was needed. */
    public Store store() {
        return store.orElseThrow(() -> new UsageError("there is no store"));
    }

    /** Whether a run that somebody relies on finding here could not be stored, or lacks what its shards should have told. */
    public boolean broken() {
        return incomplete || (counted && broken);
    }

    // ------------------------------------------------------------------ what was before

    /** A run that others are compared with, and what it was looked up as. */
    public record Former(Run run, String what) {

        /** What it tells of a shard's hosts. */
        public Former only(List<Host> hosts) {
            return new Former(run.only(hosts.stream().map(Host::name).collect(Collectors.toSet())), what);
        }
    }

    /**
     * The run that somebody means.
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
                            : Optional.of(new Former(store().read(last.get().id()), "the last run"));
                }
                case APPROVED ->
                    Optional.of(new Former(store().read(approved(series).run()), "the approved run"));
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
     * The run that somebody wants to compare a run with: {@code last} is the scan before it, {@code approved} the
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
                    store().latest(run.context().series(), Optional.of("scan"), Optional.of(run.id()));
            return former.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Former(store().read(former.get().id()), "the run before"));
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    /** Whether it came out of this store, or went into it; a report may be of another one. */
    private boolean isStored(Run run) throws StoreException {
        return store.isPresent()
                && run.id().matches("[0-9A-Za-z][0-9A-Za-z-]{0,63}")
                && store.get().beginning(run.id()).stream()
                        .anyMatch(stored -> stored.id().equals(run.id()));
    }

    /** The approved run of the series; where it has none, that of the whole inventory. */
    private Approval approved(String series) throws StoreException {
        Optional<Approval> own = store().approved(series);
        if (own.isPresent()) {
            return own.get();
        }
        String inventory = RunOptions.wholeOf(series);
        return store().approved(inventory)
                .orElseThrow(() -> new UsageError(
                        "no run of this inventory is approved: scan it, and approve the run with: holdfast approve last --why '…' (of the series '%s')"
                                .formatted(Clean.line(series, 300))));
    }

    private Run named(String wanted) throws StoreException {
        if (isFile(wanted)) {
            return report(Path.of(wanted), new JsonReader.Reports());
        }
        return store().read(wanted);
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

    /** Whether somebody means a JSON report, and no stored run. */
    public static boolean isFile(String wanted) {
        return wanted.contains("/") || wanted.endsWith(".json");
    }

    /**
     * The run that somebody means, whatever series it is of.
     *
     * @param wanted as in {@link #former}; {@code last} is the last run of all
     */
    public Run run(String wanted) {
        try {
            return switch (wanted) {
                case LAST -> {
                    List<StoredRun> newest =
                            store().list(Filter.ALL.ofCommand("scan").newest(1));
                    if (newest.isEmpty()) {
                        throw new UsageError("no scan is stored yet; make one with: holdfast scan -i INVENTORY");
                    }
                    yield store().read(newest.getLast().id());
                }
                case APPROVED -> {
                    StoredRun approved = store().list(Filter.ALL).stream()
                            .filter(run -> run.approval().isPresent())
                            .max(Comparator.comparing(
                                    run -> run.approval().orElseThrow().at()))
                            .orElseThrow(() -> new UsageError(
                                    "no run is approved; approve one with: holdfast approve RUN --why '…'"));
                    yield store().read(approved.id());
                }
                default -> named(wanted);
            };
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    // ------------------------------------------------------------------ what is now

    /**
     * Stores a run. What goes wrong is told; the run's result is not lost for it.
     *
     * @param journal the id of its journal, where it has one
     */
    public void keep(Run run, Optional<String> journal) {
        keep(journal, (open, end) -> open.add(run, end));
    }

    /** Stores that something was done which has a journal and no findings. */
    public void keepOperation(Run run, String journal) {
        keep(Optional.of(journal), (open, end) -> open.addWithoutReport(run, end));
    }

    private interface Addition {
        void to(Store open, Optional<JournalEnd> end) throws StoreException;
    }

    private void keep(Optional<String> journal, Addition addition) {
        if (store.isEmpty()) {
            return;
        }
        try {
            Optional<JournalEnd> end = journal.isEmpty()
                    ? Optional.empty()
                    : Optional.of(notices.environment().runs().end(journal.get()));
            addition.to(store.get(), end);
        } catch (JournalException e) {
            broken = true;
            notices.trouble("the run could not be stored, since its journal cannot be read back: " + e.why());
        } catch (StoreException e) {
            broken = true;
            notices.trouble("the run could not be stored: " + e.why());
        }
    }

    /**
     * Begins a shard: which host belongs to which, as the first of the round said by the clusters that were found before.
     *
     * @throws UsageError when the shards could not agree
     */
    public Division begin(Round round, Shard shard, List<Host> hosts, Inventory inventory) {
        Function<KnownClusters, Division> made = known -> Division.of(
                hosts.stream().map(Host::name).toList(), inventory.groups().values(), known, round.shards());
        if (store.isEmpty()) {
            return made.apply(KnownClusters.NONE);
        }
        try {
            store.get()
                    .unfinished(round, notices.environment().now())
                    .ifPresent(before -> notices.trouble(left(before)));
            return Division.read(
                    store.get()
                            .begin(
                                    round,
                                    shard.number(),
                                    notices.environment().now(),
                                    known -> made.apply(known).text()),
                    round.shards());
        } catch (StoreException e) {
            throw new UsageError("the shards cannot agree which hosts are whose: " + e.why());
        }
    }

    private static String left(Unfinished before) {
        Round round = before.round();
        List<Integer> missing = IntStream.rangeClosed(1, round.shards())
                .filter(number -> !before.present().contains(number))
                .boxed()
                .toList();
        return "the %d shards that began on %s%s are in no run of the history: %s"
                .formatted(
                        round.shards(),
                        before.began().truncatedTo(ChronoUnit.SECONDS),
                        round.name().isEmpty() ? "" : " with --round " + Clean.line(round.name(), 100),
                        missing.isEmpty()
                                ? "they could not be put together"
                                : "%s %s never ended, or could not be stored"
                                        .formatted(missing.size() == 1 ? "shard" : "shards", ranges(missing)));
    }

    /**
     * What became of a shard's part.
     *
     * @param whole the whole run, from the shard that was the last
     * @param trouble why it is not stored, or the whole run not complete
     */
    public record Kept(Optional<Run> whole, Optional<String> trouble) {

        private static final Kept NOTHING_YET = new Kept(Optional.empty(), Optional.empty());
    }

    /**
     * Stores what a shard found, and the whole run where it was the last one. What goes wrong is told; the shard's result
     * is not lost for it.
     */
    public Kept keepPart(Round round, Shard shard, Run part, Merge.Checks checks) {
        if (store.isEmpty()) {
            return Kept.NOTHING_YET;
        }
        try {
            Store open = store.get();
            List<Integer> missing = open.addPart(
                    round, shard.number(), part, notices.environment().now());
            if (!missing.isEmpty()) {
                notices.accept("shard %s is stored; for the whole run the history waits for %s: %s"
                        .formatted(
                                shard.label(),
                                missing.size() == 1 ? "one more shard" : "more shards",
                                ranges(missing)));
                return Kept.NOTHING_YET;
            }
            List<String> split = new ArrayList<>();
            List<String> lacking = new ArrayList<>();
            Optional<Store.Joined> joined = open.join(
                    round,
                    parts -> {
                        Merge merge = Merge.of(parts, checks);
                        split.addAll(merge.split());
                        mismatch(parts).ifPresent(lacking::add);
                        return merge.run();
                    },
                    notices.environment().now());
            if (joined.isEmpty()) {
                return Kept.NOTHING_YET;
            }
            Run run = joined.get().run();
            notices.accept("all %d shards are there: the history has them as run %s of %d %s"
                    .formatted(
                            shard.count(),
                            run.id(),
                            run.nodes().size(),
                            run.nodes().size() == 1 ? "node" : "nodes"));
            if (!split.isEmpty()) {
                // Each part may have passed: no other shard's exit code tells it.
                incomplete = true;
                notices.trouble(apart(split));
            }
            joined.get().trouble().ifPresent(trouble -> {
                broken = true;
                notices.trouble(trouble.why());
            });
            Optional<String> trouble = lacking.stream()
                    .findFirst()
                    .map(why -> "the shards of run %s do not make a whole one: %s".formatted(run.id(), why));
            trouble.ifPresent(why -> {
                incomplete = true;
                notices.trouble(why);
            });
            return new Kept(Optional.of(run), trouble);
        } catch (StoreException e) {
            broken = true;
            String why = "shard %s could not be stored, run it again: %s".formatted(shard.label(), e.why());
            notices.trouble(why);
            return new Kept(Optional.empty(), Optional.of(why));
        }
    }

    private static Optional<String> mismatch(List<Run> parts) {
        Map<String, Run> named = new LinkedHashMap<>();
        parts.forEach(part ->
                named.put("shard " + part.context().shard().map(Shard::label).orElse("?"), part));
        return Merge.mismatch(named);
    }

    /** What is said of clusters that nobody knew when the hosts were divided. */
    public static String apart(List<String> clusters) {
        return ("the members of %s%s were asked in different shards, so some of what they say together is unknown: "
                        + "a group of its own in the inventory, or an earlier run of the same hosts and checks in the --store of all shards, keeps a cluster together")
                .formatted(
                        String.join(", ", clusters.stream().limit(5).toList()),
                        clusters.size() > 5 ? " and %d more clusters".formatted(clusters.size() - 5) : "");
    }

    /** Such as {@code 1, 4-7}. */
    static String ranges(List<Integer> numbers) {
        List<String> ranges = new ArrayList<>();
        for (int from = 0; from < numbers.size(); ) {
            int to = from;
            while (to + 1 < numbers.size() && numbers.get(to + 1) == numbers.get(to) + 1) {
                to++;
            }
            ranges.add(from == to ? "" + numbers.get(from) : numbers.get(from) + "-" + numbers.get(to));
            from = to + 1;
        }
        return String.join(", ", ranges);
    }

    /**
     * What earlier scans left for one that is made now.
     *
     * @param deep whether cached results are ignored
     */
    public StoredPast past(boolean deep) {
        return new StoredPast(store, notices, deep);
    }

    /** Remembers who used the API of each cluster, for the scans to come. */
    public void remember(Map<String, ApiUse> uses) {
        if (store.isEmpty() || uses.isEmpty()) {
            return;
        }
        Map<String, UnaryOperator<Memory>> seen = new HashMap<>();
        uses.forEach((cluster, use) -> seen.put(cluster, use::after));
        try {
            store.get().remember(seen);
        } catch (StoreException e) {
            broken = true;
            notices.trouble("who used the API could not be stored: " + e.why());
        }
    }

    /** Everything that a report of this format says of a run; JSON has the run alone, and nothing more is read for it. */
    public Reported reported(Run run, Optional<Drift> drift, ReportFormat format) {
        return format == ReportFormat.JSON
                ? new Reported(run, drift, List.of(), Map.of())
                : new Reported(run, drift, trend(run), CheckPages.of(run.checks()));
    }

    /** The same of a run that was never stored. */
    public static Reported reported(Run run, ReportFormat format) {
        return new Reported(
                run, Optional.empty(), List.of(), format == ReportFormat.JSON ? Map.of() : CheckPages.of(run.checks()));
    }

    private List<TrendPoint> trend(Run run) {
        try {
            if (!isStored(run)) {
                return List.of();
            }
            return store().trend(run.context().series(), Optional.of(run.id()), TREND);
        } catch (StoreException e) {
            notices.trouble("the trend could not be read: " + e.why());
            return List.of();
        }
    }
}
