package holdfast.cli.console;

import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Makes picocli's command lines of the verbs' classes. */
public final class Commands {

    private Commands() {}

    /** The program without its verbs. */
    @Command(name = "holdfast", mixinStandardHelpOptions = true, versionProvider = Version.class)
    private static final class Alone implements Runnable {
        @Override
        public void run() {
            throw new IllegalStateException("it is only built for a verb");
        }
    }

    /**
     * The program with that verb alone that the first word names. To read what is written at all the others costs a start
     * more than all that a short one does.
     *
     * @param verbs where it is looked for
     * @return empty when it is none of them
     */
    public static Optional<CommandLine> one(Environment environment, List<Class<?>> verbs, String... words) {
        for (Class<?> verb : verbs) {
            Command one = verb.getAnnotation(Command.class);
            if (words.length > 0 && one != null && one.name().equals(words[0])) {
                CommandLine.IFactory factory = factory(environment);
                return Optional.of(
                        literal(new CommandLine(new Alone(), factory).addSubcommand(new CommandLine(verb, factory))));
            }
        }
        return Optional.empty();
    }

    /** With every word as it was typed: {@code @} begins a file to the options that say so, and a group to others. */
    public static CommandLine literal(CommandLine line) {
        return line.setExpandAtFiles(false);
    }

    /** Has all of a command line read, whatever is wrong in it; the mistakes are in its result. */
    public static void collectMistakes(CommandLine line) {
        line.getCommandSpec().parser().collectErrors(true);
        line.getSubcommands().values().forEach(Commands::collectMistakes);
    }

    /** What is wrong in a command line, in a sentence. */
    public static String reason(ParameterException problem) {
        if (problem.getCause() instanceof Expected expected && problem.getArgSpec() instanceof OptionSpec option) {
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
