package holdfast.output.store;

import holdfast.base.text.Reasons;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.util.LibraryLoaderUtil;

/** A history in a private SQLite file. */
record SqliteDatabase(Path file) implements Database {

    private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_DIRECTORY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_FILE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    @Override
    public String where() {
        return "the history database " + file;
    }

    @Override
    public Connection connect() throws StoreException {
        try {
            prepareFile();
            chooseLibraryDirectory();
        } catch (IOException e) {
            throw new StoreException(
                    e, "%s cannot be used: %s; choose another file with --store", where(), Reasons.of(e));
        }
        SQLiteConfig config = new SQLiteConfig();
        config.setBusyTimeout(LOCK_WAIT);
        // Use a single file that backups can copy and that works on network file systems. WAL mode requires shared
        // memory.
        config.setJournalMode(SQLiteConfig.JournalMode.DELETE);
        // A commit is the removal of the journal, which FULL does not flush.
        config.setPragma(SQLiteConfig.Pragma.SYNCHRONOUS, "EXTRA");
        config.setTempStore(SQLiteConfig.TempStore.MEMORY);
        config.setPragma(SQLiteConfig.Pragma.CACHE_SIZE, "-6000");
        try {
            Connection connection = config.createConnection("jdbc:sqlite:" + file);
            try {
                // An untrusted file must not be able to run functions: https://www.sqlite.org/security.html
                Database.run(connection, "PRAGMA trusted_schema = OFF");
                return connection;
            } catch (SQLException e) {
                connection.close();
                throw e;
            }
        } catch (SQLException e) {
            throw explained(e, "opened");
        } catch (UnsatisfiedLinkError | ExceptionInInitializerError e) {
            throw new StoreException(
                    e,
                    "SQLite is not supported on this machine (%s, %s): use a PostgreSQL database with --store",
                    System.getProperty("os.name"),
                    System.getProperty("os.arch"));
        }
    }

