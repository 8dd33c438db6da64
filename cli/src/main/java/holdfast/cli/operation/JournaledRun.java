package holdfast.cli.operation;

import com.google.errorprone.annotations.CheckReturnValue;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Attribution;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.JournalOptions;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OnInterrupt;
import holdfast.cli.console.Operator;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.history.Archive;
import holdfast.cli.options.RunIdentity;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.policy.GuardedEntry;
import holdfast.model.record.NodeRecord;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.Journal;
import holdfast.operation.journal.JournalException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParseResult;

/** One run of a changing command: its journal, its reaction to Ctrl-C, and its entry in the history. */
public final class JournaledRun implements AutoCloseable {

    /**
     * What a later undo or resume needs in addition to the options.
     *
     * @param directory the base directory for relative paths in the inventory
     */
    public record Scope(List<String> nodes, List<String> checks, Optional<String> undoes, Path directory) {

        public static Scope of(List<String> nodes) {
            return new Scope(nodes, List.of(), Optional.empty(), Path.of("").toAbsolutePath());
        }
    }

    private final FleetContext fleet;
    private final String command;
    private final Instant started;
    private final String id;
    private final Attribution by;
    private Optional<String> why = Optional.empty();
    private @Nullable Journal journal;
    private @Nullable OnInterrupt hook;
    private @Nullable RunGuard running;

    /**
     * Creates a run that has written nothing yet.
     *
     * @param command its name in the journal and the history, such as {@code token revoke}
     */
    public JournaledRun(FleetContext fleet, String command) {
        this(fleet, command, fleet.environment().now());
    }

    private JournaledRun(FleetContext fleet, String command, Instant started) {
        this(fleet, command, started, RunIdentity.newId(started));
    }

    /** For a command that needs the ID before it connects. */
    public JournaledRun(FleetContext fleet, String command, Instant started, String id) {
        this.fleet = fleet;
        this.command = command;
        this.started = started;
        this.id = id;
        this.by = fleet.inventory().attribution();
    }

    public FleetContext fleet() {
        return fleet;
    }

    public String id() {
        return id;
    }

    public String command() {
        return command;
    }

    public Instant started() {
        return started;
    }

    /** Returns the lines that name this run's author and reason on a node. Call it after {@link #begin}. */
    public Map<String, String> author() {
        return NodeRecord.author(by, why);
    }

    /** A resumed fix keeps the reason of its first run, unless it has its own. */
    private List<String> arguments() throws JournalException {
        List<String> typed = fleet.spec().root().commandLine().getParseResult().originalArgs();
        ParseResult own = fleet.spec().commandLine().getParseResult();
        if (!command.equals("fix") || !own.hasMatchedOption("--resume") || own.hasMatchedOption("--why")) {
            return typed;
        }
        Optional<String> first = fleet.environment()
                .runs()
                .read(own.matchedOptionValue("--resume", ""))
                .started()
                .why();
        return Stream.concat(typed.stream(), first.map("--why="::concat).stream())
                .toList();
    }

    /** Creates the journal. Nothing may be changed before this. */
    public void begin(Scope scope, boolean isDryRun) throws JournalException {
        List<String> arguments = arguments();
        why = Entry.Started.whyIn(arguments);
        boolean isResumable = fleet.spec().findOption("--resume") != null;
        Arguments options = JournalOptions.record(
                isResumable, fleet.ssh(), fleet.inventory(), fleet.spec().userObject());
        journal = fleet.environment().runs().create(id);
        add(new Entry.Started(
                started,
                id,
                command,
                isDryRun,
                by.operator(),
                Operator.machine(),
                Version.number(),
                arguments,
                RunIdentity.absolute(fleet.inventory().options.sources),
                fleet.limit(),
                scope.checks(),
                scope.nodes(),
                scope.undoes(),
                options.words(),
                Optional.of(scope.directory().toString()),
                by.otherUser(),
                by.commit(),
                by.job(),
                command.equals("fix") ? Optional.of(entries()) : Optional.empty()));
    }

