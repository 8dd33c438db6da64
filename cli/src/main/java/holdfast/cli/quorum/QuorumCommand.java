package holdfast.cli.quorum;

import holdfast.audit.query.BootPoll;
import holdfast.audit.query.CephPoll;
import holdfast.audit.query.QuorumPoll;
import holdfast.audit.query.QuorumRun;
import holdfast.audit.query.StartPoll;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.TextSize;
import holdfast.checks.host.Boots;
import holdfast.checks.host.RejoinObstacles;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Connections;
import holdfast.cli.options.DurationConverter;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.IgnoreFaultOption;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.scan.HostArguments;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.Login;
import holdfast.model.quorum.HostObstacles;
import holdfast.model.quorum.MemberWork;
import holdfast.model.quorum.QuorumDecision;
import holdfast.operation.maintenance.MaintenanceActivity;
import holdfast.operation.maintenance.OperatorCommand;
import holdfast.operation.maintenance.TaskWarnings;
import holdfast.output.report.QuorumReport;
import holdfast.remote.probe.Probe;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Queries all members in parallel to determine whether a cluster is safe for maintenance and which losses it would
 * survive.
 */
@Command(
        name = "quorum",
        sortOptions = false,
        description = {
            "Check whether a cluster is safe for maintenance (read-only).",
            "GO means that the cluster is quorate, all members agree, corosync accepts its configuration, and there are enough spare votes. With --without, the cluster must stay quorate without those members, and Ceph must report that their daemons can be stopped. The data comes directly from corosync, so a hung /etc/pve does not delay the result. A login times out after 5 seconds, or half of --timeout."
        },
        exitCodeList = {
            "0:GO",
            "1:NO-GO",
            "2:usage, inventory or policy error; no node was contacted",
            "3:unknown: a required member did not respond"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast quorum",
            "  holdfast quorum root@pve1.example.com",
            "  holdfast quorum -l prod --without pve2 --all-present && ssh root@pve2 reboot",
            "  holdfast quorum --without pve3 --all-present --wait 10m",
            "  holdfast quorum --plan"
        })
public final class QuorumCommand implements Callable<Integer> {

    @Mixin
    private HostArguments named = new HostArguments("quorum");

    @Mixin
    private InventoryLoader inventory;

    /** The hosts that are not selected, but are queried if they are members. */
    private List<Assignment> outside = List.of();

    @Option(
            names = "--without",
            paramLabel = "NODE",
            description =
                    "Check whether the cluster keeps quorum if these nodes are down at the same time: inventory names, node names or addresses (repeatable or comma-separated)")
    @NotRepeated
    private List<String> lists = new ArrayList<>();

    private List<String> without = List.of();

    @Option(
            names = "--guests",
            description =
                    "With --without, also report NO-GO if memory, disks, bridges or HA rules prevent those nodes' guests from running elsewhere")
    @NotRepeated
    private boolean guests;

    @Option(names = "--plan", description = "Show an order for taking down all members one at a time")
    @NotRepeated
    private boolean plan;

