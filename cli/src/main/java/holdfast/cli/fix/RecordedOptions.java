package holdfast.cli.fix;

import holdfast.cli.console.Commands;
import holdfast.cli.console.Environment;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.FrameworkOption;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.TemplatesOption;
import holdfast.cli.token.TokenCommand;
import holdfast.operation.journal.Entry;
import holdfast.remote.node.Target;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The options of a recorded run. Its connection and policy options also apply to its undo, from any working directory.
 */
public final class RecordedOptions {

    /** No recorded run. */
    public static final RecordedOptions NONE = new RecordedOptions();

    /** The commands that change nodes and can be undone. */
    private static final List<Class<?>> CHANGING = List.of(FixCommand.class, UndoCommand.class, TokenCommand.class);

    private final List<Object> groups = new ArrayList<>();
    private Path directory = Path.of("").toAbsolutePath();

    private RecordedOptions() {}

    /** Reads the recorded options. If the command line can no longer be parsed, none are used. */
    public static RecordedOptions of(Entry.Started started) {
        RecordedOptions options = new RecordedOptions();
        if (started.options().isPresent()) {
            List<String> words = new ArrayList<>(List.of("fix"));
            words.addAll(started.options().get());
            options.parse(words);
            started.directory().map(Path::of).ifPresent(directory -> options.directory = directory);
        } else {
            // Older versions recorded only the arguments, so infer the working directory from the inventory.
            options.parse(started.arguments());
            options.group(InventoryOptions.class)
                    .flatMap(inventory -> directory(inventory.sources, started.inventory()))
                    .ifPresent(options::startedIn);
        }
        return options;
    }

    /** Reads the command line as it was typed, which is where older versions recorded the pace. */
    static RecordedOptions typed(Entry.Started started) {
        RecordedOptions options = new RecordedOptions();
        options.parse(started.arguments());
        return options;
    }

    boolean hasSavedPlan() {
        return group(PlanOptions.class).filter(PlanOptions::hasSavedPlan).isPresent();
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

    /** Collects mixins recursively: those of {@code token create} are nested two levels deep. */
    private void collect(CommandSpec spec) {
        for (CommandSpec mixin : spec.mixins().values()) {
            groups.add(mixin.userObject());
            collect(mixin);
        }
    }

    private <T> Optional<T> group(Class<T> type) {
        return groups.stream().filter(type::isInstance).map(type::cast).findFirst();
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

    private void startedIn(Path start) {
        directory = start;
        group(SshOptionGroup.class).ifPresent(ssh -> ssh.startedIn(start));
        group(InventoryOptions.class).ifPresent(inventory -> inventory.startedIn(start));
        group(TemplatesOption.class).ifPresent(templates -> templates.startedIn(start));
    }

    /** Returns the base directory for relative paths in the inventory. */
    public Path directory() {
        return directory;
    }

    /** Resolves the target's private key against the run's working directory. */
    public Target resolveKey(Target target) {
        return target.withPrivateKey(target.privateKey().map(directory::resolve));
    }

    /** Applies the recorded connection options that the command line does not set. */
    public void applyTo(SshOptionGroup ssh) {
        ssh.startedIn(Path.of("").toAbsolutePath());
        group(SshOptionGroup.class).ifPresent(ssh::unlessGiven);
    }

    /** Applies the recorded policy options. */
    public void applyTo(InventoryOptions inventory) {
        if (!inventory.sources.isEmpty()) {
            // Paths in a different inventory are relative to the current directory.
            directory = Path.of("").toAbsolutePath();
        }
        group(InventoryOptions.class).ifPresent(recorded -> {
            recorded.ansible.asRecorded();
            inventory.unlessGiven(recorded);
        });
    }

    /** Applies the recorded pace. */
    void applyTo(FixOptions fixing, ForksOption forks) {
        group(FixOptions.class).ifPresent(fixing::unlessGiven);
        group(ForksOption.class).ifPresent(forks::unlessGiven);
    }

    /** Applies the recorded reconciliation. */
    void applyTo(ReconcileOptions reconcile) {
        group(ReconcileOptions.class).ifPresent(reconcile::unlessGiven);
    }

    /** Applies the recorded custom templates. */
    void applyTo(TemplatesOption templates) {
        group(TemplatesOption.class).ifPresent(templates::unlessGiven);
    }

    /** Applies the recorded directories of check files. */
    public void applyTo(CheckSources sources) {
        group(CheckSources.class).ifPresent(sources::unlessGiven);
    }

    /** Applies the recorded frameworks. */
    void applyTo(FrameworkOption frameworks) {
        group(FrameworkOption.class).ifPresent(frameworks::unlessGiven);
    }
}
