package holdfast.cli;

import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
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

/** Prints a shell completion script and supplies the candidates that the script requests. */
@Command(
        name = "completion",
        description = "Print a shell completion script.",
        footer = {
            "",
            "The holdfast packages already include these scripts. They complete commands, options, files, checks, tags, runs, and the hosts of the given inventory.",
            "",
            "Examples:",
            "  source <(holdfast completion bash)    # or zsh",
            "  holdfast completion fish > ~/.config/fish/completions/holdfast.fish"
        })
final class CompletionCommand implements Callable<Integer> {

    /** The supported shells. */
    static final class Shells extends Choice.OfWords {
        Shells() {
            super("bash", "zsh", "fish");
        }
    }

    @Option(names = "--candidates", hidden = true, description = "List the completions for the last of the given words")
    @NotRepeated
    private boolean candidates;

    @Parameters(paramLabel = "SHELL", description = "Shell: bash, zsh or fish", completionCandidates = Shells.class)
    private List<String> words = new ArrayList<>();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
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
            terminal.out().document(Completion.of(environment, words).text());
            return ExitCode.OK;
        }
        if (words.size() != 1) {
            throw new ParameterException(spec.commandLine(), "specify exactly one shell: bash, zsh or fish");
        }
        terminal.out().document(script(new Shells().convert(words.get(0))));
        return ExitCode.OK;
    }

    private static String script(String shell) {
        String name = "completion." + shell;
        try (InputStream script = CompletionCommand.class.getResourceAsStream(name)) {
            if (script == null) {
                throw new IllegalStateException(name + " is missing from this build");
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
