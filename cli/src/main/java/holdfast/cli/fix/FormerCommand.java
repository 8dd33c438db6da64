package holdfast.cli.fix;

import holdfast.cli.console.Commands;
import holdfast.cli.console.Environment;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.TemplatesOption;
import holdfast.cli.token.TokenCommand;
import holdfast.journal.Entry;
import holdfast.node.Target;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The options of a recorded run: what it was told about logins and about what is right holds for its undo too, from
 * whichever directory that is started.
 */
final class FormerCommand {

    /** There was none. */
    static final FormerCommand NONE = new FormerCommand();

    /** The verbs that change nodes, so that there is something to undo. */
    private static final List<Class<?>> CHANGING = List.of(FixCommand.class, UndoCommand.class, TokenCommand.class);

    private final List<Object> groups = new ArrayList<>();
    private Path directory = Path.of("").toAbsolutePath();

    private FormerCommand() {}

    /** None of its options where its command line is not understood any more. */
    static FormerCommand of(Entry.Started started) {
        FormerCommand former = new FormerCommand();
        if (started.options().isPresent()) {
            List<String> words = new ArrayList<>(List.of("fix"));
            words.addAll(started.options().get());
            former.parse(words);
            started.directory().map(Path::of).ifPresent(directory -> former.directory = directory);
        } else {
            // As earlier versions recorded it: what was typed, and where it was typed only by the inventory.
            former.parse(started.arguments());
            former.group(InventoryOptions.class)
                    .flatMap(inventory -> directory(inventory.sources, started.inventory()))
                    .ifPresent(former::startedIn);
        }
        return former;
    }

    private void parse(List<String> arguments) {
        try {
            String[] words = arguments.toArray(String[]::new);
            Commands.one(Environment.ofProcess(), CHANGING, words).ifPresent(line -> {
                ParseResult parsed = line.parseArgs(words);
                while (parsed.hasSubcommand()) {
                    parsed = parsed.subcommand();
                }
                collect(parsed.commandSpec());
            });
        } catch (ParameterException e) {
            groups.clear();
        }
    }

    /** Groups of options lie in groups: those of {@code token create} are two below it. */
    private void collect(CommandSpec spec) {
        for (CommandSpec mixin : spec.mixins().values()) {
            groups.add(mixin.userObject());
            collect(mixin);
        }
    }

    private <T> Optional<T> group(Class<T> type) {
        return groups.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    /** The directory in which a source was typed that is recorded with its whole path. */
    static Optional<Path> directory(List<String> typed, List<String> recorded) {
        for (int i = 0; i < Math.min(typed.size(), recorded.size()); i++) {
            try {
                Path relative = Path.of(typed.get(i)).normalize();
                Path whole = Path.of(recorded.get(i));
                if (!relative.isAbsolute() && whole.isAbsolute() && whole.endsWith(relative)) {
                    Path directory = whole;
                    for (int name = 0; name < relative.getNameCount() && directory != null; name++) {
                        directory = directory.getParent();
                    }
                    return Optional.ofNullable(directory);
                }
            } catch (InvalidPathException e) {
                // A list of hosts may be no path, and tells of no directory.
            }
        }
        return Optional.empty();
    }

    private void startedIn(Path start) {
        directory = start;
        group(SshOptionGroup.class).ifPresent(ssh -> ssh.startedIn(start));
        group(InventoryOptions.class).ifPresent(inventory -> inventory.startedIn(start));
        group(TemplatesOption.class).ifPresent(templates -> templates.startedIn(start));
    }

    /** What files that the inventory names are relative to. */
    Path directory() {
        return directory;
    }

    /** With the key that an inventory names relative to the directory in which the run was started. */
    Target located(Target target) {
        return target.withPrivateKey(target.privateKey().map(directory::resolve));
    }

    /** Fills in how the run got into the nodes, where the command line leaves it open. */
    void into(SshOptionGroup ssh) {
        ssh.startedIn(Path.of("").toAbsolutePath());
        group(SshOptionGroup.class).ifPresent(ssh::unlessGiven);
    }

    /** Fills in what was right for the run. */
    void into(InventoryOptions inventory) {
        if (!inventory.sources.isEmpty()) {
            // Another inventory names its files from here.
            directory = Path.of("").toAbsolutePath();
        }
        group(InventoryOptions.class).ifPresent(recorded -> {
            recorded.ansible.asRecorded();
            inventory.unlessGiven(recorded);
        });
    }

    /** Fills in the user's own templates. */
    void into(TemplatesOption templates) {
        group(TemplatesOption.class).ifPresent(templates::unlessGiven);
    }
}
