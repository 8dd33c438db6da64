package holdfast.cli.quorum;

import holdfast.cli.console.Environment;
import holdfast.cli.console.ExitCode;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.Time;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.poll.CephPoll;
import holdfast.poll.QuorumPoll;
import holdfast.poll.QuorumRun;
import holdfast.quorum.Answer;
import holdfast.report.QuorumReport;
import holdfast.text.Names;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Asks every member at once whether its cluster may be touched now, and what it would survive. */
@Command(
        name = "quorum",
        description = {
            "May this cluster be touched now? Asks every member, changes nothing.",
            "GO: quorate, all members agree, and enough votes to spare. With --without: it would keep quorum without these members, and Ceph says that it can go on without their daemons. The words are corosync's own, so a hung /etc/pve does not hold up the answer: a login that hangs is given up after 5 seconds, or half of --timeout."
        },
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        sortOptions = false,
        exitCodeListHeading = ExitCode.HEADING,
        exitCodeList = {
            "0:GO",
            "1:NO-GO",
            "2:a mistake in the command line, inventory or policy; nothing was contacted",
            "3:cannot tell: a member did not answer whose word is needed"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast quorum -i fleet.yml",
            "  holdfast quorum -i fleet.yml -l prod --without pve2 && ssh root@pve2 reboot",
            "  holdfast quorum -i fleet.yml --without pve3 --all-present --wait 10m",
            "  holdfast quorum -i fleet.yml --plan"
        })
public final class QuorumCommand implements Callable<Integer> {

    @Mixin
    private InventoryOptions inventory;

    @Option(
            names = "--without",
            paramLabel = "NODE",
            description =
                    "would it keep quorum if these were lost, all at once? Names of the inventory or the cluster, or addresses (repeatable, or with commas)")
    private List<String> lists = new ArrayList<>();

    private List<String> without = List.of();

    @Option(
            names = "--guests",
            description =
                    "with --without: NO-GO also where guests that run there could not run elsewhere, by memory, disks, bridges and HA's rules")
    private boolean guests;

    @Option(names = "--plan", description = "an order in which all members can be taken down, one at a time")
    private boolean plan;

    @Option(
            names = "--all-present",
            description =
                    "NO-GO also while any other member is down, shutting down or still booting: for rolling work, so that only one is down at a time")
    private boolean allPresent;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "ask again until it is GO, for at most so long: 90s, 10m, 2h",
            converter = Time.OfWaiting.class)
    @Nullable
    private Duration wait;

    @Mixin
    private ForksOption forks = new ForksOption();

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private ScreenOptions view = new ScreenOptions();

    @Mixin
    private SshOptionGroup ssh;

    private final Environment environment;
    private final Terminal terminal;

    QuorumCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        Terminal screen = view.on(terminal);
        Optional<Duration> patience = Optional.ofNullable(wait);
        // An empty name is what a script makes of a variable that is not set: the question would be another one.
        without = lists.stream().flatMap(list -> Stream.of(list.split(",", -1))).toList();
        validate();
        ssh.validate();
        Notices notices = new Notices(environment, view.quiet);
        List<Host> hosts = inventory.selectMembers(notices);
        QuorumRun run = ssh.urgentlyOn(hosts, notices, (sessions, nodes, progress) -> {
            QuorumPoll poll = new QuorumPoll(sessions, forks.visits(), ssh.askPassword, progress);
            CephPoll ceph = new CephPoll(sessions, nodes);
            return patience.isPresent() ? untilGo(poll, ceph, nodes, patience.get(), notices) : ask(poll, ceph, nodes);
        });
        if (format.json()) {
            screen.out().print(QuorumReport.render(run));
        } else {
            new QuorumView(screen).show(run);
        }
        // Whoever reads the answer elsewhere must not take an empty file for a GO.
        if (screen.out().checkError()) {
            screen.err().println("holdfast: the answer could not be written");
            return 3;
        }
        return run.exitCode();
    }

    private QuorumRun ask(QuorumPoll poll, CephPoll ceph, List<Assignment> nodes) throws InterruptedException {
        Instant askedAt = environment.now();
        long start = System.nanoTime();
        QuorumPoll.Result polled = poll.ask(nodes);
        return ceph.ask(QuorumRun.of(
                askedAt,
                Duration.ofNanos(System.nanoTime() - start).toMillis(),
                new QuorumRun.Request(without, allPresent, plan, guests),
                polled));
    }

    /** Asks again and again; the last answer counts, also when it came too late to be GO. */
    private QuorumRun untilGo(
            QuorumPoll poll, CephPoll ceph, List<Assignment> nodes, Duration patience, Notices notices)
            throws InterruptedException {
        long end = System.nanoTime() + patience.toNanos();
        while (true) {
            QuorumRun run = ask(poll, ceph, nodes);
            long left = end - System.nanoTime();
            // A name that no cluster knows will not be known in five seconds, when everybody has answered.
            boolean hopeless = !run.unknown().isEmpty() && run.complete();
            if (run.decision() == Answer.Decision.GO || left <= 0 || hopeless) {
                return run;
            }
            // Each state is told once; the live line says that it goes on.
            notices.accept("waiting, %s: %s".formatted(run.decision().label(), QuorumView.headline(run)));
            Thread.sleep(Math.min(
                    environment.limits().quorumInterval().toMillis(),
                    Duration.ofNanos(left).toMillis() + 1));
        }
    }

    /** Mistakes that can be told before anything is contacted. */
    private void validate() {
        if (wait != null && wait.isZero()) {
            throw new UsageError("--wait takes a time of at most 24h, such as 90s, 10m or 2h, not none at all");
        }
        if (guests && without.isEmpty()) {
            throw new UsageError("--guests asks about the guests of members that are lost: name them with --without");
        }
        for (String name : without) {
            if (!Names.isHost(name)) {
                throw new UsageError("--without: '%s' is not the name of a node".formatted(name));
            }
        }
    }
}
