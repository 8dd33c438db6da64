package holdfast.cli.history;

import holdfast.cli.console.Notices;
import holdfast.memory.KeptAnswer;
import holdfast.memory.Memory;
import holdfast.run.Past;
import holdfast.store.Store;
import holdfast.store.StoreException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The probe cache and API usage that scans share through the history database. Access is synchronized because a store
 * is not thread-safe. Errors are reported and never stop a scan.
 */
public final class StoredPast implements Past {

    /** The approximate number of bytes written at once, so that an entire fleet's results are never held in memory. */
    private static final int BATCH = 2 * 1024 * 1024;

    private final Optional<Store> store;
    private final Notices notices;
    private final boolean deep;
    private final Map<String, Map<String, KeptAnswer>> pending = new HashMap<>();
    private long pendingBytes;
    private boolean hasKept;
    private boolean unreadable;
    private boolean unwritable;

    /**
     * Creates the instance.
     *
     * @param deep whether to ignore cached results
     */
    StoredPast(Optional<Store> store, Notices notices, boolean deep) {
        this.store = store;
        this.notices = notices;
        this.deep = deep;
    }

    @Override
    public synchronized Memory ofCluster(String cluster) {
        try {
            return store.isEmpty() ? Memory.NONE : store.get().uses().memory(cluster);
        } catch (StoreException e) {
            notices.trouble("cannot read the API usage recorded by earlier scans: " + e.why());
            return Memory.NONE;
        }
    }

    @Override
    public synchronized Map<String, KeptAnswer> ofMachine(String machine) {
        try {
            return deep || unreadable || store.isEmpty()
                    ? Map.of()
                    : store.get().probeCache().read(machine);
        } catch (StoreException e) {
            unreadable = true;
            notices.trouble("cannot read the probe cache, so all probes run again: " + e.why());
            return Map.of();
        }
    }

    @Override
    public synchronized void keep(String machine, Map<String, KeptAnswer> answers) {
        hasKept = true;
        pending.put(machine, answers);
        answers.values().forEach(answer -> pendingBytes += answer.text().length());
        if (pendingBytes >= BATCH) {
            write(/* isLast= */ false);
        }
    }

    /** Writes the pending results. */
    public synchronized void finish() {
        if (hasKept) {
            write(/* isLast= */ true);
        }
    }

    private void write(boolean isLast) {
        try {
            if (store.isPresent() && !unwritable) {
                store.get()
                        .probeCache()
                        .write(pending, isLast, notices.environment().now());
            }
        } catch (StoreException e) {
            unwritable = true;
            notices.trouble("cannot update the probe cache, so the next scan runs all probes again: " + e.why());
        }
        pending.clear();
        pendingBytes = 0;
    }
}
