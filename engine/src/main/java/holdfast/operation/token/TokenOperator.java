package holdfast.operation.token;

import holdfast.audit.query.WritableMember;
import holdfast.audit.scan.Progress;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.access.AccessEdits;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.Principal;
import holdfast.model.access.Pveum;
import holdfast.model.access.UserConfig;
import holdfast.model.proxmox.DiskFlush;
import holdfast.model.proxmox.PmxcfsMount;
import holdfast.model.record.NodeRecord;
import holdfast.operation.access.AccountChanges;
import holdfast.operation.fix.apply.ConfigWatch;
import holdfast.operation.fix.apply.Recorder;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Secret;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Effect;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs the commands of a token operation on one cluster: {@code pveum} on one writable member, recorded in the journal
 * first, and queries on every member.
 */
public final class TokenOperator implements AutoCloseable {

    /** Each command takes a second of Perl, more under load, and pveum waits up to ten seconds for a lock. */
    private static final Duration COMMAND = Duration.ofSeconds(40);

    /** Proxmox VE deliberately delays the response to a rejected request by three seconds (pve-http-server). */
    private static final Duration CALL = Duration.ofSeconds(20);

    static final Duration READ = Duration.ofSeconds(15);
    static final int OUTPUT = 256 * 1024;

    /** The number of members queried concurrently. Each task has its own timeouts. */
    private static final int PARALLELISM = 32;

    /** Matches a token secret, so that a command that fails after printing one does not leak it into a message. */
    private static final Pattern SECRET = Pattern.compile("(?i)[0-9a-f]{8}-(?:[0-9a-f]{4}-){3}[0-9a-f]{12}");

    /** A member; {@code note} is the shell text that records the run on it. */
    record Member(Assignment assignment, RootSession session, String note) {
        String name() {
            return assignment.target().name();
        }
    }

    private final String cluster;
    private final List<Member> members;
    private final Map<String, String> unreachable;
    private final Clock time;
    private final Recorder journal;
    private Optional<String> run = Optional.empty();
    private Optional<Runnable> storeAccess = Optional.empty();
    private Optional<Runnable> keepChanges = Optional.empty();
    private final List<ConfigChange> configChanges = new ArrayList<>();

    private TokenOperator(
            String cluster, List<Member> members, Map<String, String> unreachable, Clock time, Recorder journal) {
        this.cluster = cluster;
        this.members = List.copyOf(members);
        this.unreachable = unreachable;
        this.time = time;
        this.journal = journal;
    }

    /**
     * Logs in to all members.
     *
     * @param cluster the cluster's name in the journal
     * @param assignments its members; {@link #unreachable} lists the unreachable ones
     * @param journal records every change before it is made
     * @param note the command that records the run on the member that it changes; empty if nothing is changed
     * @throws TokenException if no member is reachable
     */
    public static TokenOperator open(
            Sessions sessions,
            String cluster,
            List<Assignment> assignments,
            Progress progress,
            Recorder journal,
            String note)
            throws TokenException, InterruptedException {
        Map<String, String> unreachable = new LinkedHashMap<>();
        List<Member> members = new ArrayList<>();
        List<Reading<RootSession>> opened = Parallel.map(PARALLELISM, assignments, assignment -> {
            try {
                RootSession session = sessions.openUrgently(
                        assignment.target(),
                        phase -> progress.reached(assignment.target().name(), phase));
                progress.reached(assignment.target().name(), Phase.DONE);
                return Reading.known(session);
            } catch (NodeException e) {
                return new Reading.Unknown<>(Clean.line(e.why(), TextSize.SENTENCE));
            }
        });
        for (int i = 0; i < assignments.size(); i++) {
            switch (opened.get(i)) {
                case Reading.Known<RootSession>(var session) ->
                    members.add(new Member(assignments.get(i), session, note));
                case Reading.Unknown<RootSession>(var why) ->
                    unreachable.put(assignments.get(i).target().name(), why);
            }
        }
        if (members.isEmpty()) {
            throw new TokenException(
                    false, "no member of %s is reachable: %s".formatted(cluster, describe(unreachable)));
        }
        return new TokenOperator(cluster, members, unreachable, sessions.time(), journal);
    }

