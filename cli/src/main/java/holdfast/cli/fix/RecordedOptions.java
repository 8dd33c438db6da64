package holdfast.cli.fix;

import holdfast.cli.arguments.JournalOptions;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.console.Commands;
import holdfast.cli.console.Environment;
import holdfast.cli.options.InventoryLoader;
import holdfast.inventory.Assignment;
import holdfast.operation.journal.Entry;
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

    /**
     * Sets the inventory and those options of a command that its own command line leaves open. If the recorded options
     * can no longer be parsed, none are used.
     */
    public static RecordedOptions restore(Entry.Started run, Journal scope, Object command, InventoryLoader inventory) {
        Optional<CommandSpec> recorded = parse(run.options());
        Path directory = run.directory().map(Path::of).orElse(NONE.directory());
        if (recorded.isPresent()) {
            // A run records the ansible.cfg that it has read, so none may be searched for.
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

    /** The command {@code fix} accepts every option that a journal records. */
    private static Optional<CommandSpec> parse(List<String> options) {
        String[] words = Stream.concat(Stream.of("fix"), options.stream()).toArray(String[]::new);
        try {
            return Commands.one(Environment.ofProcess(), List.of(FixCommand.class), words)
                    .map(line ->
                            line.parseArgs(words).asCommandLineList().getLast().getCommandSpec());
        } catch (ParameterException e) {
            return Optional.empty();
        }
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
