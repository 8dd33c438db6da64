package holdfast.cli.console;

import holdfast.base.text.Shell;
import holdfast.cli.arguments.Argument;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.remote.remedy.Advice;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The command line that produced a result, used to suggest further commands for the same nodes. Each option declares
 * which of them repeat it ({@link Hint}).
 *
 * @param program how the user invokes holdfast, quoted for the shell
 * @param arguments the words after the program; empty to suppress suggestions
 * @param targets the options that reach the same nodes
 * @param lacksProject whether the command ran without a project and without any policy
 * @param policy renders the policy entries for these nodes
 */
public record TypedCommand(
        String program, Arguments arguments, Arguments targets, boolean lacksProject, PolicyAdvice policy) {
    /** Suppresses suggestions. */
    public static final TypedCommand NOTHING = of(Arguments.NONE);

    private static final Set<String> WITHOUT_HOSTS = Set.of("approve", "checks", "history", "policy");

    /** Returns the command line of a running command. */
    public static TypedCommand of(CommandSpec command) {
        return of(Arguments.typed(command));
    }

    public static TypedCommand of(Arguments arguments) {
        return new TypedCommand(
                Shell.word(ProgramName.asTyped()), arguments, arguments.targets(), false, PolicyAdvice.NONE);
    }

    public TypedCommand with(Arguments otherArguments, Arguments otherTargets) {
        return new TypedCommand(program, otherArguments, otherTargets, lacksProject, policy);
    }

    public TypedCommand withoutProject() {
        return new TypedCommand(program, arguments, targets, !arguments.isEmpty(), policy);
    }

    public TypedCommand with(PolicyAdvice entries) {
        return new TypedCommand(program, arguments, targets, lacksProject, entries);
    }

    /** Whether it runs this command, such as {@code scan}. */
    public boolean is(String command) {
        return arguments.words().indexOf(command) == 0;
    }

    /** Returns the program with these arguments, quoted for the shell. */
    public String line(Arguments words) {
        return program + words.quoted();
    }

    public boolean selectsChecks() {
        return !arguments.with(Hint.SELECTION).isEmpty();
    }

    /** Returns the options that add checks, each after a space. */
    public String checkOptions() {
        return arguments.with(Hint.CHECKS).quoted();
    }

    /** Like {@link #completed(Advice.Holdfast)}, for a subcommand with its arguments. */
    public String completed(String suggested) {
        return completed(new Advice.Holdfast(suggested));
    }

    /** Returns the command with the program's path, and with the options that select the same nodes and checks. */
    public String completed(Advice.Holdfast command) {
        if (arguments.isEmpty()) {
            return command.text();
        }
        if (PipelineJob.isRunning()) {
            return PipelineJob.inPlaceOf(command.arguments());
        }
        if (command.equals(Advice.INIT)) {
            return program + " init" + initOptions().quoted();
        }
        if (command.equals(Advice.SHOW_DRIFT) && selectsChecks()) {
            return completed("scan") + " -v";
        }
        String suggested = command.arguments();
        String name = suggested.split(" ", 2)[0];
        Arguments repeated = WITHOUT_HOSTS.contains(name) ? Arguments.NONE : targets;
        if (name.equals("fix") || name.equals("scan")) {
            repeated = repeated.plus(arguments.with(Hint.CHECKS));
        }
        // A fix must not change more than was scanned, and a repeated scan must belong to the same series.
        if (List.of("fix", "fix --reconcile", "scan").contains(suggested)) {
            repeated = repeated.plus(arguments.with(Hint.SELECTION));
        }
        if (name.equals("fix")) {
            repeated = repeated.plus(arguments.with(Hint.EVERY_FIX));
        }
        // The ID of the waived check selects its framework.
        if (suggested.startsWith("waive ")) {
            repeated = repeated.plus(arguments.with(Hint.CHECKS).without("--framework"));
        }
        return program + " " + suggested + repeated.quoted();
    }

    /** init takes hosts as arguments, and asks for the selection and the policy. */
    private Arguments initOptions() {
        Arguments options = targets.without("--limit", "--policy");
        // Variables apply only to an inventory.
        return options.has("--extra-vars")
                ? options
                : options.replacing(
                        TypedCommand::isHostList,
                        list -> List.of(list.value().orElseThrow().split(",+")));
    }

    private static boolean isHostList(Argument argument) {
        return argument.option().isNamed("--inventory")
                && argument.value()
                        .filter(source -> source.matches("[^\\s'/,][^\\s'/]*,[^\\s'/]*"))
                        .isPresent();
    }
}
