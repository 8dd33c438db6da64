package holdfast.output.backup;

import holdfast.base.text.Digests;
import holdfast.output.store.SqliteImage;
import holdfast.output.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the files of {@code /etc/pve} from the pmxcfs database, a single table of inodes (pve-cluster,
 * src/pmxcfs/database.c).
 */
final class ClusterDatabase {

    private static final long DIRECTORY = 4;
    private static final long FILE = 8;

    /** The maximum path depth. It stops the traversal if directories form a cycle. */
    private static final int MAX_DEPTH = 64;

    private record Entry(long parent, long type, String name, String digest) {}

    private ClusterDatabase() {}

    /** Returns the SHA-256 of each file, by path. */
    static Map<String, String> files(SqliteImage image) throws StoreException {
        Map<Long, Entry> entries = new HashMap<>();
        image.each("SELECT inode, parent, type, name, data FROM tree WHERE inode <> 0", row -> {
            if (row.get(0) instanceof Number inode
                    && row.get(1) instanceof Number parent
                    && row.get(2) instanceof Number type) {
                entries.put(
                        inode.longValue(),
                        new Entry(
                                parent.longValue(),
                                type.longValue(),
                                new String(bytes(row.get(3)), ConfigBackupReader.NAMES),
                                type.longValue() == FILE ? Digests.sha256(bytes(row.get(4))) : ""));
            }
        });
        Map<String, String> files = new TreeMap<>();
        for (Entry entry : entries.values()) {
            if (entry.type() == FILE) {
                StringBuilder path = new StringBuilder(entry.name());
                Entry parentEntry = entries.get(entry.parent());
                for (int depth = 0;
                        parentEntry != null && parentEntry.type() == DIRECTORY && depth < MAX_DEPTH;
                        depth++) {
                    path.insert(0, parentEntry.name() + "/");
                    parentEntry = entries.get(parentEntry.parent());
                }
                files.put(path.toString(), entry.digest());
            }
        }
        return files;
    }

    private static byte[] bytes(Object data) {
        return data instanceof byte[] bytes ? bytes : String.valueOf(data).getBytes(StandardCharsets.UTF_8);
    }
}
