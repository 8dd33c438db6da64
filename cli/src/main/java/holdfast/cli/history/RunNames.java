package holdfast.cli.history;

import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.StoreOptions;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.output.store.RunFilter;
import holdfast.output.store.Store;
import holdfast.output.store.StoreAddress;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The names of runs, for shell completion. */
public final class RunNames {

    private static final int MAX_RUNS = 50;

    private RunNames() {}

    /** Returns the run IDs with descriptions, newest first. */
    public static Map<String, String> newest(Environment environment) {
        Map<String, String> names = new LinkedHashMap<>();
        names.put(RunLookup.LAST, "latest run");
        for (HistoryEntry entry : entries(environment).reversed()) {
            names.put(
                    entry.id(),
                    "%s%s at %s"
                            .formatted(
                                    entry.command(),
                                    entry.check() ? " --check" : "",
                                    entry.startedAt().truncatedTo(ChronoUnit.MINUTES)));
        }
        return names;
    }

    /** Returns the runs that changed something and can be undone, newest first. */
    public static Map<String, String> changing(Environment environment) {
        Map<String, String> names = new LinkedHashMap<>();
        names.put(RunLookup.LAST, "latest run that changed something");
        for (RecordedRun.Summary run : recorded(environment).reversed()) {
            if (!run.started().check()) {
                names.put(
                        run.started().run(),
                        "%s at %s"
                                .formatted(
                                        run.started().command(),
                                        run.started().at().truncatedTo(ChronoUnit.MINUTES)));
            }
        }
        return names;
    }

    private static List<HistoryEntry> entries(Environment environment) {
        List<RecordedRun.Summary> recorded = recorded(environment);
        try {
            return HistoryEntry.of(
                    recorded, stored(environment), RunLock.maintenances(environment, recorded, broken -> {}));
        } catch (JournalException e) {
            return List.of();
        }
    }

    private static List<RecordedRun.Summary> recorded(Environment environment) {
        try {
            return environment.runs().all(broken -> {});
        } catch (JournalException e) {
            return List.of();
        }
    }

    private static List<StoredRun> stored(Environment environment) {
        try {
            StoreOptions options = new StoreOptions(environment);
            // Completion must not wait for a database server.
            if (options.none() || !(options.address() instanceof StoreAddress.File)) {
                return List.of();
            }
            Optional<Store> store = options.existing();
            if (store.isEmpty()) {
                return List.of();
            }
            try (Store open = store.get()) {
                return open.list(new RunFilter(Optional.empty(), Optional.empty(), Optional.empty(), MAX_RUNS));
            }
        } catch (StoreException | UsageError e) {
            return List.of();
        }
    }
}
