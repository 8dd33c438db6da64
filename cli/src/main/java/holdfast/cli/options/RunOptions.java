package holdfast.cli.options;

import holdfast.audit.check.Severity;
import holdfast.base.text.Shell;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.SettingKey;
import holdfast.output.report.ReportFormat;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The execution and output options shared by all commands that connect to nodes. */
public final class RunOptions {

    @Mixin
    public ForksOption forks = new ForksOption();

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "Output format: console, or any --report format (default: console)",
            converter = Choice.OfOutput.class,
            completionCandidates = Choice.OfOutput.class)
    private Choice.Output format = Choice.Output.CONSOLE;

    @Option(
            names = "--report",
            paramLabel = "FORMAT=FILE",
            description =
                    "Also write a report, such as html=fleet.html. Formats: json, html, junit, sarif, csv, csv-bom, markdown, prometheus, oscal (repeatable)")
    List<String> reports = new ArrayList<>();

    @Mixin
    public HeadingOptions heading = new HeadingOptions();

    @Option(
            names = "--fail-on",
            paramLabel = "SEVERITY",
            description = "Minimum severity that causes exit code 1: low, medium, high or critical (default: low)",
            converter = Choice.OfSeverity.class,
            completionCandidates = Choice.OfSeverity.class)
    public Severity failOn = Severity.LOW;

    @Option(
            names = {"-v", "--verbose"},
            description = "Show evidence and passed checks")
    boolean[] verbosity = new boolean[0];

    @Option(names = "--all", description = "Show every check on every node, not just failures")
    public boolean all;

    @Option(
            names = "--series",
            paramLabel = "NAME",
            description =
                    "Name of the series of runs to compare with (default: the series setting, or the inventory path)")
    @Nullable
    String series;

    @Mixin
    public ScreenOptions screen = new ScreenOptions();

    @Option(names = "--called-as", hidden = true, description = "Command line to use in the next-step hint")
    @Nullable
    String calledAs;

    /** Validates the options before any node is contacted. */
    public void validate() {
        if (series != null && !SettingKey.SERIES.accepts(series)) {
            throw new UsageError("--series must contain only letters, digits, dots, hyphens and slashes, not '%s'"
                    .formatted(series));
        }
    }

    public boolean verbose() {
        return verbosity.length > 0;
    }

    /** Returns the report format for standard output; empty for console output. */
    public Optional<ReportFormat> printed() {
        return format.report();
    }

    /** Returns the report files, with their directories validated before any node is contacted. */
    public List<ReportFile> files() {
        return reports.stream().map(ReportFile::writable).toList();
    }

    /** Returns the command line on which next-step hints are based. */
    public String commandLine(CommandSpec spec) {
        if (calledAs != null) {
            return calledAs;
        }
        List<String> words = new ArrayList<>();
        words.add(ProgramName.asTyped());
        words.addAll(spec.root().commandLine().getParseResult().originalArgs());
        return words.stream().map(Shell::word).collect(Collectors.joining(" "));
    }

    /** Returns that command line together with its inventory and connection options. */
    public TypedCommand typed(CommandSpec spec) {
        return new TypedCommand(Shell.word(ProgramName.asTyped()), commandLine(spec), targetOptions(spec, true));
    }

    /** Returns the command line's inventory and connection options, shell-quoted, each after a space. */
    public static String targetOptions(CommandSpec spec, boolean withLimit) {
        StringBuilder reach = new StringBuilder();
        ParseResult parsed = spec.commandLine().getParseResult();
        for (OptionSpec option : new LinkedHashSet<>(parsed.matchedOptions())) {
            boolean reaches = !option.hidden()
                    && (withLimit || !option.shortestName().equals("-l"))
                    && option.userObject() instanceof Member field
                    && TARGET_OPTIONS.contains(field.getDeclaringClass());
            if (reaches && option.arity().max() == 0) {
                reach.append(' ').append(option.shortestName());
            } else if (reaches) {
                option.originalStringValues().stream()
                        // Do not repeat a secret in every suggested step.
                        .filter(value -> !SECRET.matcher(value).find())
                        .forEach(value -> reach.append(' ')
                                .append(option.shortestName())
                                .append(' ')
                                .append(Shell.word(value)));
            }
        }
        return reach.toString();
    }

    private static final Set<Class<?>> TARGET_OPTIONS =
            Set.of(InventoryOptions.class, AnsibleOptions.class, SshOptionGroup.class);

    /** Matches variables that look like secrets. */
    public static final Pattern SECRET =
            Pattern.compile("(pass(word|wd|phrase)?|secret|token)[\"']?\\s*[=:]", Pattern.CASE_INSENSITIVE);

    public Optional<String> seriesName() {
        return Optional.ofNullable(series);
    }
}
