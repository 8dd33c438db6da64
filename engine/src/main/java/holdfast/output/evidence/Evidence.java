package holdfast.output.evidence;

import holdfast.audit.query.RecordsPoll;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.TrendPoint;
import holdfast.base.text.Plural;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.output.store.Approval;
import holdfast.output.store.Chronology;
import holdfast.output.store.RunReader;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What the history and the journals hold about one fleet during a period. */
public final class Evidence {

    /** How much of the fleet the history has for a day, best first. */
    public enum Day {
        COMPLETE("complete scan"),
        PARTIAL("incomplete scan"),
        LOST("run pruned or corrupt"),
        NONE("no scan");

        final String label;

        Day(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    /**
     * The runs to read.
     *
     * @param fleet the {@link Series#fleet}, whose runs are included whatever hosts and checks they selected
     */
    public record Selection(Period period, String fleet) {
        private boolean includes(Series series) {
            return series.fleet().equals(fleet);
        }
    }

    private static final DateTimeFormatter RUN_TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final int MAX_NAMED_RUNS = 200;

    final Selection selection;
    final Period period;
    final FleetRecord fleet;
    final List<Approval> approvals = new ArrayList<>();
    final List<ChangingRun> changes = new ArrayList<>();

    /** The IDs of the runs with {@code --check}, which changed nothing. */
    final Set<String> dryRuns = new HashSet<>();

    /** What the history does not contain, as sentences. */
    final List<String> omissions = new ArrayList<>();

    final PolicyPeriods policies = new PolicyPeriods();

    /** The index of the day of the fleet's very first scan; 0 if that may have been before the period. */
    int firstDay;

    private final Day[] days;

    private Evidence(Selection selection) {
        this.selection = selection;
        this.period = selection.period();
        this.fleet = new FleetRecord(period);
        this.days = new Day[period.days()];
        Arrays.fill(days, Day.NONE);
    }

    /** Reads the period. A corrupt run or journal is an omission, not an error. */
    public static Evidence read(Store store, Chronology history, JournalDirectory journals, Selection selection)
            throws JournalException, StoreException {
        Evidence evidence = new Evidence(selection);
        history.pruned().stream().flatMap(id -> started(id).stream()).forEach(evidence.fleet.lost::add);
        try (RunReader runs = store.reader()) {
            evidence.readScans(store, runs, scans(history, selection));
        }
        evidence.readChanges(history, journals);
        history.approvals().stream()
                .filter(approval -> selection.includes(approval.series()) && evidence.period.contains(approval.at()))
                .forEach(evidence.approvals::add);
        evidence.notePruned(history);
        return evidence;
    }

    /** The fleet's runs with findings, in and outside the period. A fix ends with a scan. */
    public static List<StoredRun> scans(Chronology history, Selection selection) {
        return history.runs().stream()
                .filter(run -> run.command().matches("scan|fix")
                        && run.counts().isPresent()
                        && selection.includes(run.series()))
                .sorted(Comparator.comparing(StoredRun::startedAt))
                .toList();
    }

    private void readScans(Store store, RunReader runs, List<StoredRun> all) throws StoreException {
        firstDay = Stream.concat(all.stream().map(StoredRun::startedAt), fleet.lost.tailSet(Instant.EPOCH).stream())
                .min(Comparator.naturalOrder())
                .filter(period::contains)
                .map(at -> period.index(Period.day(at)))
                .orElse(0);
        List<String> corrupt = new ArrayList<>();
        Map<Series, StoredRun> earlier = new LinkedHashMap<>();
        all.stream()
                .filter(run -> run.command().equals("scan")
                        && Period.day(run.startedAt()).isBefore(period.from()))
                .filter(run -> run.series().isComplete())
                .forEach(run -> {
                    earlier.remove(run.series());
                    earlier.put(run.series(), run);
                });
        earlier.values().forEach(run -> read(runs, run, corrupt).ifPresent(fleet::precededBy));
        for (StoredRun stored : all) {
            if (period.contains(stored.startedAt())) {
                Optional<Run> run = read(runs, stored, corrupt);
                if (run.isPresent()) {
                    fleet.add(run.get());
                    policies.add(fleet.scans.getLast(), store.policy(stored.id()));
                }
                mark(
                        stored.startedAt(),
                        run.isEmpty() ? Day.LOST : isComplete(fleet.scans.getLast()) ? Day.COMPLETE : Day.PARTIAL);
            }
        }
        policies.omission().ifPresent(omissions::add);
        if (!corrupt.isEmpty()) {
            omissions.add("%s could not be read: %s."
                    .formatted(Plural.count(corrupt.size(), "run"), Plural.list(corrupt, 10)));
        }
        if (!fleet.withoutValues.isEmpty()) {
            omissions.add("On %s (%s), some passes have no observed values, because the scans did not record them."
                    .formatted(
                            Plural.count(fleet.withoutValues.cardinality(), "day"),
                            new Period(
                                    period.get(fleet.withoutValues.nextSetBit(0)),
                                    period.get(fleet.withoutValues.length() - 1))));
        }
    }

    private static boolean isComplete(FleetRecord.Scan scan) {
        return !scan.isPartial() && scan.unread() == 0;
    }

    private Optional<Run> read(RunReader runs, StoredRun run, List<String> corrupt) {
        try {
            return Optional.of(runs.read(run.id()));
        } catch (StoreException e) {
            corrupt.add(run.id());
            fleet.lost.add(run.startedAt());
            return Optional.empty();
        }
    }

    private void readChanges(Chronology history, JournalDirectory journals) throws JournalException {
        Map<String, StoredRun> stored = new LinkedHashMap<>();
        history.runs().stream()
                .filter(run -> run.journal().isPresent() && period.contains(run.startedAt()))
                .forEach(run -> stored.put(run.id(), run));
        List<String> others = new ArrayList<>();
        for (RecordedRun.Summary summary : journals.all(broken -> {})) {
            StoredRun run = stored.remove(summary.id());
            Entry.Started started = summary.started();
            if (started.check()) {
                dryRuns.add(summary.id());
            }
            if (!period.contains(started.at()) || started.check()) {
                continue;
            }
            // Only a scan and a fix take --series, a token run has no series, and a killed run is not in the history.
            if ((run != null && selection.includes(run.series()))
                    || started.inventory().stream().anyMatch(this::isInventory)) {
                Optional.of(ChangingRun.of(journals.read(summary.id()), run != null, changes))
                        .filter(change -> !change.targets().isEmpty())
                        .ifPresent(changes::add);
            } else if (run == null || !isOfAnotherProject(run)) {
                others.add(summary.id());
            }
        }
        stored.keySet().removeAll(fleet.idleFixes);
        List<ChangingRun> foreign = new ArrayList<>();
        for (StoredRun run : stored.values()) {
            if (selection.includes(run.series()) || isInventory(run.series().fleet())) {
                foreign.add(ChangingRun.of(run));
            } else if (!isOfAnotherProject(run)) {
                others.add(run.id());
            }
        }
        if (!others.isEmpty()) {
            omissions.add("%s of this period had another or an unknown inventory, and %s left out."
                    .formatted(Plural.count(others.size(), "change"), Plural.of(others.size(), "is", "are")));
        }
        changes.addAll(foreign);
        changes.sort(Comparator.comparing(ChangingRun::at));
        if (!foreign.isEmpty()) {
            omissions.add(
                    "The content, reason and outcome of %s are missing. Their journals are on another machine, deleted or corrupt."
                            .formatted(Plural.count(foreign.size(), "change")));
        }
    }

    /** A project's series has a name. One that is a path can be this fleet's in another checkout. */
    private boolean isOfAnotherProject(StoredRun run) {
        return Stream.of(run.series().fleet(), selection.fleet()).allMatch(name -> name.matches("\\w[^,]*"));
    }

    /** A scan stores its inventory as it was typed, and a journal has the absolute path. */
    private boolean isInventory(String absolute) {
        return fleet.scans.stream()
                .flatMap(scan -> scan.context().inventory().stream())
                .map(typed -> typed.replaceFirst("^(\\.\\.?/)+", ""))
                .anyMatch(typed -> absolute.equals(typed)
                        || (!selection.fleet().startsWith("/") && absolute.endsWith("/" + typed))
                        || absolute.equals(selection.fleet()));
    }

    private void notePruned(Chronology history) {
        List<Instant> pruned = history.pruned().stream()
                .flatMap(id -> started(id).stream())
                .filter(period::contains)
                .sorted()
                .toList();
        pruned.forEach(at -> mark(at, Day.LOST));
        if (!pruned.isEmpty()) {
            omissions.add("%s of %s %s pruned. The history does not record which fleet a pruned run belonged to."
                    .formatted(
                            Plural.count(pruned.size(), "run"),
                            new Period(Period.day(pruned.getFirst()), Period.day(pruned.getLast())),
                            Plural.of(pruned.size(), "was", "were")));
        }
        if (history.corrupt() > 0) {
            omissions.add("%s of the history %s corrupt, and may belong to this period."
                    .formatted(
                            Plural.count(history.corrupt(), "entry", "entries"),
                            Plural.of(history.corrupt(), "is", "are")));
        }
    }

    /** Only the id of a pruned run is left. It starts with the time. */
    private static Optional<Instant> started(String id) {
        try {
            return Optional.of(RUN_TIME.parse(id.replaceFirst("-.*", ""), Instant::from));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private void mark(Instant at, Day day) {
        int index = period.index(Period.day(at));
        days[index] = day.compareTo(days[index]) < 0 ? day : days[index];
    }

    Day day(int index) {
        return days[index];
    }

    boolean wasScanned(int index) {
        return days[index] == Day.COMPLETE || days[index] == Day.PARTIAL;
    }

    long count(Day day) {
        return Stream.of(days).filter(day::equals).count();
    }

    /** Notes the runs of the period that the nodes have a record of, and that the archive lacks. */
    public void compareWith(RecordsPoll recorded) {
        Set<String> included = new HashSet<>();
        changes.forEach(change -> included.add(change.run()));
        fleet.scans.forEach(scan -> included.add(scan.id()));
        Map<String, String> lacking = new TreeMap<>();
        recorded.nodes().stream()
                .flatMap(node -> node.records().stream())
                .filter(run -> !included.contains(run.run()))
                .filter(run -> started(run.run()).filter(period::contains).isPresent())
                .forEach(run ->
                        lacking.put(run.run(), "%s (%s by %s)".formatted(run.run(), run.command(), run.operator())));
        if (!lacking.isEmpty()) {
            omissions.add(
                    "The nodes have records of %s that this history lacks, so the results here can be outdated: %s."
                            .formatted(
                                    Plural.count(lacking.size(), "run"),
                                    Plural.list(lacking.values(), MAX_NAMED_RUNS)));
        }
        if (!recorded.unread().isEmpty()) {
            omissions.add("The records of %s could not be read, so further runs may be missing."
                    .formatted(Plural.list(recorded.unread().keySet(), 10)));
        }
    }

    /** Notes that other machines may have changed the fleet. */
    public void noteUncompared() {
        omissions.add(
                "This history has only the runs of one machine, and was not compared with the nodes' records (--from-nodes).");
    }

    /** A line for the operator. */
    public String summary() {
        long fixes = fleet.scans.stream()
                .filter(scan -> scan.command().equals("fix") && !dryRuns.contains(scan.id()))
                .count();
        return "%s of %s on %d of %s, with %s"
                .formatted(
                        TrendPoint.count(fleet.scans.size(), fixes),
                        Plural.count(fleet.nodes.size(), "node"),
                        count(Day.COMPLETE) + count(Day.PARTIAL),
                        Plural.count(period.days(), "day"),
                        Plural.count(fleet.failures().count(), "failure"));
    }

    public List<String> omissions() {
        return List.copyOf(omissions);
    }

    /** Returns the series without its options. */
    public String fleetName() {
        return selection.fleet();
    }
}
