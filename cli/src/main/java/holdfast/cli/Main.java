package holdfast.cli;

import holdfast.base.problem.ExitCode;
import holdfast.base.problem.ProblemsException;
import holdfast.base.text.Plural;
import holdfast.cli.backup.BackupCommand;
import holdfast.cli.checks.ChecksCommand;
import holdfast.cli.console.ColourOption;
import holdfast.cli.console.Commands;
import holdfast.cli.console.Environment;
import holdfast.cli.console.InvalidUtf8;
import holdfast.cli.console.MemoryAdvice;
import holdfast.cli.console.Printer;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.UsageErrorListener;
import holdfast.cli.console.Version;
import holdfast.cli.firewall.FirewallCommand;
import holdfast.cli.fix.FixCommand;
import holdfast.cli.fix.UndoCommand;
import holdfast.cli.history.ApproveCommand;
import holdfast.cli.history.HistoryCommand;
import holdfast.cli.init.InitCommand;
import holdfast.cli.inventory.InventoryCommand;
import holdfast.cli.maintain.MaintainCommand;
import holdfast.cli.notify.NotifyCommand;
import holdfast.cli.options.IgnoredFiles;
import holdfast.cli.policy.PolicyCommand;
import holdfast.cli.quorum.QuorumCommand;
import holdfast.cli.report.ReportCommand;
import holdfast.cli.scan.ScanCommand;
import holdfast.cli.scan.WaiveCommand;
import holdfast.cli.schedule.ScheduleCommand;
import holdfast.cli.status.StatusCommand;
import holdfast.cli.token.TokenCommand;
import holdfast.cli.validate.ValidateCommand;
import holdfast.cli.vulnerabilities.VulnerabilitiesCommand;
import holdfast.output.schedule.Schedule;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The entry point: dispatches to a command, turns errors into messages and sets the exit code. */
@Command(
        name = "holdfast",
        description = "Check and fix Proxmox VE nodes over SSH, without installing an agent.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            InitCommand.class,
            StatusCommand.class,
            ScanCommand.class,
            FixCommand.class,
            UndoCommand.class,
            WaiveCommand.class,
            PolicyCommand.class,
            ScheduleCommand.class,
            QuorumCommand.class,
            MaintainCommand.class,
            VulnerabilitiesCommand.class,
            AccessCommand.class,
            FirewallCommand.class,
            TokenCommand.class,
            BackupCommand.class,
            InventoryCommand.class,
            HistoryCommand.class,
            ReportCommand.class,
            ApproveCommand.class,
            ChecksCommand.class,
            ValidateCommand.class,
            ConfigCommand.class,
            NotifyCommand.class,
            TemplatesCommand.class,
            DemoCommand.class,
            CompletionCommand.class
        },
        footer = {
            "",
            "Getting started:",
            "  holdfast init root@pve1.example.com    # set up a cluster; changes no node",
            "  holdfast fix    # show a plan, confirm, apply",
            "  holdfast schedule install    # scan every night",
            "",
            "Tutorial: docs/guides/tutorial.md"
        })
public final class Main implements Runnable {

    /** The fixed width of the top-level help, which the launcher prints from its cache without starting Java. */
    static final int HELP_WIDTH = 80;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    /** Runs the program and exits with its exit code. */
    public static void main(String[] args) {
        Environment environment = Environment.ofProcess();
        Terminal terminal = environment.terminal();
        Optional<String> invalid = InvalidUtf8.find(List.of(args), System.getenv(), System.getProperty("user.dir"));
        int code;
        if (invalid.isPresent()) {
            terminal.err().line("holdfast: %s", invalid.get());
            code = ExitCode.USAGE;
        } else if (args.length == 1 && (args[0].equals("--version") || args[0].equals("-V"))) {
            // Handled before picocli is loaded, which halves the startup time.
            terminal.out().line(Version.line());
            code = terminal.checkWriteError() ? ExitCode.INCOMPLETE : ExitCode.OK;
        } else {
            HeapTrimmer.start();
            code = runCatchingOutOfMemory(environment, args);
            if (code == ExitCode.NEGATIVE && args.length > 0 && args[0].equals("scan")) {
                code = findingsCode(System.getenv(Schedule.FINDINGS_VARIABLE));
            }
        }
        terminal.out().flush();
        terminal.err().flush();
        System.exit(code);
    }

    /** Java and a shell also exit with 1 when they fail, so a schedule chooses another code for a finished scan. */
    private static int findingsCode(@Nullable String chosen) {
        return chosen != null && chosen.matches("\\d{1,2}") ? Integer.parseInt(chosen) : ExitCode.NEGATIVE;
    }

    /** Maps running out of memory to its own exit code, so that a pipeline does not treat it as a finding. */
    private static int runCatchingOutOfMemory(Environment environment, String... args) {
        try {
            return run(environment, args);
        } catch (OutOfMemoryError e) {
            String advice = MemoryAdvice.of(line(environment, args), args);
            environment.terminal().err().line("holdfast: out of memory; %s", advice);
            return ExitCode.BUG;
        }
    }

