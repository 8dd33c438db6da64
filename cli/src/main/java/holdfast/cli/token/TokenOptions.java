package holdfast.cli.token;

import holdfast.access.ClusterAccess;
import holdfast.access.TokenPolicy;
import holdfast.cli.access.AccessOptions;
import holdfast.cli.console.Environment;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OnInterrupt;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.history.Archive;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.journal.Entry;
import holdfast.journal.Journal;
import holdfast.journal.JournalException;
import holdfast.memory.ApiUsageHistory;
import holdfast.poll.AccessPoll;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.result.Run;
import holdfast.session.Sessions;
import holdfast.store.Store;
import holdfast.store.StoreException;
import holdfast.text.Clean;
import holdfast.text.Plural;
import holdfast.token.TokenException;
import holdfast.token.TokenOperator;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

/** The options of the {@code token} subcommands for selecting and connecting to clusters. */
final class TokenOptions {

    private static final Pattern DAYS = Pattern.compile("([1-9]\\d{0,3})d?");

    /** pveum waits up to ten seconds for a lock, and there may be one entry per role. */
    private static final Duration ROLLBACK_TIMEOUT = Duration.ofSeconds(60);

    @Mixin
    AccessOptions access;

    @Mixin
    private StoreOptions store;

    private final Environment environment;

    TokenOptions(Environment environment) {
        this.environment = environment;
    }

    /** Work that runs while the connections are open. */
    interface Work<T> {
        T run(ClusterContext context) throws InterruptedException;
    }

    /** The open connections and their context. */
    record ClusterContext(
            Terminal screen,
            Notices notices,
            Sessions sessions,
            LiveProgress progress,
            List<Host> hosts,
            List<Assignment> nodes,
            TokenOptions options) {

        /** Queries every selected node. */
        AccessPoll.Result query(List<Probe<?>> more) throws InterruptedException {
            AccessPoll.Result polled =
                    new AccessPoll(sessions, options.access.forks.reads(), progress, more).query(nodes);
            // Output or a prompt follows, which the progress line would overwrite.
            progress.close();
            polled.unplaced()
                    .forEach((node, why) -> notices.accept("%s could not be queried: %s".formatted(node, why)));
            for (AccessPoll.OfCluster cluster : polled.clusters()) {
                if (cluster.access() instanceof Reading.Unknown<ClusterAccess>) {
                    continue;
                }
                cluster.unreachable()
                        .forEach((node, why) -> notices.accept("%s could not be queried: %s".formatted(node, why)));
            }
            return polled;
        }

        /**
         * Returns the single cluster to operate on.
         *
         * @throws UsageError if the inventory selects several clusters
         */
        AccessPoll.OfCluster singleCluster(AccessPoll.Result polled) {
            if (polled.clusters().size() > 1) {
                throw new UsageError("the inventory has %d clusters (%s); select one with -l; nothing was changed"
                        .formatted(
                                polled.clusters().size(),
                                polled.clusters().stream()
                                        .map(AccessPoll.OfCluster::name)
                                        .collect(Collectors.joining(", "))));
            }
            if (polled.clusters().isEmpty()) {
                throw new ClusterUnavailableException("no node responded: "
                        + polled.unplaced().entrySet().stream()
                                .map(entry -> entry.getKey() + ": " + entry.getValue())
                                .collect(Collectors.joining("; ")));
            }
            return polled.clusters().get(0);
        }

        /** Logs in to the members for an operation that changes nothing. */
        TokenOperator connect(AccessPoll.OfCluster cluster) throws TokenException, InterruptedException {
            return TokenOperator.open(sessions, cluster.name(), cluster.assignments(), progress, entry -> {});
        }

        /** Prints the failure and returns its exit code. */
        int failed(TokenException failure) {
            screen.err().println("holdfast: " + Clean.line(failure.why(), 1500));
            return failure.changed() ? 5 : 4;
        }

        /** The cluster's access files. */
        ClusterAccess known(AccessPoll.OfCluster cluster) {
            return switch (cluster.access()) {
                case Reading.Known<ClusterAccess>(var known) -> known;
                case Reading.Unknown<ClusterAccess>(var why) ->
                    throw new ClusterUnavailableException(cluster.name() + ": " + why);
            };
        }
    }

