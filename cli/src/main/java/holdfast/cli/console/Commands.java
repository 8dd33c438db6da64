package holdfast.cli.console;

import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Builds picocli command lines from the command classes. */
public final class Commands {

    private Commands() {}

    /** The top-level command without its subcommands. */
    @Command(name = "holdfast")
    private static final class BareRoot implements Runnable {
        @Override
        public void run() {
            throw new IllegalStateException("this command line requires a subcommand");
        }
    }

    /**
     * Builds a command line with only the subcommand that the first word names. Reading the annotations of all commands
     * would take longer than running a short one.
     *
     * @param commands the command classes to search
     * @return empty if none matches
     */
    public static Optional<CommandLine> one(Environment environment, List<Class<?>> commands, String... words) {
        for (Class<?> command : commands) {
            Command one = command.getAnnotation(Command.class);
            if (words.length > 0 && one != null && one.name().equals(words[0])) {
                CommandLine.IFactory factory = factory(environment);
                return Optional.of(configured(
                        new CommandLine(new BareRoot(), factory).addSubcommand(new CommandLine(command, factory))));
            }
        }
        return Optional.empty();
    }

    /** Applies what all commands have in common, also to the subcommands. */
    public static CommandLine configured(CommandLine line) {
        CommandSpec spec = line.getCommandSpec().mixinStandardHelpOptions(true).versionProvider(new Version());
        if (spec.findOption(ColourOption.NAME) == null) {
            line.addMixin("colour", new ColourOption());
        }
        if (!spec.usageMessage().exitCodeList().isEmpty()) {
            spec.usageMessage().exitCodeListHeading("%nExit codes:%n");
        }
        line.getSubcommands().values().forEach(Commands::configured);
        // "@" introduces a file for some options and a group for others.
        return line.setExpandAtFiles(false);
    }

    /** Makes the parser read the entire command line and collect errors in its result. */
    public static void collectErrors(CommandLine line) {
        line.getCommandSpec().parser().collectErrors(true);
        line.getSubcommands().values().forEach(Commands::collectErrors);
    }

    /** Describes a command-line error in one sentence. */
    public static String reason(ParameterException problem) {
        if (problem.getCause() instanceof InvalidOptionValueException expected
                && problem.getArgSpec() instanceof OptionSpec option) {
            return option.longestName() + " " + expected.getMessage();
        }
        return problem.getCause() instanceof UsageError usage ? usage.why() : String.valueOf(problem.getMessage());
    }

    /** Passes the environment, or its terminal, to each command and option group whose constructor takes it. */
    public static CommandLine.IFactory factory(Environment environment) {
        return new Factory(environment);
    }

    private record Factory(Environment environment) implements CommandLine.IFactory {
        @Override
        public <K> K create(Class<K> type) throws Exception {
            for (Constructor<?> constructor : type.getDeclaredConstructors()) {
                for (Object argument : List.of(environment, environment.terminal())) {
                    if (Arrays.equals(constructor.getParameterTypes(), new Class<?>[] {argument.getClass()})) {
                        constructor.setAccessible(true);
                        return type.cast(constructor.newInstance(argument));
                    }
                }
            }
            return CommandLine.defaultFactory().create(type);
        }
    }
}
