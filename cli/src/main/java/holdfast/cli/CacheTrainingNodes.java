package holdfast.cli;

import holdfast.base.process.Subprocess;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Version;
import holdfast.lab.embedded.EmbeddedCluster;
import holdfast.lab.embedded.EmbeddedNode;
import holdfast.output.store.Store;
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
 * Fills the launcher's cache with static output and with the classes that a {@link CacheTraining} loads against simulated
 * nodes. The training run is a separate process to keep the simulator's classes out of the cache.
 */
public final class CacheTrainingNodes {

    private CacheTrainingNodes() {}

    /**
     * Exits with the training run's exit code.
     *
     * @param args the cache directory, then the training run's command line, to which the nodes' files are appended
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path cache = Path.of(args[0]);
        Files.writeString(cache.resolve("version"), Version.line() + "\n");
        help(cache.resolve("help"), false);
        help(cache.resolve("help-colour"), true);
        Store.unpackLibrary(cache.resolve("sqlite"));
        Path history = cache.resolve("history");
        int code;
        try (EmbeddedCluster<EmbeddedNode> cluster = EmbeddedCluster.healthy(3)) {
            cluster.closeAtExit();
            cluster.addDemoFaults();
            List<String> command = new ArrayList<>(List.of(args).subList(1, args.length));
            command.add(cluster.inventory().toString());
            command.add(cluster.sshConfig().toString());
            command.add(history.toString());
            try (Subprocess training = Subprocess.start(new ProcessBuilder(command).inheritIO())) {
                // The run takes seconds. The limit stops one that hangs unnoticed in the background.
                code = training.waitFor(Duration.ofMinutes(10));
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
