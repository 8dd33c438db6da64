package holdfast.cli.history;

import holdfast.access.ApiUse;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.StoreOptions;
import holdfast.journal.JournalEnd;
import holdfast.journal.JournalException;
import holdfast.memory.Memory;
import holdfast.result.Run;
import holdfast.store.Store;
import holdfast.store.StoreException;
import holdfast.text.Clean;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The stored runs, for one command. Where nobody asked for a certain store and the usual one cannot be used, a run goes
 * on without it, and that is told; whoever named a store, or needs it for what he asked, gets no run without it.
 */
public final class Archive implements AutoCloseable {

    private final Optional<Store> store;
    private final Notices notices;
    private final boolean counted;
    private boolean broken;
    private boolean incomplete;

    /** @param counted whether the caller relies on it, so that a run which cannot be stored is a failure */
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
        boolean onlyFiles = wanted.length > 0 && Stream.of(wanted).allMatch(RunLookup::isFile);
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

    /** Whether a run that has to be stored could not be stored, or lacks what its shards should have told. */
    public boolean broken() {
        return incomplete || (counted && broken);
    }

    void markBroken() {
        broken = true;
    }

    void markIncomplete() {
        incomplete = true;
    }

    Notices notices() {
        return notices;
    }

    public RunLookup runs() {
        return new RunLookup(this, store, notices);
    }

    public ShardedRun shards() {
        return new ShardedRun(this, store, notices);
    }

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
            store.get().uses().remember(seen, notices.environment().now());
        } catch (StoreException e) {
            broken = true;
            notices.trouble("who used the API could not be stored: " + e.why());
        }
    }
}