    /** Runs one command line and returns its exit code. */
    public static int run(Environment environment, String... args) {
        if (args.length > 0 && args[0].equals("help")) {
            // Accept "help COMMAND", like git, ansible-galaxy and terraform.
            return run(
                    environment,
                    Stream.concat(Arrays.stream(args).skip(1), Stream.of("--help"))
                            .toArray(String[]::new));
        }
        List<String> own =
                Arrays.stream(args).takeWhile(word -> !word.equals("--")).toList();
        Terminal terminal =
                own.contains(ColourOption.NAME) ? environment.terminal().withoutColour() : environment.terminal();
        String[] words = args.clone();
        int helpAll = own.indexOf(HelpPages.ALL);
        if (helpAll >= 0) {
            words[helpAll] = "--help";
        }
        CommandLine line = line(environment.with(terminal), words);
        line.setOut(new PrintWriter(terminal.out().documentStream(), true, StandardCharsets.UTF_8));
        line.setErr(new PrintWriter(terminal.err().documentStream(), true, StandardCharsets.UTF_8));
        line.setColorScheme(CommandLine.Help.defaultColorScheme(
                terminal.colour() ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF));
        line.setUsageHelpWidth(Math.max(80, Math.min(120, terminal.columns())));
        line.getCommandSpec().usageMessage().width(HELP_WIDTH);
        line.setUsageHelpAutoWidth(false);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        Commands.collectErrors(line);
        line.setExecutionStrategy(parsed -> execute(parsed, new HelpPages(helpAll >= 0), terminal));
        line.setParameterExceptionHandler((problem, _) -> handleUsageError(problem, terminal.err()));
        line.setExecutionExceptionHandler((problem, command, parsed) -> handleException(problem, terminal));
        int code = line.execute(words);
        return terminal.checkWriteError() ? afterLostOutput(code, args) : code;
    }

    /** A script must not mistake missing output for a complete result. The report commands use 1 for this error. */
    private static int afterLostOutput(int code, String... args) {
        boolean isReport = args.length > 0 && args[0].equals("report");
        boolean claimsResult =
                code == ExitCode.OK || code == ExitCode.PENDING || (code == ExitCode.NEGATIVE && !isReport);
        return claimsResult ? ExitCode.INCOMPLETE : code;
    }

    /**
     * Executes a parsed command line, which may contain errors. A help request takes precedence over errors; otherwise
     * they are also sent to the notification channels.
     */
    private static int execute(ParseResult parsed, HelpPages help, Terminal terminal) {
        for (ParseResult command = parsed; command != null; command = command.subcommand()) {
            if (command.isUsageHelpRequested()) {
                help.layOut(parsed.commandSpec().commandLine());
            }
        }
        Integer helped = CommandLine.executeHelpRequest(parsed);
        if (helped != null) {
            return helped;
        }
        for (ParseResult command = parsed; ; command = command.subcommand()) {
            if (!command.errors().isEmpty() && command.errors().get(0) instanceof ParameterException error) {
                if (command.commandSpec().userObject() instanceof UsageErrorListener listener) {
                    try {
                        listener.onUsageError(Commands.reason(error));
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                }
                throw error;
            }
            if (!command.hasSubcommand()) {
                nameIgnoredFiles(command, terminal);
                return new CommandLine.RunLast().execute(parsed);
            }
        }
    }

    private static void nameIgnoredFiles(ParseResult command, Terminal terminal) {
        Object chosen = command.commandSpec().userObject();
        // Validation reports these files as errors, and completion runs while the user types.
        if (!(chosen instanceof ValidateCommand || chosen instanceof CompletionCommand)) {
            boolean choosesAnsibleConfig =
                    command.hasMatchedOption("--ansible-config") || command.hasMatchedOption("--no-ansible-config");
            IgnoredFiles.print(terminal, !choosesAnsibleConfig);
        }
    }

    /** Builds only as much of the picocli model as this command line needs. */
    static CommandLine line(Environment environment, String... args) {
        Command all =
                Objects.requireNonNull(Main.class.getAnnotation(Command.class), "Main is annotated with @Command");
        return Commands.one(environment, List.of(all.subcommands()), args)
                .orElseGet(() -> Commands.configured(new CommandLine(new Main(), Commands.factory(environment))));
    }

    @Override
    public void run() {
        new HelpPages(false).layOut(spec.commandLine());
        spec.commandLine().usage(spec.commandLine().getErr());
        throw new ParameterException(spec.commandLine(), "missing command");
    }

    private static int handleUsageError(ParameterException problem, Printer err) {
        CommandLine line = problem.getCommandLine();

        CommandLineError error = CommandLineError.of(problem);
        err.line("holdfast: %s", error.message());
        error.option().ifPresent(option -> err.document(HelpPages.entry(line, option)));
        err.line("try: %s --help", line.getCommandSpec().qualifiedName());
        return ExitCode.USAGE;
    }

    private static int handleException(Exception problem, Terminal terminal) {
        Printer err = terminal.err();
        if (problem instanceof ProblemsException problems) {
            problems.problems().forEach(one -> err.line(one.toString()));
            err.line(
                    "holdfast: %s; no node was contacted",
                    Plural.count(problems.problems().size(), "error"));
            return ExitCode.USAGE;
        }
        if (problem instanceof UsageError usage) {
            err.line("holdfast: %s", usage.why());
            return ExitCode.USAGE;
        }
        if (problem instanceof InterruptedException) {
            err.line("holdfast: interrupted");
            return ExitCode.INTERRUPTED;
        }
        err.line("holdfast: internal error: %s", problem.toString());
        err.lines(log(problem));
        return ExitCode.BUG;
    }

    /** Writes the stack trace to a file for a bug report and returns the lines to show. */
    private static List<String> log(Exception problem) {
        StringWriter trace = new StringWriter();
        problem.printStackTrace(new PrintWriter(trace, true));
        try {
            Path file = Files.createTempFile("holdfast-bug-", ".log");
            Files.writeString(file, Instant.now() + " " + Version.line() + "\n" + trace);
            return List.of("holdfast: please report this bug and attach the stack trace in " + file);
        } catch (IOException e) {
            return Stream.concat(
                            Stream.of("holdfast: please report this bug with the following stack trace:"),
                            trace.toString().lines())
                    .toList();
        }
    }
}
