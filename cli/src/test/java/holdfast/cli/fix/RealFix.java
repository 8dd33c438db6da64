package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.scan.Progress;
import holdfast.audit.scan.Scan;
import holdfast.base.problem.Problems;
import holdfast.base.template.Templates;
import holdfast.base.yaml.Yaml;
import holdfast.checks.Catalogue;
import holdfast.checks.sshd.BreakGlass;
import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.inventory.Assignment;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.operation.fix.apply.OperatorVerifier;
import holdfast.operation.fix.apply.Rollout;
import holdfast.operation.fix.apply.RolloutListener;
import holdfast.operation.fix.apply.Serial;
import holdfast.operation.fix.apply.Share;
import holdfast.operation.fix.guard.OperatorGuard;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.planning.Planner;
import holdfast.operation.fix.undo.SinceRun;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.remote.node.Connector;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.SshConnector;
import holdfast.remote.node.ssh.config.SshConfigException;
import holdfast.remote.node.ssh.config.SshEnvironment;
import holdfast.remote.node.ssh.config.SshOptions;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs fixes on real containers, either through the command line or in this process with a hook at each step. */
final class RealFix {

    /** Long enough for verification on a busy machine. Successful runs do not wait for it to expire. */
    private static final Duration WINDOW = Duration.ofSeconds(60);

    /** For tests that wait for the node's rollback timer. */
    static final Duration SHORT = Duration.ofSeconds(20);

    private static final AtomicInteger RUNS = new AtomicInteger();

    private final RealCluster cluster;
    private final Path directory;
    private final Path config;

    RealFix(RealCluster cluster, Path directory) {
        this(cluster, directory, 30);
    }

