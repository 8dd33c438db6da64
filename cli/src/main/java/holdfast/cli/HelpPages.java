package holdfast.cli;

import holdfast.base.text.Manual;
import holdfast.base.text.Plural;
import holdfast.cli.console.Text;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Formats help: options are grouped by topic, prose is wrapped to the terminal, and examples stay on one line for
 * copying.
 */
final class HelpPages {

    /** Commands with fewer options get no headings. */
    private static final int MIN_OPTIONS_FOR_HEADINGS = 14;

    private static final Pattern STYLE = Pattern.compile("\\e\\[[\\d;]*m");
    private static final String COMMENT = "    # ";

    /** Headings by the mixin class that declares the options. A command's own options come first. */
    private static final Map<String, String> HEADINGS = Map.ofEntries(
            Map.entry("InventoryOptions", "Inventory and policy"),
            Map.entry("AnsibleOptions", "Ansible compatibility"),
            Map.entry("VaultOptions", "Ansible compatibility"),
            Map.entry("FrameworkOption", "Check selection"),
            Map.entry("CheckSelection", "Check selection"),
            Map.entry("CheckSources", "Check selection"),
            Map.entry("VulnerabilityOptions", "Vulnerability data"),
            Map.entry("SshOptionGroup", "Connection"),
            Map.entry("FixOptions", "Rollout"),
            Map.entry("TemplatesOption", "Rollout"),
            Map.entry("NotifyOptions", "Notifications"),
            Map.entry("SummaryOption", "Notifications"),
            Map.entry("StoreOptions", "History"),
            Map.entry("SinceOptions", "History"),
            Map.entry("ShardOptions", "Sharding"),
            Map.entry("RunOptions", "Output"),
            Map.entry("HeadingOptions", "Output"),
            Map.entry("ResultOptions", "Output"),
            Map.entry("FormatOption", "Output"),
            Map.entry("ScreenOptions", "Output"),
            Map.entry("ColourOption", "Output"),
            Map.entry("ForksOption", "Output"));

    /** The headings of the top-level commands, by the first command under each. */
    private static final Map<String, String> COMMAND_HEADINGS = Map.of(
            "init", "Everyday commands",
            "quorum", "Clusters and access",
            "history", "History and reports",
            "checks", "Reference and setup");

    /** The option that shows what short help leaves out. */
    static final String ALL = "--help-all";

    private static final Set<String> RARE_COMMANDS = Set.of(
            "backup",
            "completion",
            "firewall",
            "templates",
            "inventory discover",
            "inventory graph",
            "report merge",
            "token drill",
            "token trace",
            "token verify");

    /** The options that open the list of any command that has them. */
    private static final List<String> FIRST_OPTIONS = List.of("--check", "--diff", "--yes");

    /** Of the commands' own options, those that short help leaves out. */
    private static final Set<String> RARE_OPTIONS = Set.of(
            "--overwrite",
            "--detailed-exitcode",
            "--revoke",
            "--remove-entry",
            "--restore-entry",
            "--deep",
            "--extra-vars",
            "--assume-starts",
            "--assume-mounted",
            "--shutdown-timeout");

    /** Of the options that commands share, those that short help shows. */
    private static final Set<String> DAILY_OPTIONS = Set.of(
            "--inventory",
            "--limit",
            "--policy",
            "--checks",
            "--tags",
            "--framework",
            "--user",
            "--become",
            "--check",
            "--diff",
            "--yes",
            "--why",
            "--serial",
            "--notify",
            "--since",
            "--format",
            "--report",
            "--verbose");

    private final boolean isComplete;

    HelpPages(boolean isComplete) {
        this.isComplete = isComplete;
    }