    @Option(
            names = "--all-present",
            description =
                    "Also report NO-GO while any other member is down, shutting down or booting, or if a member of --without would not boot, accept logins or rejoin; use before a reboot")
    @NotRepeated
    private boolean allPresent;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "Retry until the result is GO, for at most this long: 90s, 10m, 2h",
            converter = DurationConverter.OfWaiting.class)
    @NotRepeated
    @Nullable
    private Duration wait;

    @Mixin
    private IgnoreFaultOption ignored = new IgnoreFaultOption();

    @Mixin
    private ForksOption forks = new ForksOption();

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private ScreenOptions view = new ScreenOptions();

    @Mixin
    private Connections ssh;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    private final Environment environment;
    private final Terminal terminal;

    QuorumCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        Optional<Duration> maxWait = Optional.ofNullable(wait);
        // Keep empty names so that they are rejected. Dropping an unset shell variable would change the query.
        without = lists.stream().flatMap(list -> Stream.of(list.split(",", -1))).toList();
        validate();
        QuorumRun.Request request = new QuorumRun.Request(without, allPresent, plan, guests, false, ignored.faults());
        ssh.options.validate();
        Notices notices = new Notices(environment, view.quiet);
        Inventory loaded = named.words().isEmpty()
                ? inventory.load()
                : named.load(inventory, environment.builtInChecks().get());
        List<Host> hosts = inventory.selectMembers(loaded, notices);
        QuorumRun run = ssh.urgentlyOn(hosts, notices, (sessions, nodes, progress) -> {
            // Before a reboot, BootPoll reports the same faults, and more.
            Probe<HostObstacles> host =
                    request.precedesReboot() ? Probe.constant(HostObstacles.NONE) : RejoinObstacles.PROBE;
            Probe<MemberWork> work = MemberWork.with(MaintenanceActivity.probe(callingMaintenance()));
            QuorumPoll poll = new QuorumPoll(sessions, forks.reads(), ssh.options.askPassword, progress, host, work);
            outside = possibleMembers(loaded, hosts);
            List<Assignment> all =
                    Stream.concat(nodes.stream(), outside.stream()).toList();
            Polls polls = new Polls(
                    request,
                    poll,
                    new StartPoll(sessions, all),
                    new BootPoll(sessions, all, new Boots()),
                    new CephPoll(sessions, all));
            QuorumRun last = maxWait.isPresent() ? untilGo(polls, nodes, maxWait.get(), notices) : query(polls, nodes);
            TaskWarnings tasks = new TaskWarnings(sessions, all);
            // The result has no notes for a standalone node.
            last.standalone().stream()
                    .filter(without::contains)
                    .flatMap(node -> tasks.on(node).stream())
                    .forEach(notices);
            return tasks.addTo(last);
        });
        if (format.json()) {
            terminal.out().document(QuorumReport.render(run));
        } else {
            new QuorumView(terminal).show(run);
        }
        boolean hasOnlyArguments = !named.words().isEmpty() && outside.isEmpty();
        if (hasOnlyArguments && run.exitCode() == ExitCode.INCOMPLETE) {
            notices.accept("only the named hosts were queried; for a cluster, name every member");
        }
        return run.exitCode();
    }

    /**
     * Returns the maintenance whose {@code --run} command is waiting for the cluster to be healthy. If that command asks
     * about taking members down, its drained node counts as absent.
     */
    private Optional<String> callingMaintenance() {
        return without.isEmpty() && !plan
                ? Optional.ofNullable(System.getenv(OperatorCommand.RUN_VARIABLE))
                : Optional.empty();
    }

    /** A HOST stands for its cluster, while {@code --limit} leaves the other members out. */
    private List<Assignment> possibleMembers(Inventory loaded, List<Host> selected) {
        if (named.words().isEmpty()) {
            return inventory.options.limit == null ? inventory.outside(ssh.options.login()) : List.of();
        }
        Set<String> names = selected.stream().map(Host::name).collect(Collectors.toSet());
        Login login = ssh.options.login();
        return loaded.hosts().stream()
                .filter(host -> !names.contains(host.name()) && !host.access().foreign())
                .filter(host -> host.errors().isEmpty() && host.unusable().isEmpty())
                .map(host -> host.assignment(login))
                .toList();
    }

    private record Polls(
            QuorumRun.Request request, QuorumPoll quorum, StartPoll starts, BootPoll boots, CephPoll ceph) {}

    private QuorumRun query(Polls polls, List<Assignment> nodes) throws InterruptedException {
        Instant queriedAt = environment.now();
        long start = System.nanoTime();
        QuorumPoll.Result polled = polls.quorum().query(nodes, outside);
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        QuorumRun votes = QuorumRun.of(queriedAt, millis, polls.request(), polled);
        return polls.ceph().query(polls.boots().query(polls.starts().query(votes)));
    }

    /** Polls until the result is GO or the time is up, and returns the last result. */
    private QuorumRun untilGo(Polls polls, List<Assignment> nodes, Duration maxWait, Notices notices)
            throws InterruptedException {
        long end = System.nanoTime() + maxWait.toNanos();
        while (true) {
            QuorumRun run = query(polls, nodes);
            long left = end - System.nanoTime();
            // If all members responded and none knows a name, waiting will not help.
            boolean hopeless = !run.unknown().isEmpty() && run.complete();
            if (run.decision() == QuorumDecision.Decision.GO || left <= 0 || hopeless) {
                return run;
            }
            // Each state is printed once; the progress line shows that polling continues.
            notices.accept("waiting, %s: %s".formatted(run.decision().label(), QuorumView.headline(run)));
            Thread.sleep(Math.min(
                    environment.limits().quorumInterval().toMillis(),
                    Duration.ofNanos(left).toMillis() + 1));
        }
    }

    /** Validates the options before any node is contacted. */
    private void validate() {
        if (wait != null && wait.isZero()) {
            throw new UsageError("--wait must be greater than zero and at most 24h, such as 90s, 10m or 2h");
        }
        if (guests && without.isEmpty()) {
            throw new UsageError("--guests requires --without");
        }
        refuseHostAfterWithout();
        for (String name : without) {
            if (!Names.isHost(name)) {
                throw new UsageError("--without: '%s' is not a valid node name".formatted(name));
            }
        }
    }

    /** In {@code --without pve2 pve3}, taking pve3 as HOST would report GO for the loss of only one member. */
    private void refuseHostAfterWithout() {
        List<String> arguments = spec.root().commandLine().getParseResult().expandedArgs();
        for (int i = 0; i < arguments.size(); i++) {
            String option = arguments.get(i);
            int next = option.equals("--without") ? i + 2 : i + 1;
            if (!option.matches("--without(=.*)?") || next >= arguments.size()) {
                continue;
            }
            String word = arguments.get(next);
            if (named.words().contains(word) && !word.contains("@")) {
                throw new UsageError(
                        "'%s' after --without is ambiguous; separate the nodes with commas, or put HOST before --without"
                                .formatted(Clean.line(word, TextSize.NAME)));
            }
        }
    }
}