    /** The cluster could not be queried: exit code 3. */
    static final class ClusterUnavailableException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ClusterUnavailableException(String why) {
            super(why);
        }
    }

    /** Opens the connections, runs the work, and turns failures into messages and exit codes. */
    int run(Terminal terminal, Work<Integer> work) throws InterruptedException {
        Terminal screen = access.screen.on(terminal);
        List<Host> hosts = access.hosts();
        Notices notices = new Notices(environment, access.screen.quiet);
        int code;
        try {
            code = access.ssh.on(
                    hosts,
                    notices,
                    (sessions, nodes, progress) ->
                            work.run(new ClusterContext(screen, notices, sessions, progress, hosts, nodes, this)));
        } catch (ClusterUnavailableException e) {
            screen.err().println("holdfast: " + Clean.line(String.valueOf(e.getMessage()), 1000));
            return 3;
        }
        if (screen.out().checkError()) {
            screen.err().println("holdfast: failed to write the output");
            return 3;
        }
        return code;
    }

    /** Returns the API usage that earlier scans stored for a cluster. Creates no database. */
    Reading<ApiUsageHistory> history(AccessPoll.OfCluster cluster) {
        if (store.none() || !(store.named() || store.address().exists())) {
            return Reading.known(ApiUsageHistory.NONE);
        }
        if (!store.address().exists()) {
            return Reading.unknown("%s does not exist", store.address().text());
        }
        if (cluster.id().isEmpty()) {
            return Reading.unknown("the cluster's CA certificate could not be read");
        }
        try (Store open = store.open()) {
            return Reading.known(open.uses().memory(cluster.id().get() + " " + cluster.name()));
        } catch (StoreException e) {
            return Reading.unknown("%s", e.why());
        }
    }

    /** An operation on one cluster. */
    interface Operation {
        int run(TokenOperator operator, AccessPoll.OfCluster cluster, ClusterAccess access)
                throws TokenException, InterruptedException;
    }

    /**
     * Starts a journal, logs in to the cluster's members, and runs the operation.
     *
     * @param command its name in the journal, such as {@code token revoke}
     */
    @SuppressWarnings("try") // the Ctrl-C handler exists only to be closed
    int operate(
            ClusterContext context, CommandSpec spec, String command, AccessPoll.OfCluster cluster, Operation operation)
            throws InterruptedException {
        ClusterAccess access = context.known(cluster);
        Instant started = environment.now();
        String id = RunOptions.runId(started);
        int code;
        try (OnInterrupt interrupted = interrupted(context, Thread.currentThread());
                Journal journal = environment.runs().create(id)) {
            journal.add(new Entry.Started(
                    started,
                    id,
                    command,
                    false,
                    Operator.name(),
                    Operator.machine(),
                    Version.number(),
                    spec.root().commandLine().getParseResult().originalArgs(),
                    RunOptions.absolute(this.access.inventory.sources),
                    this.access.inventory.limit == null ? "" : this.access.inventory.limit,
                    List.of(),
                    cluster.members(),
                    Optional.empty(),
                    Optional.of(Stream.concat(
                                    this.access.ssh.arguments().stream(), this.access.inventory.arguments().stream())
                            .toList()),
                    Optional.of(Path.of("").toAbsolutePath().toString())));
            try (TokenOperator operator = TokenOperator.open(
                    context.sessions(),
                    cluster.standalone() ? cluster.members().get(0) : "cluster " + Clean.line(cluster.name(), 100),
                    cluster.assignments(),
                    context.progress(),
                    journal::add)) {
                code = operation.run(operator, cluster, access);
            } catch (TokenException e) {
                code = context.failed(e);
            }
            journal.add(new Entry.Ended(environment.now(), code));
        } catch (JournalException e) {
            throw new UsageError(e.why());
        }
        storeRun(context, id, command, started);
        return code;
    }

    /**
     * Records the operation and the end of its journal, so that the history can detect a missing or truncated journal.
     */
    private void storeRun(ClusterContext context, String id, String command, Instant started) {
        try (Archive archive = Archive.open(store, false, context.notices())) {
            archive.saveOperation(
                    new Run(
                            id,
                            command,
                            started,
                            environment.now(),
                            new Run.Context(
                                    Version.number(),
                                    Operator.name(),
                                    Operator.machine(),
                                    access.inventory.sources,
                                    Inventory.policyDigest(context.hosts()),
                                    access.inventory.limit == null ? "" : access.inventory.limit,
                                    ""),
                            List.of(),
                            List.of(),
                            List.of()),
                    id);
        }
    }

    /** On Ctrl-C, a partially created token is removed before the process exits. */
    private static OnInterrupt interrupted(ClusterContext context, Thread worker) {
        return new OnInterrupt(
                () -> {
                    worker.interrupt();
                    context.notices()
                            .progress()
                            .interrupt("holdfast: interrupted; rolling back the incomplete operation");
                },
                ROLLBACK_TIMEOUT,
                () -> context.notices()
                        .progress()
                        .interrupt(
                                "holdfast: stopped waiting for the rollback; check the result with 'holdfast token list'"));
    }

    /**
     * Parses an expiry: {@code 90d}, {@code 2027-01-31} (the last valid day, in UTC) or {@code never}.
     *
     * @param text null for the policy's limit
     * @param limit in days
     * @return seconds since 1970, 0 for never
     */
    static long expiry(@Nullable String text, int limit, Instant now) {
        if (text == null) {
            return now.plus(Duration.ofDays(limit)).getEpochSecond();
        }
        if (text.equals("never")) {
            return 0;
        }
        Matcher days = DAYS.matcher(text);
        if (days.matches()) {
            return now.plus(Duration.ofDays(Integer.parseInt(days.group(1)))).getEpochSecond();
        }
        try {
            long end = LocalDate.parse(text)
                    .plusDays(1)
                    .atStartOfDay(ZoneOffset.UTC)
                    .minusSeconds(1)
                    .toEpochSecond();
            if (end <= now.getEpochSecond()) {
                throw new UsageError("--expires: %s is in the past".formatted(text));
            }
            return end;
        } catch (DateTimeParseException e) {
            throw new UsageError(
                    "--expires must be a number of days (90d), a date (2027-01-31) or never, not '%s'".formatted(text));
        }
    }

    /** Like {@link #expiry}, but the default is shortened to what the cluster's token policy allows, with a notice. */
    static long allowedExpiry(@Nullable String text, int limit, Instant now, TokenPolicy policy, Notices notices) {
        Duration wanted = Duration.ofDays(limit);
        Duration allowed = policy.limit(wanted);
        if (text != null || allowed.equals(wanted)) {
            return expiry(text, limit, now);
        }
        notices.accept("the default lifetime of %s was shortened to max-lifetime=%d from token-policy in datacenter.cfg"
                .formatted(Plural.count(limit, "day"), policy.maxLifetime()));
        return now.plus(allowed).getEpochSecond();
    }

    /** Prompts for confirmation, unless {@code --yes} was given. */
    static boolean confirmed(Terminal screen, boolean yes, String prompt) {
        if (yes) {
            return true;
        }
        try {
            return screen.readLine(prompt + " Type 'yes' to continue: ").equals("yes");
        } catch (UsageError e) {
            throw new UsageError(e.getMessage() + "; use --yes to skip the confirmation");
        }
    }
}
