package holdfast.cli.fix;

import holdfast.cli.arguments.JournalOptions;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.console.Commands;
import holdfast.cli.console.Environment;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.token.TokenCommand;
import holdfast.inventory.Assignment;
import holdfast.operation.journal.Entry;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Restores the options of a recorded run for its undo or its resume, from any working directory.
 *
 * @param directory the base directory for relative paths in the inventory
 */
public record RecordedOptions(Path directory) {
    /** No recorded run. */
    public static final RecordedOptions NONE = new RecordedOptions(Path.of("").toAbsolutePath());

    /** The commands that change nodes and can be undone. */
    private static final List<Class<?>> CHANGING = List.of(FixCommand.class, UndoCommand.class, TokenCommand.class);

    /**
     * Sets the inventory and those options of a command that its own command line leaves open. If the recorded options
     * can no longer be parsed, none are used.
     */
    public static RecordedOptions restore(Entry.Started run, Journal scope, Object command, InventoryLoader inventory) {
        // fix accepts every option that a journal records. Older versions recorded only the typed arguments.
        Optional<CommandSpec> recorded = parse(run.options()
                .map(options ->
                        Stream.concat(Stream.of("fix"), options.stream()).toList())
                .orElse(run.arguments()));
        Path directory = run.directory()
                .map(Path::of)
                .or(() -> recorded.flatMap(
                        spec -> directory(spec.findOption("--inventory").getValue(), run.inventory())))
                .orElse(NONE.directory());
        if (recorded.isPresent()) {
            // Older versions read no ansible.cfg, and later ones record the one that they have read.
            recorded.get()
                    .findOption("--no-ansible-config")
                    .setValue(recorded.get().findOption("--ansible-config").getValue() == null);
            JournalOptions.restore(recorded.get().userObject(), scope, directory, command);
        }
        if (!inventory.options.sources.isEmpty()) {
            // The paths in another inventory are relative to the current directory.
            return NONE;
        }
        inventory.options.sources = run.inventory();
        return new RecordedOptions(directory);
    }

    /** Restores options that older versions recorded only as typed arguments. */
    static void restoreTyped(Entry.Started run, Object... groups) {
        parse(run.arguments())
                .ifPresent(
                        typed -> JournalOptions.restore(typed.userObject(), Journal.RESUME, NONE.directory(), groups));
    }

    private static Optional<CommandSpec> parse(List<String> arguments) {
        String[] words = arguments.toArray(String[]::new);
        try {
            return Commands.one(Environment.ofProcess(), CHANGING, words)
                    .map(line ->
                            line.parseArgs(words).asCommandLineList().getLast().getCommandSpec())
                    .filter(command -> command.findOption("--ansible-config") != null);
        } catch (ParameterException e) {
            return Optional.empty();
        }
    }

    /** Infers the working directory by comparing relative sources with their recorded absolute paths. */
    static Optional<Path> directory(List<String> typed, List<String> recorded) {
        for (int i = 0; i < Math.min(typed.size(), recorded.size()); i++) {
            try {
                Path relative = Path.of(typed.get(i)).normalize();
                Path absolute = Path.of(recorded.get(i));
                if (!relative.isAbsolute() && absolute.isAbsolute() && absolute.endsWith(relative)) {
                    Path directory = absolute;
                    for (int name = 0; name < relative.getNameCount() && directory != null; name++) {
                        directory = directory.getParent();
                    }
                    return Optional.ofNullable(directory);
                }
            } catch (InvalidPathException e) {
                // A host list may not be a valid path, and implies no directory.
            }
        }
        return Optional.empty();
    }

    /** Resolves the relative paths of the nodes' private keys against the run's working directory. */
    public List<Assignment> resolveKeys(List<Assignment> nodes) {
        return nodes.stream()
                .map(node -> new Assignment(
                        node.target().withPrivateKey(node.target().privateKey().map(directory::resolve)),
                        node.policy()))
                .toList();
    }
}
