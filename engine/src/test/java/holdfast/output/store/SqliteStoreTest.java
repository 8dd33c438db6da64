package holdfast.output.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class SqliteStoreTest extends StoreContract {

    private Path file() {
        return state.resolve("deep/er/history.db");
    }

    @Override
    StoreAddress address() {
        return new StoreAddress.File(file());
    }

    @Override
    Connection directConnection() throws SQLException {
        return DriverManager.getConnection("jdbc:sqlite:" + file());
    }

    /**
     * In a user's private store, any entry after the last one that holdfast recorded is forged, even if its hash chain
     * is valid.
     */
    @Test
    void forgedEntryAfterLastOneIsDetected() throws Exception {
        Path own = state.resolve("history.db");
        String forged;
        try (Store store = Store.open(new StoreAddress.File(own), state)) {
            store.add(SampleRuns.fleet(1, 2, 3), Optional.empty());
            store.add(SampleRuns.fleet(2, 2, 3), Optional.empty());
            store.approve(SampleRuns.id(1), "ann", "because", Instant.EPOCH);
            assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
            assertThat(store.verify(VerificationInputs.NONE).notes()).isEmpty();
            store.approve(SampleRuns.id(2), "eve", "because", Instant.EPOCH);
            forged = Files.readString(noted());
        }
        // Simulate an approval appended without holdfast: the recorded head is the previous entry.
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + own);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT digest FROM entry WHERE seq = 3")) {
            Files.writeString(noted(), forged.replaceFirst("^\\S+ \\S+", row.getString(1) + " 3"));
        }
        try (Store store = Store.open(new StoreAddress.File(own), state)) {
            assertThat(store.verify(VerificationInputs.NONE).faults())
                    .singleElement()
                    .satisfies(fault ->
                            assertThat(fault.what()).contains("1 entry newer than the last one", "approval of run"));
            Files.delete(noted());
            assertThat(store.verify(VerificationInputs.NONE).notes())
                    .anyMatch(note -> note.contains("no record of the last history entry"));
        }
    }

    private Path noted() throws IOException {
        try (Stream<Path> files = Files.list(state.resolve("history-heads"))) {
            return files.filter(file -> !file.getFileName().toString().startsWith("."))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void storeIsReadableByOwnerOnly() throws StoreException, IOException {
        open().close();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file().resolveSibling(""))))
                .isEqualTo("rwx------");
    }

    @Test
    void fileThatOthersCanWriteOrReplaceIsRejected() throws StoreException, IOException {
        open().close();
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-rw----"));
        assertThatThrownBy(this::open).hasMessageContaining("chmod go-w");
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-------"));
        Files.setPosixFilePermissions(file().resolveSibling(""), PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThatThrownBy(this::open).hasMessageContaining("could replace the file");
    }

    @Test
    void symlinkAndDirectoryAreRejected() throws IOException {
        Path link = Files.createSymbolicLink(state.resolve("link.db"), state.resolve("elsewhere.db"));
        assertThatThrownBy(() -> Store.open(new StoreAddress.File(link), state)).hasMessageContaining("symbolic link");
        assertThat(state.resolve("elsewhere.db")).doesNotExist();
        assertThatThrownBy(() -> Store.open(new StoreAddress.File(Files.createDirectory(state.resolve("d"))), state))
                .hasMessageContaining("not a regular file");
    }

    @Test
    void nonDatabaseFileIsReportedAndNotTouched() throws IOException {
        Path file = Files.writeString(state.resolve("notes.txt"), "shopping list, not a database\n".repeat(50));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertThatThrownBy(() -> Store.open(new StoreAddress.File(file), state))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("not an SQLite database");
        assertThat(file).content().startsWith("shopping list");
    }

    @Test
    @Tag("exhaustive")
    void similarSecondRunAddsLittleData() throws StoreException, IOException {
        try (Store store = open()) {
            store.add(SampleRuns.fleet(1, 200, 60), Optional.empty());
            long first = Files.size(file());
            store.add(SampleRuns.fleet(2, 200, 60), Optional.empty());
            long second = Files.size(file()) - first;
            // Five checks on every node have a different measurement.
            assertThat(second).isLessThan(first / 10).isLessThan(200 * 5 * 120);
            for (int day = 3; day < 12; day++) {
                store.add(SampleRuns.fleet(day, 200, 60), Optional.empty());
            }
            assertThat((Files.size(file()) - first) / 10).isLessThan(200 * 5 * 120);
        }
    }

    @Test
    void addressIsFileOrServerWithoutPassword() throws StoreException {
        assertThat(StoreAddress.of("/var/lib/x.db")).isEqualTo(new StoreAddress.File(Path.of("/var/lib/x.db")));
        assertThat(StoreAddress.of("jdbc:postgresql://db/holdfast?user=x"))
                .isEqualTo(new StoreAddress.Server("jdbc:postgresql://db/holdfast?user=x"));
        for (String secret : new String[] {
            "jdbc:postgresql://ann:secret@db/holdfast",
            "jdbc:postgresql://db/holdfast?password=secret",
            "jdbc:postgresql://db/holdfast?user=x&PassWord=secret",
            "jdbc:postgresql://db/holdfast?pass%77ord=secret",
            "jdbc:postgresql://db/holdfast?sslpassword=secret"
        }) {
            assertThatThrownBy(() -> StoreAddress.of(secret))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("~/.pgpass")
                    .hasMessageNotContaining("secret");
        }
        for (String other :
                new String[] {"jdbc:mysql://ann:secret@db/x", "postgres://ann:secret@db/x", "", "/tmp/a?b"}) {
            assertThatThrownBy(() -> StoreAddress.of(other))
                    .isInstanceOf(StoreException.class)
                    .hasMessageNotContaining("secret");
        }
    }

    /** SQLite treats a file whose write version is above 2 as read-only (sqlite.org/fileformat, 1.3.3), also for root. */
    @Override
    StoreAddress readOnlyAddress() throws IOException {
        byte[] content = Files.readAllBytes(file());
        content[18] = 3;
        Files.write(file(), content);
        return address();
    }
}
