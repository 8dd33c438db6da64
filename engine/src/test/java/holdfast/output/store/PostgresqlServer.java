package holdfast.output.store;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A PostgreSQL server from Debian's package, on loopback, with its own directory under {@code /tmp} that is deleted
 * afterward. It watches a pipe from this process, so it stops however this process ends.
 */
final class PostgresqlServer implements AutoCloseable {

    /** The user that owns everything and logs in with a password. */
    static final String USER = "holdfast";

    private final Process process;
    private final Path directory;
    private final String password;
    private final int port;
    private int databases;

    private PostgresqlServer(Process process, Path directory, String password, int port) {
        this.process = process;
        this.directory = directory;
        this.password = password;
        this.port = port;
    }

    static PostgresqlServer start() throws IOException, InterruptedException, SQLException {
        Path programs = programs();
        Path directory = Path.of(output(user("mktemp", "-d", "/tmp/holdfast-postgresql-XXXXXX")));
        String password = Long.toHexString(new java.security.SecureRandom().nextLong());
        output(user(
                "sh",
                "-c",
                "umask 077; printf '%s\\n' \"$2\" >\"$1/password\" && \"$0\" -D \"$1/data\" -U " + USER
                        + " -A scram-sha-256 --pwfile=\"$1/password\" -E UTF8 --locale=C --no-sync",
                programs.resolve("initdb").toString(),
                directory.toString(),
                password));
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Process process = new ProcessBuilder(user(
                        "sh",
                        "-c",
                        "\"$0\" -D \"$1/data\" -p \"$2\" -c listen_addresses=127.0.0.1 -c unix_socket_directories=\"$1\" "
                                + "-c fsync=off >\"$1/log\" 2>&1 & server=$!; read -r nothing; "
                                + "kill -INT $server; wait $server; rm -rf \"$1\"",
                        programs.resolve("postgres").toString(),
                        directory.toString(),
                        Integer.toString(port)))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        PostgresqlServer server = new PostgresqlServer(process, directory, password, port);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (true) {
            try {
                server.connect("postgres").close();
                return server;
            } catch (SQLException e) {
                if (System.nanoTime() > deadline) {
                    server.close();
                    throw e;
                }
                Thread.sleep(100);
            }
        }
    }

    /** Creates an empty database and returns its name, which is safe to use in a URL. */
    String database() throws SQLException {
        String name = "history" + ++databases;
        try (Connection connection = connect("postgres");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + name);
        }
        return name;
    }

    /**
     * Returns a URL with the password, which {@link StoreAddress#of} would reject. A test cannot set {@code PGPASSFILE}
     * for its own process.
     */
    String url(String database) {
        return urlWithoutPassword(database) + "&password=" + password;
    }

    String passwordFileLine() {
        return "127.0.0.1:%d:*:%s:%s\n".formatted(port, USER, password);
    }

    String urlWithoutPassword(String database) {
        return "jdbc:postgresql://127.0.0.1:%d/%s?user=%s".formatted(port, database, USER);
    }

    int port() {
        return port;
    }

    Connection connect(String database) throws SQLException {
        return DriverManager.getConnection(url(database));
    }

    private static Path programs() throws IOException {
        try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
                    .max(Path::compareTo)
                    .orElseThrow(() -> new IOException("Debian's package postgresql is not installed"));
        }
    }

    /** PostgreSQL does not run as root. */
    private static List<String> user(String... command) {
        List<String> all = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            all.addAll(List.of("runuser", "-u", "postgres", "--"));
        }
        all.addAll(List.of(command));
        return all;
    }

    private static String output(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(Path.of("/tmp").toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IOException(command + ": " + output);
        }
        return output;
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        try {
            // This includes the deletion of several hundred files for each database.
            if (!process.waitFor(3, TimeUnit.MINUTES)) {
                throw new IOException("PostgreSQL did not stop; its directory is " + directory);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