    /** Shows a later fix what this project has had, even without Git. */
    private List<Entry.HostEntries> entries() {
        Map<Set<String>, List<String>> hosts = new LinkedHashMap<>();
        for (Host host : fleet.hosts()) {
            hosts.computeIfAbsent(GuardedEntry.idsOf(host.policy()), _ -> new ArrayList<>())
                    .add(host.name());
        }
        return hosts.entrySet().stream()
                .map(group -> new Entry.HostEntries(group.getValue(), List.copyOf(group.getKey())))
                .toList();
    }

    /** Like {@link #begin}, unless the run has begun. Until the run is closed, {@code status} shows it as running. */
    public void beginExclusively(Scope scope, boolean isDryRun) throws JournalException {
        if (journal != null) {
            return;
        }
        begin(scope, isDryRun);
        if (!isDryRun) {
            running = RunGuard.of(fleet.environment(), id);
            running.acquire();
        }
    }

    public void add(Entry entry) throws JournalException {
        Objects.requireNonNull(journal, "the run has begun and not ended").add(entry);
    }

    /** The error for a journal that could not be written before the first change. */
    public static UsageError unrecorded(JournalException failure) {
        return new UsageError(failure.why() + "; nothing was changed");
    }

    /**
     * Delays a termination, such as by Ctrl-C, until this run is closed.
     *
     * @param stop stops the work, and returns the message for the operator
     * @param afterTimeout the message if the run is not closed within the grace period
     */
    public void onInterrupt(Supplier<String> stop, Duration gracePeriod, String afterTimeout) {
        Notices notices = fleet.notices();
        hook = new OnInterrupt(
                () -> notices.error("interrupted; " + stop.get()), gracePeriod, () -> notices.error(afterTimeout));
    }

    public boolean isInterrupted() {
        return hook != null && hook.interrupted();
    }

    /** Stops delaying a termination, and returns whether the process is already shutting down. */
    public boolean release() {
        return hook != null && hook.ended();
    }

    /** Ends the journal, and returns the error if that failed. The changes have been made by then. */
    @CheckReturnValue
    public Optional<String> end(int code) {
        try (Journal open = Objects.requireNonNull(journal, "the run has begun and not ended")) {
            journal = null;
            open.add(new Entry.Ended(fleet.environment().now(), isInterrupted() ? ExitCode.INTERRUPTED : code));
            return Optional.empty();
        } catch (JournalException e) {
            return Optional.of(e.why());
        }
    }

    /** Returns this run with its results, as it ends now. */
    public Run result(Run.Context context, List<String> checks, List<NodeResult> nodes, List<ClusterResult> clusters) {
        return new Run(id, command, started, fleet.environment().now(), context, checks, nodes, clusters)
                .withGroups(Inventory.groupsOf(fleet.hosts()));
    }

    /** Stores a run without findings, so that the history can detect a missing or truncated journal. */
    public void store(Archive archive, Run.Context context) {
        archive.saveOperation(result(context, List.of(), List.of(), List.of()), id);
    }

    /** Ends and stores a run without findings, and returns the process's exit code. */
    public int finish(int code, Archive archive) {
        end(code).ifPresent(fleet.notices());
        store(
                archive,
                RunIdentity.context(
                        fleet.inventory(),
                        fleet.hosts(),
                        fleet.environment().builtInChecks().get()));
        return exitCode(code, archive);
    }

    /** Returns the process's exit code for an outcome that has been printed and stored. */
    public int exitCode(int code, Archive archive) {
        return isInterrupted()
                ? ExitCode.INTERRUPTED
                : archive.lacksRun() ? ExitCode.combine(code, ExitCode.INCOMPLETE) : code;
    }

    /** Releases a pending shutdown, however the run ended. */
    @Override
    public void close() {
        try {
            if (journal != null) {
                journal.close();
            }
        } catch (JournalException e) {
            fleet.notices().error(e.why());
        } finally {
            if (running != null) {
                running.close();
            }
            release();
        }
    }
}