    private void prepareFile() throws IOException, StoreException {
        Path directory = file.getParent();
        if (directory == null) {
            throw new StoreException("%s is not a valid file name", file);
        }
        if (!Files.exists(directory)) {
            // The XDG specification requires the parent directories to be private too.
            Files.createDirectories(directory, PRIVATE_DIRECTORY);
        }
        if (Files.isSymbolicLink(file)) {
            throw new StoreException(
                    "%s is a symbolic link, which holdfast does not follow; specify the file itself", where());
        }
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            try {
                Files.createFile(file, PRIVATE_FILE);
            } catch (FileAlreadyExistsException e) {
                // Another process created the file first. It is checked below.
            }
        }
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new StoreException("%s is not a regular file; choose another file with --store", where());
        }
        requirePrivate(directory);
    }

    /**
     * Rejects a file or directory that other users can write to. They could change approvals or feed SQLite arbitrary
     * data.
     */
    private void requirePrivate(Path directory) throws IOException, StoreException {
        Object owner = Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS);
        Path self = Path.of("/proc/self");
        if (Files.exists(self) && !owner.equals(Files.getAttribute(self, "unix:uid"))) {
            throw new StoreException(
                    "%s is owned by another user (%s); choose a file that you own with --store, or use PostgreSQL for a shared history",
                    where(), Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).getName());
        }
        if (isWritableByOthers(Files.getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS))) {
            throw new StoreException("%s is writable by other users; run: chmod go-w %s", where(), file);
        }
        boolean sticky = ((Integer) Files.getAttribute(directory, "unix:mode") & 01000) != 0;
        if (!sticky && isWritableByOthers(Files.getPosixFilePermissions(directory))) {
            throw new StoreException(
                    "the directory of %s is writable by other users, who could replace the file; run: chmod go-w %s",
                    where(), directory);
        }
    }

    private static boolean isWritableByOthers(Set<PosixFilePermission> permissions) {
        return permissions.contains(PosixFilePermission.GROUP_WRITE)
                || permissions.contains(PosixFilePermission.OTHERS_WRITE);
    }

    static void unpackLibrary(Path file) throws IOException {
        String resource = LibraryLoaderUtil.getNativeLibResourcePath() + "/" + LibraryLoaderUtil.getNativeLibName();
        try (InputStream library = SQLiteConfig.class.getResourceAsStream(resource)) {
            // If there is no library for this platform, the driver reports that when the database is opened.
            if (library != null) {
                Files.copy(library, file);
                // Files.isExecutable detects a noexec mount only if the execute bit is set.
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        }
    }

    /** An upper bound on the size of the driver's native library, in bytes. */
    private static final long MAX_LIBRARY_SIZE = 8L << 20;

    /**
     * Sets the directory where the driver extracts its native library. It must not be world-writable or mounted noexec.
     */
    private void chooseLibraryDirectory() throws IOException {
        chooseLibraryDirectory(Optional.ofNullable(file.getParent()));
    }

    /**
     * Sets the extraction directory.
     *
     * @param preferred a private directory to use if it has enough space
     */
    static void chooseLibraryDirectory(Optional<Path> preferred) throws IOException {
        Path cached =
                Path.of(System.getProperty("org.sqlite.lib.path", ""), System.getProperty("org.sqlite.lib.name", ""));
        if ((Files.isRegularFile(cached) && Files.isExecutable(cached))
                || System.getProperty("org.sqlite.tmpdir") != null) {
            return;
        }
        boolean hasSpace = preferred.isPresent()
                && ExecutableDirectory.isUsable(preferred.get())
                && Files.getFileStore(preferred.get()).getUsableSpace() > MAX_LIBRARY_SIZE;
        // If the disk is full or the history is read-only, use a private temporary directory instead.
        Path directory = hasSpace
                ? preferred.get()
                : Files.createTempDirectory(ExecutableDirectory.temporary(), "holdfast-", PRIVATE_DIRECTORY);
        if (!hasSpace) {
            directory.toFile().deleteOnExit();
        }
        System.setProperty("org.sqlite.tmpdir", directory.toString());
    }

    @Override
    public void beginReading(Connection connection) throws SQLException {
        Database.run(connection, "BEGIN DEFERRED");
    }

    @Override
    public void beginWriting(Connection connection) throws SQLException {
        Database.run(connection, "BEGIN IMMEDIATE");
    }

    @Override
    public void end(Connection connection, boolean commit) throws SQLException {
        Database.run(connection, commit ? "COMMIT" : "ROLLBACK");
    }

    @Override
    public String statement(String sql) {
        return sql.replaceAll("/\\*sqlite (.*?)\\*/", "$1");
    }

    @Override
    public boolean hasTable(Connection connection, String name) throws SQLException {
        try (PreparedStatement query =
                connection.prepareStatement("SELECT 1 FROM sqlite_master WHERE type = 'table' AND name = ?")) {
            query.setString(1, name);
            try (ResultSet rows = query.executeQuery()) {
                return rows.next();
            }
        }
    }

    @Override
    public String latest(long run) {
        return """
                SELECT s.id, s.subject, s.item, c.content, t.digest, c.patch
                FROM slot s
                CROSS JOIN change c ON c.slot = s.id
                    AND c.run = (SELECT max(x.run) FROM change x WHERE x.slot = s.id AND x.run <= %d)
                LEFT JOIN content t ON t.id = c.content
                WHERE s.subject""".formatted(run);
    }

    @Override
    public void shrink(Connection connection) throws SQLException {
        Database.run(connection, "VACUUM");
    }

    @Override
    public StoreException explained(SQLException problem, String action) {
        int code = problem.getErrorCode() & 0xff;
        String advice;
        if (code == SQLiteErrorCode.SQLITE_BUSY.code || code == SQLiteErrorCode.SQLITE_LOCKED.code) {
            advice = "another holdfast process has held the write lock for a minute; try again when it has finished";
        } else if (code == SQLiteErrorCode.SQLITE_FULL.code) {
            advice =
                    "the disk is full: free some space first, because 'holdfast history prune' also needs some to remove old runs";
        } else if (code == SQLiteErrorCode.SQLITE_NOTADB.code) {
            advice = "the file is not an SQLite database: choose another file with --store";
        } else if (code == SQLiteErrorCode.SQLITE_CORRUPT.code) {
            advice = "the file is corrupt: restore it from a backup, or move it aside to start a new history";
        } else if (code == SQLiteErrorCode.SQLITE_READONLY.code || code == SQLiteErrorCode.SQLITE_CANTOPEN.code) {
            advice = "make the file and its directory writable, or choose another file with --store";
        } else {
            advice = "try again, or choose another file with --store";
        }
        return new StoreException(problem, "%s could not be %s: %s; %s", where(), action, Sql.reason(problem), advice);
    }
}
