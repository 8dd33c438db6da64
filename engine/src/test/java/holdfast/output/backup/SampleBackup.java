package holdfast.output.backup;

import holdfast.base.text.Digests;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;

/** A configuration backup of a small cluster, as the timer on a node creates it. */
public final class SampleBackup {

    final Map<String, byte[]> files = new LinkedHashMap<>();
    private String facts = "node pve1\ncluster lab\nmade 2026-12-21T02:00:00Z\nproxmox 9.2.11\n";

    public SampleBackup() {
        this(Map.of(
                "user.cfg", "user:root@pam:1:0:::::\nuser:ann@pve:1:0:::::\ntoken:ann@pve!ci:0:1::\n",
                "storage.cfg", "dir: local\n\tpath /var/lib/vz\n\nnfs: nas\n\tserver 192.0.2.9\n",
                "nodes/pve1/qemu-server/100.conf", "cores: 2\n",
                "nodes/pve2/lxc/101.conf", "cores: 1\n",
                "priv/shadow.cfg", "ann@pve:$5$secret:\n"));
    }

    private SampleBackup(Map<String, String> cluster) {
        files.put("config.db", database(cluster));
        new TreeMap<>(cluster).forEach((path, text) -> file("pve/" + path, text));
        file("host/etc/hosts", "127.0.0.1 localhost\n");
    }

    /** Returns a backup with these files under {@code /etc/pve}. */
    static SampleBackup of(Map<String, String> cluster) {
        return new SampleBackup(cluster);
    }

    SampleBackup file(String name, String text) {
        files.put(name, text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    SampleBackup facts(String lines) {
        facts = lines;
        return this;
    }

    /** Builds the table as pmxcfs creates it (pve-cluster, src/pmxcfs/database.c). */
    private static byte[] database(Map<String, String> files) {
        try {
            Path file = Files.createTempFile("config", ".db");
            try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                    Statement statement = connection.createStatement()) {
                statement.execute("PRAGMA journal_mode = WAL");
                statement.execute(
                        "CREATE TABLE tree (inode INTEGER PRIMARY KEY NOT NULL, parent INTEGER NOT NULL CHECK(typeof(parent)=='integer'), version INTEGER NOT NULL CHECK(typeof(version)=='integer'), writer INTEGER NOT NULL CHECK(typeof(writer)=='integer'), mtime INTEGER NOT NULL CHECK(typeof(mtime)=='integer'), type INTEGER NOT NULL CHECK(typeof(type)=='integer'), name TEXT NOT NULL, data BLOB)");
                Map<String, Long> inodes = new LinkedHashMap<>();
                inodes.put("", 0L);
                try (PreparedStatement insert =
                        connection.prepareStatement("INSERT INTO tree VALUES (?, ?, 1, 0, 0, ?, ?, ?)")) {
                    add(insert, 0, 0, 8, "__version__", new byte[0]);
                    for (Map.Entry<String, String> one : files.entrySet()) {
                        String[] parts = one.getKey().split("/");
                        String path = "";
                        for (int i = 0; i < parts.length; i++) {
                            String here = i == 0 ? parts[i] : path + "/" + parts[i];
                            boolean last = i == parts.length - 1;
                            if (!inodes.containsKey(here)) {
                                inodes.put(here, (long) inodes.size() + 1);
                                add(
                                        insert,
                                        inodes.getOrDefault(here, 0L),
                                        inodes.getOrDefault(path, 0L),
                                        last ? 8 : 4,
                                        parts[i],
                                        last ? one.getValue().getBytes(StandardCharsets.UTF_8) : new byte[0]);
                            }
                            path = here;
                        }
                    }
                }
                statement.execute("PRAGMA wal_checkpoint(TRUNCATE)");
            }
            byte[] bytes = Files.readAllBytes(file);
            Files.delete(file);
            return bytes;
        } catch (SQLException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void add(PreparedStatement insert, long inode, long parent, int type, String name, byte[] data)
            throws SQLException {
        insert.setLong(1, inode);
        insert.setLong(2, parent);
        insert.setInt(3, type);
        insert.setString(4, name);
        insert.setBytes(5, data);
        insert.executeUpdate();
    }

    String manifest() {
        StringBuilder text = new StringBuilder("holdfast.backup/1\n" + facts + "\n");
        files.forEach((name, bytes) ->
                text.append(Digests.sha256(bytes)).append("  ").append(name).append('\n'));
        return text.toString();
    }

    public byte[] bytes() {
        return bytes(manifest());
    }

    byte[] bytes(String manifest) {
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (TarArchiveOutputStream tar = new TarArchiveOutputStream(new GzipCompressorOutputStream(out))) {
                tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
                add(tar, Manifest.NAME, manifest.getBytes(StandardCharsets.UTF_8));
                for (Map.Entry<String, byte[]> one : files.entrySet()) {
                    add(tar, one.getKey(), one.getValue());
                }
            }
            return out.toByteArray();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void add(TarArchiveOutputStream tar, String name, byte[] content) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setSize(content.length);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }
}
