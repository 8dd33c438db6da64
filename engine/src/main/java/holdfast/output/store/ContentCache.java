package holdfast.output.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Loads content by id, with an LRU cache. */
final class ContentCache {

    /** The cache size in bytes. */
    private static final long LIMIT = 8 << 20;

    private final Connection connection;
    private final Map<Integer, byte[]> bodies = new LinkedHashMap<>(1024, 0.75f, true);
    private long size;

    ContentCache(Connection connection) {
        this.connection = connection;
    }

    /**
     * Returns the content.
     *
     * @throws StoreException if the id does not exist
     */
    byte[] of(int id) throws SQLException, StoreException {
        byte[] body = bodies.get(id);
        if (body == null) {
            fetch(List.of(id));
            body = bodies.get(id);
            if (body == null) {
                throw new StoreException(
                        "content record %d is missing from the history database; for details, run 'holdfast history verify'",
                        id);
            }
        }
        return body;
    }

    /** Returns the content, or null if the id does not exist. */
    byte @Nullable [] find(int id) throws SQLException, StoreException {
        if (!bodies.containsKey(id)) {
            fetch(List.of(id));
        }
        return bodies.get(id);
    }

    /** Loads these ids into the cache in batches. */
    void fetch(Collection<Integer> ids) throws SQLException, StoreException {
        List<Integer> missing = new ArrayList<>();
        for (Integer id : ids) {
            if (bodies.get(id) == null) {
                missing.add(id);
            }
        }
        Sql.queryIn(
                connection,
                "SELECT id, body FROM content WHERE id",
                missing,
                row -> put(row.getInt(1), row.getBytes(2)));
    }

    void put(int id, byte[] body) {
        byte[] before = bodies.put(id, body);
        size += body.length - (before == null ? 0 : before.length);
        while (size > LIMIT && bodies.size() > 1) {
            Map.Entry<Integer, byte[]> oldest = bodies.entrySet().iterator().next();
            if (oldest.getKey() == id) {
                return;
            }
            bodies.remove(oldest.getKey());
            size -= oldest.getValue().length;
        }
    }
}
