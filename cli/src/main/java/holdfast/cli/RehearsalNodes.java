package holdfast.cli;

import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Version;
import holdfast.lab.embedded.PracticeCluster;
import holdfast.process.Subprocess;
import holdfast.store.Store;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;

/**
 * Fills the launcher's cache: what is the same with each start, and the classes of a {@link Rehearsal} on practice nodes. The
 * rehearsal is a process of its own, since the nodes' classes are not to be in the cache.
 */
public final class RehearsalNodes {

    private RehearsalNodes() {}

    /**
     * Ends with the rehearsal's exit code.
     *
     * @param args the cache's directory, and the rehearsal's command line, which gets the nodes' files as arguments
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path cache = Path.of(args[0]);
        Files.writeString(cache.resolve("version"), Version.line() + "\n");
        help(cache.resolve("help"), false);
        help(cache.resolve("help-colour"), true);
        Store.unpackLibrary(cache.resolve("sqlite"));
        Path history = cache.resolve("history");
        int code;
        try (PracticeCluster cluster = PracticeCluster.start(3).withDemoFaults()) {
            cluster.closeAtExit();
            List<String> command = new ArrayList<>(List.of(args).subList(1, args.length));
            command.add(cluster.inventory().toString());
            command.add(cluster.sshConfig().toString());
            command.add(history.toString());
            try (Subprocess rehearsal = Subprocess.start(new ProcessBuilder(command).inheritIO())) {
                // It takes seconds; nobody would notice one that hangs in the background.
                code = rehearsal.waitFor(Duration.ofMinutes(10));
            } catch (TimeoutException e) {
                code = 1;
            }
        }
        Files.deleteIfExists(history);
        System.exit(code);
    }

    private static void help(Path file, boolean colour) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            PrintStream text = new PrintStream(out, true, StandardCharsets.UTF_8);
            Main.run(
                    Environment.ofProcess().with(new Terminal(text, text, true, false, colour, true, Main.HELP_WIDTH)),
                    "--help");
        }
    }
}
