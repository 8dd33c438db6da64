package holdfast.cli.scan;

import holdfast.cli.Main;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;

/**
 * Runs the program in a separate process, discards its output, and prints the exit code and the number of loaded
 * classes.
 */
final class Counted {

    private Counted() {}

    public static void main(String[] args) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        int code = Main.run(
                Environment.ofProcess().with(new Terminal(nowhere, nowhere, false, false, true, true, 100)), args);
        System.out.println(
                code + " " + ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount());
        System.exit(0);
    }
}
