package holdfast.cli;

import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.settings.Settings;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * A silent run of what people start, so that the launcher's cache learns the classes that it needs (docs/adr/0003): scans
 * and a question about the quorum, with both outputs. Each class in the cache costs every start a little: what is not run
 * here is not in it.
 */
public final class Rehearsal {

    private Rehearsal() {}

    /** @param args the practice nodes' inventory, their ssh configuration, and a file for the history */
    public static void main(String[] args) {
        System.setProperty(Settings.PROPERTY, "none");
        System.exit(run(args[0], args[1], args[2]) ? 0 : 1);
    }

    /** Whether everything went as it should, so that the cache is worth keeping. */
    private static boolean run(String inventory, String config, String store) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        Environment silent =
                Environment.ofProcess().with(new Terminal(nowhere, nowhere, false, false, true, true, 100));
        String[] first = {"scan", "-i", inventory, "-F", config, "--store", store};
        String[] again = {"scan", "-i", inventory, "-F", config, "--store", store, "--format", "json", "-f", "1"};
        return isWhole(Main.run(silent, first))
                && isWhole(Main.run(silent, again))
                && Main.run(silent, "quorum", "-i", inventory, "-F", config) == 0;
    }

    /** Something is wrong there, and on a busy machine (3) a node may have left a question open. */
    private static boolean isWhole(int code) {
        return code == 1 || code == 3;
    }
}
