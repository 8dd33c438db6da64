package holdfast.cli;

import holdfast.base.problem.Problems;
import holdfast.cli.checks.ChecksCommand;
import holdfast.cli.console.Commands;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * A command-line error, with a suggestion where possible.
 *
 * @param option the option that is affected or was probably meant, whose help is shown as well
 */
record CommandLineError(String message, Optional<OptionSpec> option) {

    static CommandLineError of(ParameterException problem) {
        String reason = Commands.reason(problem);
        CommandLine line = problem.getCommandLine();
        if (problem instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            String word = unmatched.getUnmatched().get(0);
            return unmatched.isUnknownOption() ? unknown(line, word) : unexpectedArgument(line, word);
        }
        ArgSpec about = problem instanceof MissingParameterException missing
                        && !missing.getMissing().isEmpty()
                ? missing.getMissing().get(0)
                : problem.getArgSpec();
        return new CommandLineError(
                reason, about instanceof OptionSpec option ? Optional.of(option) : Optional.empty());
    }

    private static CommandLineError unknown(CommandLine line, String word) {
        String name = word.replaceFirst("=.*", "");
        String message = "unknown option '%s'".formatted(name);
        Optional<OptionHints.Hint> hint = OptionHints.option(name);
        // Not every command has the suggested option.
        Optional<OptionSpec> suggested = hint.flatMap(OptionHints.Hint::option)
                .map(option -> line.getCommandSpec().findOption(option));
        if (hint.isPresent() && (hint.get().option().isEmpty() || suggested.isPresent())) {
            return new CommandLineError("%s; %s".formatted(message, hint.get().text()), suggested);
        }
        List<OptionSpec> options = line.getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .toList();
        Optional<String> near = name.length() < 4
                ? Optional.empty()
                : Problems.didYouMean(
                        name,
                        options.stream()
                                .flatMap(option -> List.of(option.names()).stream())
                                .filter(known -> known.startsWith("--"))
                                .toList());
        return near.map(known -> new CommandLineError(
                        "%s; did you mean %s?".formatted(message, known),
                        Optional.ofNullable(line.getCommandSpec().findOption(known))))
                .orElse(new CommandLineError(message, Optional.empty()));
    }

    private static CommandLineError unexpectedArgument(CommandLine line, String word) {
        if (line.getSubcommands().isEmpty() || line.getCommand() instanceof ChecksCommand) {
            return new CommandLineError("unexpected argument '%s'".formatted(word), Optional.empty());
        }
        String program = line.getCommandSpec().qualifiedName();
        Optional<String> hint = line.getParent() == null ? OptionHints.command(word) : Optional.empty();
        return new CommandLineError(
                hint.or(() -> Problems.didYouMean(word, line.getSubcommands().keySet()))
                        .map(command -> "unknown command '%s %s'; did you mean '%s %s'?"
                                .formatted(program, word, program, command))
                        .orElse("unknown command '%s %s'".formatted(program, word)),
                Optional.empty());
    }
}
