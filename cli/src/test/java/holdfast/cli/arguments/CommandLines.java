package holdfast.cli.arguments;

import holdfast.base.text.Shell;
import holdfast.cli.console.Commands;
import holdfast.cli.console.Environment;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.fix.FixCommand;
import holdfast.cli.scan.ScanCommand;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Parses the command line of a scan or a fix, without running it. */
public final class CommandLines {
    private CommandLines() {}

    public static CommandSpec parsed(String line) {
        String[] words = Shell.words(line).toArray(String[]::new);
        CommandLine root = Commands.one(Environment.ofProcess(), List.of(ScanCommand.class, FixCommand.class), words)
                .orElseThrow();
        return root.parseArgs(words).subcommand().commandSpec();
    }

    public static TypedCommand typed(String line) {
        return TypedCommand.of(parsed(line));
    }
}
