package holdfast.acceptance;

import holdfast.base.text.Shell;
import holdfast.cli.TemporaryDirectory;
import holdfast.lab.container.ExecOutcome;
import holdfast.remote.node.Target;
import holdfast.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The suite's own connection to a node, with plain {@code ssh} as root. It stays open, so the suite can still inspect and
 * repair a node that refuses new logins.
 *
 * <p>It holds a lock on the marker, which keeps a second run out. The lock ends with this process, even if it is killed.
 */
final class RootSession implements AutoCloseable {

    private static final int LOCKED = 75;
    private static final String READY = "holdfast-acceptance-ready";
    private static final String HOLD_LOCK =
            "if [ -e %1$s ]; then exec 9<%1$s; flock -w 5 9 || exit %2$d; fi; echo %3$s; exec cat"
                    .formatted(Marker.PATH, LOCKED, READY);

    private final Target target;
    // The path of a socket has at most 107 bytes, so it is not in the workspace.
    private final TemporaryDirectory directory = TemporaryDirectory.create();
    private @Nullable Process master;

    RootSession(Target target) {
        this.target = target;
    }

    String inventoryName() {
        return target.name();
    }

    /** Whether a failure of {@link #open} means that no connection was made. */
    static boolean isUnreachable(String failure) {
        return failure.contains("connect to host");
    }

    boolean isOpen() {
        return master != null && master.isAlive();
    }

    /** Connects, unless the session is open. Returns why that failed. */
    synchronized Optional<String> open() {
        if (isOpen()) {
            return Optional.empty();
        }
        Path output = directory.path().resolve("output");
        try {
            Files.deleteIfExists(socket());
            Process started = ssh("root", HOLD_LOCK, "-M", "-S", socket().toString())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            master = started;
            Await.within(
                    Duration.ofMinutes(2),
                    "the login to " + target.name() + " succeeds or fails",
                    () -> !started.isAlive() || read(output).contains(READY));
            if (started.isAlive()) {
                return Optional.empty();
            }
            boolean locked = started.exitValue() == LOCKED;
            return Optional.of(
                    locked
                            ? "another run of the suite is using it"
                            : read(output).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a script in the open session. */
    ExecOutcome run(String script, String input) {
        return Workspace.runUnlogged(ssh("root", script, "-S", socket().toString()), input);
    }

    /** Runs a script with a new login as another user. */
    ExecOutcome runAs(String user, String script) {
        return Workspace.runUnlogged(ssh(user, script, "-S", "none"), "");
    }

    private ProcessBuilder ssh(String user, String script, String... multiplexing) {
        List<String> command = new ArrayList<>(List.of("ssh", "-T", "-l", user));
        command.addAll(List.of(multiplexing));
        for (String option : List.of(
                "BatchMode=yes",
                "ControlPersist=no",
                "ConnectTimeout=15",
                "ServerAliveInterval=5",
                "ServerAliveCountMax=12",
                "IdentitiesOnly=yes",
                "LogLevel=error")) {
            command.addAll(List.of("-o", option));
        }
        command.addAll(List.of("-i", target.privateKey().orElseThrow().toString()));
        target.port().ifPresent(port -> command.addAll(List.of("-p", Integer.toString(port))));
        command.addAll(target.sshArguments());
        command.addAll(List.of("--", target.host(), "LC_ALL=C sh -c " + Shell.quote(script)));
        return new ProcessBuilder(command);
    }

    private Path socket() {
        return directory.path().resolve("ssh");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized void disconnect() {
        if (master != null) {
            master.destroy();
            master.onExit().join();
        }
    }

    @Override
    public void close() {
        disconnect();
        directory.close();
    }
}
