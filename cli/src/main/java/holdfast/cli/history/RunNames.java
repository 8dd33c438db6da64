package holdfast.cli.history;

import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.StoreOptions;
import holdfast.journal.JournalException;
import holdfast.journal.RecordedRun;
import holdfast.store.Filter;
import holdfast.store.Store;
import holdfast.store.StoreAddress;
import holdfast.store.StoreException;
import holdfast.store.StoredRun;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The names of runs, for shell completion. */
public final class RunNames {

    private static final int MOST = 50;

    private RunNames() {}

    /** With what each was, the newest first. */
    public static Map<String, String> newest(Environment environment) {
        Map<String, String> names = new LinkedHashMap<>();
        names.put(RunLookup.LAST, "the newest");
        List<StoredRun> stored = stored(environment);
        List<HistoryEntry> entries = HistoryEntry.of(recorded(environment), stored);
        for (HistoryEntry entry : entries.reversed()) {
            names.put(
                    entry.id(),
                    "%s%s of %s"
                            .formatted(
                                    entry.command(),
                                    entry.check() ? " --check" : "",
                                    entry.startedAt().truncatedTo(ChronoUnit.MINUTES)));
        }
        return names;
    }

    /** Those that changed something, the newest first: the others leave nothing to undo. */
    public static Map<String, String> changing(Environment environment) {
        Map<String, String> names = new LinkedHashMap<>();
        names.put(RunLookup.LAST, "the newest that changed something");
        for (RecordedRun.Summary run : recorded(environment).reversed()) {
            if (!run.started().check()) {
                names.put(
                        run.started().run(),
                        "%s of %s"
                                .formatted(
                                        run.started().command(),
                                        run.started().at().truncatedTo(ChronoUnit.MINUTES)));
            }
        }
        return names;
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
            // Nobody who presses a key waits for a server.
            if (options.none() || !(options.address() instanceof StoreAddress.File)) {
                return List.of();
            }
            Optional<Store> store = options.existing();
            if (store.isEmpty()) {
                return List.of();
            }
            try (Store open = store.get()) {
                return open.list(new Filter(Optional.empty(), Optional.empty(), Optional.empty(), MOST));
            }
        } catch (StoreException | UsageError e) {
            return List.of();
        }
    }
}
