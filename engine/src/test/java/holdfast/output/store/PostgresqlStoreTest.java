package holdfast.output.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.testkit.ForkedJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the store contract against a real server. */
@Tag("postgresql")
final class PostgresqlStoreTest extends StoreContract {

    @SuppressWarnings("NullAway.Init")
    private static PostgresqlServer server;

    @SuppressWarnings("NullAway.Init")
    private String database;

    @BeforeAll
    static void start() throws IOException, InterruptedException, SQLException {
        server = PostgresqlServer.start();
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
    }

    @BeforeEach
    void createDatabase() throws SQLException {
        database = server.database();
    }

    @Override
    StoreAddress address() {
        return new StoreAddress.Server(server.url(database));
    }

    @Override
    Connection directConnection() throws SQLException {
        return server.connect(database);
    }

    @Override
    StoreAddress readOnlyAddress() throws SQLException {
        String reader = database + "_reader";
        try (Connection connection = directConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE ROLE " + reader);
            statement.execute("GRANT SELECT ON ALL TABLES IN SCHEMA public TO " + reader);
        }
        return new StoreAddress.Server(server.url(database) + "&options=-c%20role%3D" + reader);
    }

    /** A standby server also refuses temporary tables. */
    @Test
    void runsAreReadableIfAllTransactionsAreReadOnly() throws Exception {
        createVersionSeven();
        String url = server.url(database) + "&options=-c%20default_transaction_read_only%3Don";
        try (Store store = Store.open(new StoreAddress.Server(url), state)) {
            assertThat(store.read(SampleRuns.id(1)).nodes()).hasSize(2);
            assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
        }
    }

    @Test
    void readOnlyServerExplainsWhyItsNewerTablesAreMissing() throws Exception {
        createVersionSeven();
        String url = server.url(database) + "&options=-c%20default_transaction_read_only%3Don";
        try (Store store = Store.open(new StoreAddress.Server(url), state)) {
            List<ThrowingCallable> reads = List.of(
                    () -> store.configBaselines().at(SampleRuns.id(1), "cluster"),
                    () -> store.accessEvents().ledger(List.of("cluster")));
            for (ThrowingCallable read : reads) {
                assertThatThrownBy(read)
                        .isInstanceOf(StoreException.class)
                        .hasMessageContaining("could not be read, because its migration to the current schema failed")
                        .hasMessageContaining("read-only transaction")
                        .hasMessageContaining("primary server");
            }
        }
    }

    /** Connects to the address in its argument and prints the name of the user. */
    public static final class Login {
        private Login() {}

        public static void main(String[] arguments) throws SQLException, StoreException {
            try (Connection connection =
                    new PostgresqlDatabase(StoreAddress.of(arguments[0]).text()).connect()) {
                System.out.println(connection.getMetaData().getUserName());
            }
        }
    }

    @Test
    void passwordIsReadFromPgpassfile() throws IOException {
        Path file = Files.writeString(state.resolve("pgpass"), server.passwordFileLine());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));

        assertThat(ForkedJvm.withVariable("PGPASSFILE=" + file, Login.class, server.urlWithoutPassword(database)))
                .containsExactly(PostgresqlServer.USER);
    }

    @Test
    void failedLoginExplainsWherePasswordIsRead() {
        StoreAddress address = new StoreAddress.Server(
                server.urlWithoutPassword(database).replace("user=" + PostgresqlServer.USER, "user=eve"));
        assertThatThrownBy(() -> Store.open(address, state))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("~/.pgpass")
                .hasMessageContaining("PGPASSFILE");
    }

    @Test
    void missingDatabaseAndUnreachableServerAreReported() throws IOException {
        assertThatThrownBy(() -> Store.open(new StoreAddress.Server(server.url("nothing")), state))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("create the database first");
        int closed;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closed = socket.getLocalPort();
        }
        assertThatThrownBy(() -> Store.open(
                        new StoreAddress.Server("jdbc:postgresql://127.0.0.1:%d/x?user=y".formatted(closed)), state))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("check the host and port");
    }

    @Test
    void missingCaCertificateIsReported() throws Exception {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread server = Thread.ofVirtual().start(() -> {
                try (Socket client = socket.accept()) {
                    client.getInputStream().readNBytes(8);
                    // Accept TLS: https://www.postgresql.org/docs/current/protocol-flow.html
                    client.getOutputStream().write('S');
                    client.getInputStream().read();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            assertThatThrownBy(() -> Store.open(
                            new StoreAddress.Server(
                                    "jdbc:postgresql://127.0.0.1:%d/x?user=y&sslmode=verify-full&sslrootcert=%s"
                                            .formatted(socket.getLocalPort(), state.resolve("none.crt"))),
                            state))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("&sslrootcert=FILE");
            server.join();
        }
    }

    @Test
    void lockOfDeadWriterTimesOut() throws SQLException, StoreException {
        try (Connection writer = new PostgresqlDatabase(server.url(database)).connect();
                Statement statement = writer.createStatement();
                ResultSet set = statement.executeQuery("SHOW idle_in_transaction_session_timeout")) {
            assertThat(set.next()).isTrue();
            assertThat(set.getString(1)).isEqualTo("3min");
        }
    }

    @Test
    void lockTimeoutIsReported() throws SQLException, StoreException {
        try (Store store = open();
                Connection other = directConnection();
                Statement holding = other.createStatement();
                Connection waiting = directConnection();
                Statement statement = waiting.createStatement()) {
            assertThat(store.list(RunFilter.ALL)).isEmpty();
            other.setAutoCommit(false);
            new PostgresqlDatabase("").beginWriting(other);
            statement.execute("SET lock_timeout = 300");
            assertThatThrownBy(() -> new PostgresqlDatabase("x").beginWriting(waiting))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            problem -> assertThat(new PostgresqlDatabase("x")
                                            .explained(problem, "written")
                                            .why())
                                    .contains("another holdfast process has held the write lock"));
            holding.execute("ROLLBACK");
        }
    }

    @Test
    void foreignTablesAreNotTouched() throws SQLException {
        try (Connection connection = directConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE entry (x INTEGER)");
        }
        assertThatThrownBy(this::open)
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("tables from another application");
    }

    @Test
    void concurrentFirstOpensCreateTablesOnce() throws Exception {
        Thread[] threads = new Thread[4];
        Exception[] problems = new Exception[threads.length];
        for (int i = 0; i < threads.length; i++) {
            int number = i;
            threads[i] = Thread.ofPlatform().start(() -> {
                try (Store store = open()) {
                    store.add(SampleRuns.fleet(number, 2, 3), Optional.empty());
                } catch (StoreException e) {
                    problems[number] = e;
                }
            });
        }
        for (Thread thread : threads) {
            thread.join(60_000);
        }
        assertThat(problems).containsOnlyNulls();
        try (Store store = open()) {
            assertThat(store.list(RunFilter.ALL)).hasSize(threads.length);
        }
    }
}
