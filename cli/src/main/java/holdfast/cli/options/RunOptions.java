package holdfast.cli.options;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.check.Severity;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.Run;
import holdfast.base.problem.Problems;
import holdfast.base.text.AtomicFile;
import holdfast.base.text.Reasons;
import holdfast.base.text.Shell;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.policy.PolicySummary;
import holdfast.output.report.ReportFormat;
import holdfast.output.report.ReportModel;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.reflect.Member;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    /** A report's format and destination. */
    public record ReportFile(ReportFormat format, Path file) {}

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

    /** Writes a report to standard output. */
    public static void print(Terminal screen, ReportFormat format, ReportModel reported) {
        format.write(reported, new OutputStreamWriter(screen.out(), StandardCharsets.UTF_8));
    }

    /** Returns the report format for standard output; empty for console output. */
    public Optional<ReportFormat> printed() {
        return format.report();
    }

    /** Returns the format for a file extension, if it is unambiguous. */
    public static Optional<ReportFormat> formatOf(String extension) {
        return switch (extension) {
            case "htm" -> ReportFormat.of("html");
            case "md" -> ReportFormat.of("markdown");
            case "prom" -> ReportFormat.of("prometheus");
            default -> ReportFormat.of(extension);
        };
    }

    /** Returns the report files, with their directories validated before any node is contacted. */
    public List<ReportFile> files() {
        return reports.stream().map(RunOptions::reportFile).toList();
    }

    /** Returns how the user invoked holdfast, such as {@code ./holdfast}. */
    public static String program() {
        return System.getProperty("holdfast.program", "holdfast");
    }

    /** Returns the command line on which next-step hints are based. */
    public String commandLine(CommandSpec spec) {
        if (calledAs != null) {
            return calledAs;
        }
        List<String> words = new ArrayList<>();
        words.add(program());
        words.addAll(spec.root().commandLine().getParseResult().originalArgs());
        return words.stream().map(Shell::word).collect(Collectors.joining(" "));
    }

    /** Returns that command line together with its inventory and connection options. */
    public TypedCommand typed(CommandSpec spec) {
        return new TypedCommand(Shell.word(program()), commandLine(spec), targetOptions(spec, true));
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

    /**
     * Describes who runs the command, from where, and against what.
     *
     * @param selection the check selection as arguments; empty for all
     */
    public Run.Context context(InventoryOptions inventory, List<Host> hosts, CheckRegistry registry, String selection) {
        return new Run.Context(
                        Version.number(),
                        Operator.name(),
                        Operator.machine(),
                        inventory.sources,
                        registry.policyDigest(Inventory.policyDigest(hosts)),
                        inventory.limit == null ? "" : inventory.limit,
                        series(inventory, selection))
                .with(PolicySummary.of(Inventory.policies(hosts))
                        .withFrameworks(registry.frameworks().stream()
                                .map(Framework::name)
                                .toList()));
    }

    /** Identifies the inventory, hosts and checks. Only runs that share them form a trend. */
    public String series(InventoryOptions inventory, String selection) {
        return Stream.of(
                        series == null ? seriesOf(inventory.sources) : series,
                        inventory.limit == null ? "" : "-l " + inventory.limit,
                        selection)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "));
    }

    /** Returns the series of complete scans of an inventory. */
    public static String seriesOf(List<String> sources) {
        return Settings.ofInventory(sources, SettingKey.SERIES).orElseGet(() -> String.join(" ", absolute(sources)));
    }

    /** Returns the series that covers all hosts and checks of the same inventory and frameworks. */
    public static String fullSeriesOf(String series) {
        // The parts are in the order inventory, -l, --framework, other selections.
        return series.replaceFirst(" -l .*?(?= --framework |$)", "").replaceFirst(" (--checks|-t|--skip-tags) .*", "");
    }

    /** Returns the inventory sources with absolute paths. */
    public static List<String> absolute(List<String> sources) {
        return sources.stream()
                .map(source -> !source.contains(",") && Files.exists(Path.of(source))
                        ? Path.of(source).toAbsolutePath().normalize().toString()
                        : source)
                .toList();
    }

    /** Validates the directory before the scan, so that a wrong path does not lose the result. */
    private static ReportFile reportFile(String option) {
        ReportFile named = named(option);
        Path file = named.file();
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null
                || !Files.isDirectory(directory)
                || !Files.isWritable(directory)
                || Files.isDirectory(file)) {
            throw new UsageError("--report: cannot write to %s".formatted(file));
        }
        return named;
    }

    /** Parses {@code FORMAT=FILE} without accessing the file. */
    public static ReportFile named(String option) {
        int equals = option.indexOf('=');
        if (equals <= 0 || equals == option.length() - 1) {
            throw new UsageError("--report expects FORMAT=FILE, such as json=scan.json, not '%s'".formatted(option));
        }
        String label = option.substring(0, equals);
        ReportFormat format = formatOf(label.toLowerCase(Locale.ROOT))
                .orElseThrow(() -> new UsageError("--report supports %s, not '%s'%s"
                        .formatted(
                                String.join(", ", ReportFormat.labels()),
                                label,
                                Problems.hint(label, ReportFormat.labels()))));
        return new ReportFile(format, Path.of(option.substring(equals + 1)));
    }

    /**
     * Writes the report files.
     *
     * @param reported supplies the data for each format
     */
    public static void write(List<ReportFile> files, Function<ReportFormat, ReportModel> reported) {
        for (ReportFile report : files) {
            try {
                AtomicFile.replace(report.file(), temporary -> {
                    try (Writer out = Files.newBufferedWriter(temporary)) {
                        report.format().write(reported.apply(report.format()), out);
                    }
                    Files.setPosixFilePermissions(
                            temporary,
                            Files.exists(report.file())
                                    ? Files.getPosixFilePermissions(report.file())
                                    : PosixFilePermissions.fromString("rw-r--r--"));
                });
            } catch (IOException | UncheckedIOException e) {
                throw new UsageError("failed to write report %s: %s".formatted(report.file(), Reasons.of(e)));
            }
        }
    }

    private static final DateTimeFormatter RUN_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    public static String runId(Instant started) {
        return RUN_TIME.format(started) + "-%06x".formatted(new SecureRandom().nextInt(1 << 24));
    }
}
