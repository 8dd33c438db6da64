package holdfast.cli.firewall;

import holdfast.audit.scan.NodeReader;
import holdfast.base.problem.ExitCode;
import holdfast.cli.access.AccessOptions;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Printer;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.fix.ChangeOperation;
import holdfast.cli.fix.DirectChange;
import holdfast.cli.fix.FixView;
import holdfast.cli.history.Archive;
import holdfast.cli.operation.ConfirmOptions;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.cli.options.DateOrDuration;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Host;
import holdfast.operation.fix.apply.Share;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.observe.ObservationPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Starts to count the incoming traffic of the nodes, for the next plan of a firewall fix. */
@Command(
        name = "observe",
        sortOptions = false,
        description = {
            "Count incoming traffic for a limited time (changes the nodes).",
            "The plan of a firewall fix then names the observed clients that would lose access. No packet is dropped or delayed."
        },
        exitCodeList = {
            "0:counting on all selected nodes",
            "1:refused or declined",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a node is unreachable",
            "4:counting did not start and was rolled back",
            "5:the outcome is unknown, or a login or the API is down after the rollback",
            "130:interrupted"
        },
        footer = {
            "",
            "Counting stops by itself. 'holdfast undo RUN' stops it early and removes the counts.",
            "",
            "Examples:",
            "  holdfast firewall observe --for 7d",
            "  holdfast firewall observe --for 25h -l pve1"
        })
public final class FirewallObserveCommand implements Callable<Integer> {

    private static final Duration SHORTEST = Duration.ofMinutes(1);
    private static final Duration LONGEST = Duration.ofDays(35);

    @Option(
            names = "--for",
            required = true,
            paramLabel = "DURATION",
            description = "Duration from 1m to 35d, such as 7d, or the last day as YYYY-MM-DD",
            converter = DateOrDuration.Future.class)
    @NotRepeated
    private Duration duration = Duration.ZERO;

    @Mixin
    private ConfirmOptions confirm = new ConfirmOptions();

    @Option(
            names = {"-v", "-D", "--diff"},
            description = "Show the exact commands")
    @NotRepeated
    private boolean diff;

    @Mixin
    private AccessOptions fleet;

    @Mixin
    private StoreOptions store;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    private final Environment environment;

    FirewallObserveCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (duration.compareTo(SHORTEST) < 0 || duration.compareTo(LONGEST) > 0) {
            throw new UsageError("--for must be between 1m and 35d, with one unit, such as 90m or 7d");
        }
        Terminal screen = environment.terminal();
        confirm.confirmation().requireTerminal(screen, "start counting");
        Notices notices = new Notices(environment, fleet.screen.quiet);
        List<Host> hosts = fleet.hosts();
        return fleet.ssh.on(hosts, notices, (sessions, nodes, progress) -> {
            try (JournaledRun run = new JournaledRun(
                    new FleetContext(spec, screen, notices, fleet.inventory, fleet.ssh, store, hosts, sessions),
                    ObservationPlan.COMMAND)) {
                ObservationPlan plan = ObservationPlan.of(
                        new NodeReader(sessions, fleet.forks.reads(), progress), nodes, run.id(), duration);
                progress.close();
                return apply(run, plan, screen);
            }
        });
    }

    private int apply(JournaledRun run, ObservationPlan plan, Terminal screen) throws InterruptedException {
        Printer out = screen.out();
        String program = ProgramName.asTyped();
        plan.unread().forEach((node, why) -> out.line("%s could not be read: %s", node, why));
        plan.counting()
                .forEach((node, earlier) ->
                        out.line("%s is already counting; to stop that: %s undo %s", node, program, earlier));
        try (Archive archive = run.fleet().openArchive()) {
            ChangeOperation.Result done = new DirectChange(
                            confirm.confirmation(), diff, fleet.forks.changes(), new Share(100, true), false)
                    .execute(run, plan.targets(), List.copyOf(plan.unread().keySet()));
            if (done.outcomes().isEmpty()) {
                out.line("nothing was changed");
            } else {
                new FixView(screen, out, List.of(), Optional.empty()).show(run.id(), done.outcomes());
            }
            if (done.outcomes().stream().anyMatch(outcome -> outcome.state() == State.APPLIED)) {
                out.line(
                        "counting has started. The next plan of '%s fix' names the clients that the firewall would block",
                        program);
            }
            return run.finish(done.exitCode(plan.unread().isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE), archive);
        }
    }
}