    private static String describe(Map<String, String> why) {
        return why.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue())
                .collect(Collectors.joining("; "));
    }

    /** The unreachable members, with the reasons. */
    public Map<String, String> unreachable() {
        return Collections.unmodifiableMap(unreachable);
    }

    Instant now() {
        return time.instant();
    }

    @Override
    public void close() {
        members.forEach(member -> member.session().close());
    }

    /** The executing member's current access files and node name. */
    record Writer(Member executor, AccessFiles files, String nodeName) {}

    /**
     * Checks that a change could be made now.
     *
     * @throws TokenException if no member is writable
     */
    public void requireWritable() throws TokenException {
        findWritableMember();
    }

    /** Reads the first writable member, or fails with the reason for each member. */
    Writer findWritableMember() throws TokenException {
        List<String> why = new ArrayList<>();
        for (Member member : members) {
            try {
                switch (WritableMember.of(member.session().read(WritableMember.commands()))) {
                    case Reading.Known<WritableMember>(var found) -> {
                        return new Writer(
                                member, found.files(), found.membership().nodeName());
                    }
                    case Reading.Unknown<WritableMember>(var reason) -> why.add(member.name() + ": " + reason);
                }
            } catch (NodeException e) {
                why.add(member.name() + ": " + e.why());
            }
        }
        throw new TokenException(
                false,
                "nothing was changed: no member of %s is currently writable: %s"
                        .formatted(cluster, Clean.line(String.join("; ", why), TextSize.MESSAGE)));
    }

    /** Makes the changed member record how this run changes access, so that an undo can detect later changes. */
    public TokenOperator recordingAccess(String id) {
        run = Optional.of(id);
        return this;
    }

    /** Returns what the confirmed commands have changed, for {@code config.drift}. */
    public List<ConfigChange> configChanges() {
        return List.copyOf(configChanges);
    }

    void record(String purpose, Member member, List<Entry.CommandChange> commands) throws TokenException {
        List<Effect> effects =
                commands.stream().flatMap(step -> step.effects().stream()).toList();
        keepChanges = run.flatMap(
                        id -> ConfigWatch.start(id, ConfigChange.Kind.ACCESS, effects, List.of(), member.session()))
                .map(watch -> () -> configChanges.addAll(watch.finish(member.session())));
        if (storeAccess.isEmpty()) {
            AccountChanges.Start start = AccountChanges.Start.of(
                    member.session(), member.assignment().policy(), /* withUsers= */ true);
            storeAccess = run.map(id -> () -> start.finish(member.session(), NodeRecord.directoryOfNote(id)));
        }
        try {
            journal.add(new Entry.Planned(
                    time.instant(),
                    cluster,
                    member.name(),
                    members.stream().map(Member::name).toList(),
                    List.of(purpose),
                    false,
                    List.of(),
                    commands,
                    List.of(),
                    List.of()));
        } catch (JournalException e) {
            throw new TokenException(false, e.why() + "; nothing was changed");
        }
    }

    void finished(Entry.State state, String message) {
        if (state == Entry.State.APPLIED) {
            storeAccess.ifPresent(Runnable::run);
            keepChanges.ifPresent(Runnable::run);
        }
        try {
            journal.add(new Entry.Finished(time.instant(), cluster, state, Clean.line(message, TextSize.SENTENCE)));
        } catch (JournalException e) {
            // The change is complete and reported on screen. The journal will show an interrupted run.
            return;
        }
    }

    /**
     * Runs one pveum command and logs it to the node's syslog. pveum's warnings about invalid lines in user.cfg never
     * leave the node, because they quote those lines, whatever they contain.
     */
    static String run(Member member, String command) throws NodeException, TokenException {
        String logLine = Clean.line(command.replaceFirst("^LC_ALL=\\S+ ", ""), TextSize.VALUE);
        RootSession.ScriptResult response = member.session()
                .run(
                        """
                %s
                %s
                said=$(with_pve 0 /bin/sh -c %s 2>&1)
                status=$?
                %s
                printf '%%s\\n' "$said" | grep -av '^user config - '
                [ "$status" = 0 ] || exit "$status"
                # The command has succeeded even if syslog rejects the line.
                logger -t holdfast %s || :
                """.formatted(
                                        PmxcfsMount.FUNCTIONS,
                                        member.note(),
                                        Shell.quote(command),
                                        member.note(),
                                        Shell.quote(logLine)),
                        COMMAND,
                        OUTPUT);
        if (response.exit() == PmxcfsMount.STOPPED) {
            throw new NodeException(
                    Phase.PROBE,
                    "pve-cluster has stopped on %s; check it with 'systemctl status pve-cluster'",
                    member.name());
        }
        if (!response.ok()) {
            throw new TokenException(
                    false,
                    "%s failed on %s: %s"
                            .formatted(
                                    logLine,
                                    member.name(),
                                    Clean.line(errorMessage(response.output()), TextSize.SENTENCE)));
        }
        return response.output();
    }

    private static String withoutSecrets(String output) {
        return SECRET.matcher(output).replaceAll("(secret redacted)");
    }

    /** pveum prints repeated messages while it waits for a lock. The last lines give the cause. */
    private static String errorMessage(String output) {
        return withoutSecrets(output)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("trying to acquire") && !line.startsWith("pveum "))
                .reduce((one, other) ->
                        other.startsWith("400 ") ? one : one.startsWith("400 ") ? other : one + "; " + other)
                .orElse("no output");
    }

    /**
     * Makes the request on every member.
     *
     * @param token as returned by {@link UserConfig#nativeForm}
     */
    public Map<String, Reading<ApiCall.Status>> call(Principal token, Secret secret, ApiCall call, int port)
            throws InterruptedException {
        String script = call.script(token, secret, port);
        return onEach(member -> true, member -> {
            try {
                RootSession.ScriptResult response = member.session().run(script, CALL, OUTPUT);
                return ApiCall.status(response.output())
                        .<Reading<ApiCall.Status>>map(Reading::known)
                        .orElseGet(() -> Reading.unknown(
                                "the API did not respond%s",
                                response.output().isBlank()
                                        ? " (ALLOW_FROM must admit an address of the node: see pveproxy.listening)"
                                        : ": "
                                                + Clean.line(
                                                        withoutSecrets(response.output())
                                                                .strip(),
                                                        TextSize.VALUE)));
            } catch (NodeException e) {
                return new Reading.Unknown<>(e.why());
            }
        });
    }

    /** Runs the work on the selected members in parallel, and returns the results by member name. */
    <T> Map<String, Reading<T>> onEach(Predicate<Member> selected, Function<Member, Reading<T>> work)
            throws InterruptedException {
        List<Member> targets = members.stream().filter(selected).toList();
        List<Reading<T>> results = Parallel.map(PARALLELISM, targets, work::apply);
        Map<String, Reading<T>> all = new LinkedHashMap<>();
        for (int i = 0; i < targets.size(); i++) {
            all.put(targets.get(i).name(), results.get(i));
        }
        return all;
    }

    /**
     * Writes the changes in {@code /etc/pve} to the disk of each member. Returns the errors by member. Another member
     * that no longer responds has verified nothing, and gets the changes from the rest of the cluster.
     */
    Map<String, String> flush(Member executor) throws InterruptedException {
        List<Optional<String>> results = Parallel.map(PARALLELISM, members, member -> {
            try {
                return DiskFlush.ofClusterFiles(member.session());
            } catch (NodeException e) {
                return member.equals(executor) ? Optional.of(e.why()) : Optional.empty();
            }
        });
        Map<String, String> errors = new LinkedHashMap<>();
        for (int i = 0; i < members.size(); i++) {
            String name = members.get(i).name();
            results.get(i).ifPresent(error -> errors.put(name, error));
        }
        return errors;
    }

    /** Like {@link #flush}, for a change that must not be reported as made unless it is on disk. */
    void requireFlushed(Member executor) throws TokenException, InterruptedException {
        Map<String, String> errors = flush(executor);
        if (!errors.isEmpty()) {
            throw new TokenException(true, "the change could not be written to disk on " + describe(errors));
        }
    }

    /** Changes the comment of a token. */
    public void comment(Principal token, String comment) throws TokenException, InterruptedException {
        Writer writer = findWritableMember();
        String command = Pveum.comment(writer.files().config().nativeForm(token), comment);
        record(
                "token.comment",
                writer.executor(),
                List.of(new Entry.CommandChange(command, "update the token's comment", "", List.of())
                        .declaring(AccessEdits.comment(token.id(), comment))));
        try {
            run(writer.executor(), command);
            requireFlushed(writer.executor());
            finished(Entry.State.APPLIED, "updated the comment of " + token.id());
        } catch (NodeException e) {
            finished(Entry.State.UNCONFIRMED, e.why());
            throw new TokenException(true, e.why());
        } catch (TokenException e) {
            finished(Entry.State.UNCONFIRMED, e.why());
            throw e;
        }
    }
}
