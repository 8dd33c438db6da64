package holdfast.cli.history;

import holdfast.audit.result.Run;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.access.ApiUse;
import holdfast.model.policy.PolicyText;
import holdfast.model.record.AccessEvents;
import holdfast.operation.journal.JournalEnd;
import holdfast.operation.journal.JournalException;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ConfigChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One command's access to the history database. If the default database is unavailable, the run continues without it
 * and prints a warning. If the database was specified explicitly or the command requires it, the run fails.
 */
public final class Archive implements AutoCloseable {

    private Optional<Store> store;
    private final Notices notices;
    private final boolean required;
    private boolean broken;
    private boolean incomplete;
    private Optional<String> error = Optional.empty();

    /**
     * Creates the archive.
     *
     * @param required whether failing to store a run makes the command fail
     */
    private Archive(Optional<Store> store, Notices notices, boolean required) {
        this.store = store;
        this.notices = notices;
        this.required = required;
    }

    /**
     * Opens the specified or default database.
     *
     * @param needed whether the command requires it
     * @throws UsageError if a specified or required database is unavailable
     */
    public static Archive open(StoreOptions options, boolean needed, Notices notices) {
        if (options.none()) {
            if (needed) {
                throw new UsageError("this operation requires earlier runs, but --store none disables the history");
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
            notices.error("this run will not be stored (use --store none to suppress this warning): " + why);
            return unavailable(why, notices, false);
        }
    }

    /** Opens the database for a scan that must send its notifications even without it, and is then incomplete. */
    public static Archive forNotifications(StoreOptions options, Notices notices) {
        try {
            return open(options, !options.none(), notices);
        } catch (UsageError e) {
            notices.error("this run will not be stored: " + e.why());
            return unavailable(e.why(), notices, true);
        }
    }

    private static Archive unavailable(String why, Notices notices, boolean required) {
        Archive unavailable = new Archive(Optional.empty(), notices, required);
        unavailable.markBroken();
        unavailable.error = Optional.of(why);
        return unavailable;
    }

    /**
     * Opens the specified or default database for a read-only command, without creating it.
     *
     * @param wanted the requested runs; report files need no database
     * @throws UsageError if the database is missing or unavailable
     */
    public static Archive existing(StoreOptions options, Notices notices, String... wanted) {
        boolean onlyFiles = wanted.length > 0 && Stream.of(wanted).allMatch(RunLookup::isFile);
        if (onlyFiles && (options.none() || !options.address().exists())) {
            return new Archive(Optional.empty(), notices, false);
        }
        if (!options.none() && !options.address().exists()) {
            throw new UsageError("no history found in %s; run 'holdfast scan' first"
                    .formatted(Clean.line(options.address().text(), TextSize.VALUE)));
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
            // Everything added is already committed.
            notices.error(e.why());
        }
    }

    /** Continues without the database, because it cannot be written. */
    public void abandon(String why) {
        close();
        store = Optional.empty();
        broken = true;
        error = Optional.of(why);
    }

    /** Returns the database. Call only if it was opened as required. */
    public Store store() {
        return store.orElseThrow(() -> new UsageError("no history database is available"));
    }

    /** Returns the database, unless it is disabled or could not be opened. */
    public Optional<Store> available() {
        return store;
    }

    /** Why the database could not be opened, or could not store the run. */
    public Optional<String> error() {
        return error;
    }

    /** Whether a run that must be stored could not be stored, or is missing shard results. */
    public boolean broken() {
        return incomplete || (required && broken);
    }

    /** Like {@link #broken}, but also for the default database. Unlike a scan, a change cannot simply be repeated. */
    public boolean lacksRun() {
        return incomplete || broken;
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
     * Stores a run with the policy of its hosts. Errors are reported and do not discard the run's result.
     *
     * @param journal the ID of its journal, if any
     */
    public void save(Run run, List<Host> hosts, Optional<String> journal) {
        save(journal, (open, end) -> open.add(run, end, PolicyText.of(Inventory.policies(hosts))));
    }

    /** Stores an operation that has a journal but no findings. */
    public void saveOperation(Run run, String journal) {
        save(Optional.of(journal), (open, end) -> open.addWithoutReport(run, end));
    }

    private interface Addition {
        void to(Store open, Optional<JournalEnd> end) throws StoreException;
    }

    private void save(Optional<String> journal, Addition addition) {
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
            notices.error("failed to store the run because its journal is unreadable: " + e.why());
        } catch (StoreException e) {
            broken = true;
            error = Optional.of(e.why());
            notices.error("failed to store the run: " + e.why());
        }
    }

    /** Returns the data that earlier scans stored for this one. */
    public StoredScanCache past(CacheUse use) {
        return new StoredScanCache(store, notices, use);
    }

    /** Stores what a run changed, so that later scans do not report it as drift. */
    public void saveConfigChanges(List<ConfigChange> changes) {
        try {
            if (store.isPresent() && !changes.isEmpty()) {
                store.get().configChanges().add(changes, AccessEvents::of);
            }
        } catch (StoreException e) {
            notices.error("cannot store the changed configuration, so config.drift will report it: " + e.why());
        }
    }

    /** Stores each cluster's API usage for later scans. */
    public void saveApiUsage(Map<String, ApiUse> uses) {
        if (store.isEmpty() || uses.isEmpty()) {
            return;
        }
        Map<String, UnaryOperator<ApiUsageHistory>> seen = new HashMap<>();
        uses.forEach((cluster, use) -> seen.put(cluster, use::after));
        try {
            store.get().uses().update(seen, notices.environment().now());
        } catch (StoreException e) {
            broken = true;
            notices.error("failed to store API usage: " + e.why());
        }
    }
}
