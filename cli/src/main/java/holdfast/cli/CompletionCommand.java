package holdfast.cli;

import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Version;
import holdfast.cli.options.Choice;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a completion script, and answers what such a script asks. */
@Command(
        name = "completion",
        description = "Prints a completion script for a shell.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        footer = {
            "",
            "The packages bring it along. It completes verbs, options, files, checks, tags, runs, and the nodes of the inventory that is named.",
            "",
            "Examples:",
            "  source <(holdfast completion bash)    # for zsh the same with zsh",
            "  holdfast completion fish > ~/.config/fish/completions/holdfast.fish"
        })
final class CompletionCommand implements Callable<Integer> {

    /** The shells that are served. */
    static final class Shells extends Choice.OfWords {
        Shells() {
            super("bash", "zsh", "fish");
        }
    }

    @Option(
            names = "--candidates",
            hidden = true,
            description = "what can follow these words, the last of them unfinished")
    private boolean candidates;

    @Parameters(paramLabel = "SHELL", description = "bash, zsh or fish", completionCandidates = Shells.class)
    private List<String> words = new ArrayList<>();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private CommandSpec spec;

    private final Environment environment;
    private final Terminal terminal;

    CompletionCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() {
        if (candidates) {
            terminal.out().print(Completion.of(environment, words).text());
            return 0;
        }
        if (words.size() != 1) {
            throw new ParameterException(spec.commandLine(), "one shell is needed: bash, zsh or fish");
        }
        terminal.out().print(script(new Shells().convert(words.get(0))));
        return 0;
    }

    private static String script(String shell) {
        String name = "completion." + shell;
        try (InputStream script = CompletionCommand.class.getResourceAsStream(name)) {
            if (script == null) {
                throw new IllegalStateException(name + " is not in this program");
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