    /**
     * Creates a runner with a custom timeout.
     *
     * @param timeout seconds without a response after which a connection fails; short for tests that drop packets
     */
    RealFix(RealCluster cluster, Path directory, int timeout) {
        this.cluster = cluster;
        this.directory = directory;
        try {
            config = Files.writeString(
                    directory.resolve("ssh_config"),
                    "Host *\n  UserKnownHostsFile %s\n  IdentityAgent none\n  ConnectTimeout %d\n  ServerAliveInterval 2\n  ServerAliveCountMax %d\n"
                            .formatted(cluster.knownHosts(), timeout, timeout / 2));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ------------------------------------------------------------------ command line

    /** Returns the arguments of {@code holdfast fix} as {@code user}, with a YAML policy and further arguments. */
    List<String> arguments(String user, String policy, String... more) {
        try {
            int number = RUNS.incrementAndGet();
            Path inventory = Files.writeString(directory.resolve(user + ".yml"), cluster.inventory(user));
            Path file = Files.writeString(directory.resolve("policy-%d.yml".formatted(number)), policy + "\n");
            List<String> words = new ArrayList<>(
                    List.of("fix", "-i", inventory.toString(), "-F", config.toString(), "--policy", file.toString()));
            words.addAll(List.of(more));
            return words;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs {@code holdfast fix} in this process. */
    Invocation fix(String user, String policy, String... more) {
        return Program.in(state()).run(arguments(user, policy, more));
    }

    /** Runs {@code holdfast undo} for a run of {@link #fix}, which must succeed. */
    Invocation undo(Invocation fixed) throws JournalException {
        Invocation undone = fixed.program().run("undo", FixBench.journal(fixed).id(), "--yes");
        assertThat(undone.code()).as(undone.out() + undone.err()).isZero();
        return undone;
    }

    /** The directory that contains the journals. */
    Path state() {
        return directory.resolve("state");
    }

    // ------------------------------------------------------------------ in process, with hooks

    SshConnector connector() {
        try {
            return SshConnector.of(
                    SshOptions.of(SshEnvironment.ofThisProcess(), notice -> {}).withConfigFiles(List.of(config)));
        } catch (SshConfigException e) {
            throw new IllegalStateException(e);
        }
    }

    Target target(RealNode node, String user) {
        return new Target(
                node.name(),
                node.address(),
                OptionalInt.of(node.port()),
                Optional.of(user),
                Optional.of(cluster.keys().privateKey()),
                !user.equals("root"),
                false);
    }

    static Policy policy(String yaml) {
        Problems problems = new Problems();
        Policy policy = yaml.isBlank()
                ? Policies.builtIn().base()
                : Policies.of(Yaml.read("policy.yml", yaml, problems).orElseThrow(), problems)
                        .base();
        problems.throwIfAny();
        return policy;
    }

    private static Sessions sessions(Connector connector) {
        return new Sessions(connector, Optional.empty(), Clock.systemUTC());
    }

    /** Scans and plans as ops. */
    Plan plan(String policy, String checks, RealNode... nodes) {
        return planAs("ops", policy, checks, nodes);
    }

    Plan planAs(String user, String policy, String checks, RealNode... nodes) {
        List<Check<?>> selected = Catalogue.ALL.stream()
                .filter(check -> List.of(checks.split(",")).contains(check.id()))
                .toList();
        Policy wanted = policy(policy);
        Templates templates = new Templates(Catalogue.class.getClassLoader());
        try (SshConnector connector = connector()) {
            Scan.Result scanned = new Scan(sessions(connector), selected, 4, Progress.NONE, templates)
                    .forFix()
                    .run(Arrays.stream(nodes)
                            .map(node -> new Assignment(target(node, user), wanted))
                            .toList());
            OperatorGuard guard = OperatorGuard.of(sessions(connector), List.of(), 4, false);
            return new Planner(sessions(connector), selected, templates, 4, List.of(), guard, new BreakGlass())
                    .plan(scanned, InventoryLogins.READ_ONLY, List.of());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Plans the undo of a run from its journal entries. */
    Plan undo(Run run) {
        List<Entry> entries = new ArrayList<>();
        entries.add(new Entry.Started(
                Instant.now(),
                run.id,
                "fix",
                false,
                "tester",
                "desk",
                "test",
                List.of(),
                List.of(),
                "",
                List.of(),
                cluster.nodes().stream().map(RealNode::name).toList(),
                Optional.empty(),
                List.of(),
                Optional.empty()));
        entries.addAll(run.journal);
        try (SshConnector connector = connector()) {
            return new holdfast.operation.fix.undo.Undoer(
                            sessions(connector),
                            InventoryLogins.READ_ONLY,
                            List::of,
                            SinceRun.UNKNOWN,
                            note -> {},
                            false)
                    .plan(
                            new holdfast.operation.journal.RecordedRun(run.id, entries, false),
                            Set.of(),
                            cluster.nodes().stream()
                                    .collect(Collectors.toMap(
                                            RealNode::name, node -> new Assignment(target(node, "ops"), policy("")))),
                            Optional.empty());
        }
    }

    /** One run of a plan, with its own connections. */
    final class Run {
        final String id =
                "test-" + RUNS.incrementAndGet() + "-" + ProcessHandle.current().pid();
        final List<String> steps = new CopyOnWriteArrayList<>();
        final List<String> notes = new CopyOnWriteArrayList<>();
        final List<Entry> journal = new CopyOnWriteArrayList<>();
        private final Map<String, Runnable> hooks = new ConcurrentHashMap<>();
        private Duration window = WINDOW;

        /**
         * Runs an action at the start of a step.
         *
         * @param step the step's display name (see {@link Entry.Step#displayName}), followed by {@code /2} for its second
         *     occurrence
         */
        Run at(String step, Runnable work) {
            hooks.put(step, work);
            return this;
        }

        /** Simulates a controller crash at the start of this step: nothing more is sent, and the connections close. */
        Run diesAt(String step) {
            return at(step, () -> {
                throw new ControllerCrash();
            });
        }

        /** Sets the duration of the rollback timer. */
        Run within(Duration time) {
            window = time;
            return this;
        }

        List<Outcome> apply(Plan plan) {
            try (SshConnector connector = connector()) {
                return new Rollout(
                                sessions(connector),
                                new Rollout.Settings(
                                        id,
                                        "tester",
                                        "desk",
                                        Serial.ALL,
                                        Share.NONE,
                                        4,
                                        window,
                                        List.of(),
                                        false,
                                        false),
                                journal::add,
                                new HookWatcher(),
                                InventoryLogins.READ_ONLY)
                        .run(plan, Map.of("command", "fix"), OperatorVerifier.NONE);
            } catch (JournalException e) {
                throw new IllegalStateException(e);
            }
        }

        /** Like {@link #apply}, for a plan with one target. */
        Outcome one(Plan plan) {
            List<Outcome> outcomes = apply(plan);
            assertThat(outcomes).hasSize(1);
            return outcomes.get(0);
        }

        /** Applies the plan until the controller dies. */
        void untilDeath(Plan plan) {
            try {
                List<Outcome> outcomes = apply(plan);
                throw new AssertionError("expected the controller to die: " + outcomes + steps);
            } catch (IllegalStateException e) {
                @Nullable Throwable cause = e;
                while (cause != null && !(cause instanceof ControllerCrash)) {
                    cause = cause.getCause();
                }
                if (cause == null) {
                    throw e;
                }
            }
        }

        String directory() {
            return "/var/lib/holdfast/" + id;
        }

        private final class HookWatcher implements RolloutListener {
            @Override
            public void step(String target, String step) {
                steps.add(step);
                long times = steps.stream().filter(step::equals).count();
                Runnable work = hooks.get(times == 1 ? step : step + "/" + times);
                if (work != null) {
                    work.run();
                }
            }

            @Override
            public void armed(String target, Duration left) {}

            @Override
            public void disarmed(String target) {}

            @Override
            public void note(String target, String sentence) {
                notes.add(sentence);
            }
        }
    }

    Run run() {
        return new Run();
    }

    /** Aborts a run with an error that the controller does not handle. */
    static final class ControllerCrash extends Error {
        private static final long serialVersionUID = 1L;
    }

    // ------------------------------------------------------------------ logins

    /** Whether a new login of the user can become root. Waits for sshd, which closes its port during a reload. */
    boolean canLogIn(RealNode node, String user) {
        Instant limit = Instant.now().plus(WINDOW);
        while (true) {
            try (SshConnector connector = connector();
                    RootSession session = sessions(connector).open(target(node, user))) {
                return session.run("id -u", WINDOW, 1024).ok();
            } catch (NodeException e) {
                if (e.phase() != Phase.CONNECT) {
                    return false;
                }
                if (Instant.now().isAfter(limit)) {
                    throw new AssertionError("sshd on %s did not respond".formatted(node.name()), e);
                }
                node.await("listening on 22", "ss -ltnH sport = :22 | grep -q .");
            }
        }
    }
}
