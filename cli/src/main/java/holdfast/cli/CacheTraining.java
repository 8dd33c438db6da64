package holdfast.cli;

import holdfast.base.problem.ExitCode;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.settings.Settings;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * A training run of the common commands, with output discarded, that records the classes for the launcher's cache
 * (docs/internals/adr/0003). It covers scans in both output formats and a quorum query. Other commands are left out
 * because every cached class slows startup slightly.
 */
public final class CacheTraining {

    private CacheTraining() {}

    /**
     * Performs the training run.
     *
     * @param args the simulated nodes' inventory, their SSH configuration, and a history database file
     */
    public static void main(String[] args) {
        System.setProperty(Settings.PROPERTY, "none");
        System.exit(run(args[0], args[1], args[2]) ? ExitCode.OK : ExitCode.NEGATIVE);
    }

    /** Returns whether every command completed, so that the cache can be used. */
    private static boolean run(String inventory, String config, String store) {
        PrintStream discard = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        Environment muted = Environment.ofProcess().with(new Terminal(discard, discard, false, false, true, true, 100));
        String[] first = {"scan", "-i", inventory, "-F", config, "--store", store};
        String[] again = {"scan", "-i", inventory, "-F", config, "--store", store, "--format", "json", "-f", "1"};
        return scanCompleted(Main.run(muted, first))
                && scanCompleted(Main.run(muted, again))
                && Main.run(muted, "quorum", "-i", inventory, "-F", config) == 0;
    }

    /** Whether a scan completed. The nodes have findings (1), and on a busy machine a probe may time out (3). */
    private static boolean scanCompleted(int code) {
        return code == ExitCode.NEGATIVE || code == ExitCode.INCOMPLETE;
    }
}
