package holdfast.cli.console;

import holdfast.base.text.Shell;
import holdfast.remote.remedy.Advice;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command line that produced a result, used to suggest follow-up commands for the same nodes.
 *
 * @param program how the user invokes holdfast
 * @param line the complete command line, shell-quoted; empty to suppress suggestions
 * @param targetOptions its inventory and connection options, shell-quoted
 * @param lacksProject whether the command ran without a project and without any policy
 * @param policy renders the policy entries for these nodes
 */
public record TypedCommand(
        String program, String line, String targetOptions, boolean lacksProject, PolicyAdvice policy) {

    public TypedCommand(String program, String line, String targetOptions) {
        this(program, line, targetOptions, false, PolicyAdvice.NONE);
    }

    /** Suppresses follow-up suggestions. */
    public static final TypedCommand NOTHING = new TypedCommand("", "", "");

    private static final Set<String> WITHOUT_HOSTS = Set.of("approve", "checks", "history", "policy");

    /** The option and its value, as separate words or as one, in the quoting of {@code Shell.word}. */
    private static final Pattern CHECKS_DIR =
            Pattern.compile(" '?--checks-dir[= ](?:(?<='--checks-dir=)[^']*+')?(?:'[^']*+'|\\\\'|[^\\s'])*+");

    private static final Pattern TEMPLATES =
            Pattern.compile(CHECKS_DIR.pattern().replace("checks-dir", "templates"));

    private static final Pattern FRAMEWORK =
            Pattern.compile(" (?:--framework[= ][a-z0-9,-]++|'--framework=[a-z0-9,-]++')");

    private static final Pattern SELECTION = Pattern.compile(
            " (?:'--(?:checks|tags|skip-tags)=[^']*+'|(?:--(?:checks|tags|skip-tags)[= ]|-t )(?:'[^']*+'|[^\\s'])++)");

    private static final Pattern NOT_FOR_INIT = Pattern.compile(" (?:-l|--policy) (?:'[^']*+'|\\\\'|[^\\s'])++");
    private static final Pattern HOST_LIST = Pattern.compile(" -i ('?)([^\\s'/]*,[^\\s'/]*)\\1(?= |$)");

    public TypedCommand withoutProject() {
        return new TypedCommand(program, line, targetOptions, !line.isEmpty(), policy);
    }

    public TypedCommand with(PolicyAdvice entries) {
        return new TypedCommand(program, line, targetOptions, lacksProject, entries);
    }

    public boolean selectsChecks() {
        return SELECTION.matcher(line).find();
    }

    /** init takes hosts as arguments, and asks for the selection and the policy. */
    private String initOptions() {
        String options = NOT_FOR_INIT.matcher(targetOptions).replaceAll("");
        if (options.contains(" -e ")) {
            // Variables apply only to an inventory.
            return options;
        }
        return HOST_LIST
                .matcher(options)
                .replaceAll(
                        list -> Matcher.quoteReplacement(Stream.of(list.group(2).split(",", -1))
                                .filter(host -> !host.isEmpty())
                                .map(host -> " " + Shell.word(host))
                                .collect(Collectors.joining())));
    }

    /** Creates a command line that selects no nodes. */
    public static TypedCommand of(String program, String rest) {
        return new TypedCommand(program, program + " " + rest, "");
    }

    /** Returns the command line's {@code --framework} and {@code --checks-dir} options, which add checks. */
    public String checkOptions() {
        return frameworkOptions() + matches(CHECKS_DIR);
    }

    public String frameworkOptions() {
        return matches(FRAMEWORK);
    }

    private String matches(Pattern option) {
        return option.matcher(line).results().map(MatchResult::group).collect(Collectors.joining());
    }

    /** Like {@link #completed(Advice.Holdfast)}, for a subcommand with its arguments. */
    public String completed(String arguments) {
        return completed(new Advice.Holdfast(arguments));
    }

    /** Returns the command with the program's path, and with the options that select the same nodes and checks. */
    public String completed(Advice.Holdfast command) {
        if (line.isEmpty()) {
            return command.text();
        }
        if (command.equals(Advice.INIT)) {
            return program + " init" + initOptions();
        }
        String arguments = command.arguments();
        String name = arguments.split(" ", 2)[0];
        boolean isFix = name.equals("fix");
        boolean selectsNoChecks = isFix && (arguments.equals(name) || arguments.equals("fix --reconcile"));
        return program + " " + arguments
                + (WITHOUT_HOSTS.contains(name) ? "" : targetOptions)
                + (isFix || name.equals("scan") ? checkOptions() : "")
                // A fix must not change more than was scanned.
                + (selectsNoChecks ? matches(SELECTION) : "")
                + (isFix ? matches(TEMPLATES) : "")
                + (arguments.startsWith("waive ") ? matches(CHECKS_DIR) : "");
    }
}
