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

/** What scans leave for each other in the history. A store is for one thread at a time; what goes wrong is told, and stops no scan. */
public final class StoredPast implements Past {

    /** About so many bytes of answers are written at once: a fleet's are not in memory whole. */
    private static final int BATCH = 2 * 1024 * 1024;

    private final Optional<Store> store;
    private final Notices notices;
    private final boolean deep;
    private final Map<String, Map<String, KeptAnswer>> pending = new HashMap<>();
    private long pendingBytes;
    private boolean hasKept;
    private boolean unreadable;
    private boolean unwritable;

    /** @param deep whether cached results are ignored */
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
            notices.trouble("who used the API before this scan is not known: " + e.why());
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
            notices.trouble("all is asked again, since the answers before cannot be read: " + e.why());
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

    /** Writes what is still waiting. */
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
            notices.trouble("the next scan will ask all again, since the answers could not be stored: " + e.why());
        }
        pending.clear();
        pendingBytes = 0;
    }
}