    /** Formats the help of a command and its subcommands. */
    void layOut(CommandLine line) {
        Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>(line.getHelpSectionMap());
        sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, this::options);
        sections.put(UsageMessageSpec.SECTION_KEY_FOOTER, help -> footer(help) + hint(help));
        sections.put(
                UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING,
                help -> isTopLevel(help) ? "" : help.commandListHeading());
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, this::commands);
        line.setHelpSectionMap(sections);
        abbreviate(line);
    }

    /** A synopsis with thirty options is unreadable. */
    private static void abbreviate(CommandLine line) {
        line.getCommandSpec().usageMessage().abbreviateSynopsis(true);
        line.getSubcommands().values().forEach(HelpPages::abbreviate);
    }

    /** Returns the help entry for one option. */
    static String entry(CommandLine line, OptionSpec option) {
        return line.getHelp().optionListExcludingGroups(List.of(option));
    }

    private static List<OptionSpec> allOptions(Help help) {
        return help.commandSpec().options().stream()
                .filter(option -> !option.hidden())
                .toList();
    }

    private List<OptionSpec> shownOptions(Help help) {
        List<OptionSpec> all = allOptions(help);
        return isComplete || all.size() < MIN_OPTIONS_FOR_HEADINGS
                ? all
                : all.stream()
                        .filter(option -> Stream.of(option.names()).noneMatch(RARE_OPTIONS::contains))
                        .filter(option -> heading(option).isEmpty()
                                || (help.commandSpec().name().equals("vulnerabilities")
                                        && Stream.of(option.names()).anyMatch(Set.of("--data", "--download")::contains))
                                || Stream.of(option.names()).anyMatch(DAILY_OPTIONS::contains))
                        .toList();
    }

    private Map<String, Help> shownCommands(Help help) {
        Map<String, Help> shown = new LinkedHashMap<>(help.subcommands());
        shown.values()
                .removeIf(command -> !isComplete
                        && RARE_COMMANDS.contains(
                                command.commandSpec().qualifiedName().replaceFirst("^\\S+ ", "")));
        return shown;
    }

    private String hint(Help help) {
        int options = allOptions(help).size() - shownOptions(help).size();
        int commands = help.subcommands().size() - shownCommands(help).size();
        return options + commands == 0
                ? ""
                : "%nFor %s: %s %s%n"
                        .formatted(
                                commands > 0
                                        ? Plural.count(commands, "more command")
                                        : Plural.count(options, "more option"),
                                help.commandSpec().qualifiedName(),
                                ALL);
    }

    private String options(Help help) {
        List<OptionSpec> shown = shownOptions(help).stream()
                .sorted(Comparator.comparingInt(HelpPages::rank))
                .toList();
        if (allOptions(help).size() < MIN_OPTIONS_FOR_HEADINGS) {
            return help.optionListExcludingGroups(shown);
        }
        Map<String, List<OptionSpec>> groups = new LinkedHashMap<>();
        groups.put("", new ArrayList<>());
        shown.forEach(option -> groups.computeIfAbsent(heading(option), heading -> new ArrayList<>())
                .add(option));
        StringBuilder text = new StringBuilder();
        groups.forEach((heading, options) -> {
            if (!heading.isEmpty()) {
                text.append("%n%s:%n".formatted(heading));
            }
            text.append(help.optionListExcludingGroups(options));
        });
        return text.toString();
    }

    private static boolean isTopLevel(Help help) {
        return help.commandSpec().parent() == null;
    }

    private String commands(Help help) {
        if (!isTopLevel(help)) {
            return help.commandList(shownCommands(help));
        }
        return help.commandList(shownCommands(help))
                .lines()
                .map(line -> {
                    String heading = COMMAND_HEADINGS.get(
                            STYLE.matcher(line).replaceAll("").replaceFirst("^  (\\S+) .*", "$1"));
                    return (heading == null ? "" : "\n" + heading + ":\n") + line + "\n";
                })
                .collect(Collectors.joining());
    }

    private static int rank(OptionSpec option) {
        int position = FIRST_OPTIONS.indexOf(option.longestName());
        return position < 0 ? FIRST_OPTIONS.size() : position;
    }

    private static String heading(OptionSpec option) {
        return !FIRST_OPTIONS.contains(option.longestName()) && option.userObject() instanceof Member field
                ? HEADINGS.getOrDefault(field.getDeclaringClass().getSimpleName(), "")
                : "";
    }

    private static String footer(Help help) {
        List<String> lines = Arrays.stream(help.commandSpec().usageMessage().footer())
                .map(line -> Manual.withPaths(line.replace("%%", "%")))
                .toList();
        int width = help.commandSpec().usageMessage().width();
        int commands =
                lines.stream().mapToInt(line -> line.indexOf(COMMENT)).max().orElse(-1);
        StringBuilder text = new StringBuilder();
        for (String line : lines) {
            int comment = line.indexOf(COMMENT);
            if (comment > 0) {
                // Align the comments where they fit.
                String aligned = Text.pad(line.substring(0, comment), commands) + line.substring(comment + 1);
                text.append(aligned.length() <= width ? aligned : line).append('\n');
            } else if (line.startsWith(" ")) {
                text.append(line).append('\n');
            } else {
                Text.wrap(line, width).forEach(part -> text.append(part).append('\n'));
            }
        }
        return text.toString();
    }
}
