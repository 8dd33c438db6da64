package holdfast.audit.scan;

import holdfast.audit.result.NodeResult;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.Sessions;
import holdfast.remote.session.TimeFactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Collects data from many nodes in parallel, once each. A failing node never stops the others. */
public final class NodeReader {

    private final Sessions sessions;
    private final int forks;
    private final Progress progress;
    private final ScanCache past;
    private final DeferredProbes deferred = new DeferredProbes();

    /**
     * Creates a reader.
     *
     * @param forks the maximum number of concurrent connections, at least 1
     * @param progress receives each node's phases
     */
    public NodeReader(Sessions sessions, int forks, Progress progress) {
        this(sessions, forks, progress, ScanCache.NONE);
    }

    private NodeReader(Sessions sessions, int forks, Progress progress, ScanCache past) {
        this.sessions = sessions;
        this.forks = forks;
        this.progress = progress;
        this.past = past;
    }

    TimeFactor factor() {
        return sessions.factor();
    }

    /** Returns a copy that reuses outputs cached by earlier scans. */
    NodeReader withCache(ScanCache known) {
        return new NodeReader(sessions, forks, progress, known);
    }

    /**
     * The result of collecting from one node.
     *
     * @param data the collected data, or why there is none
     * @param state the node's state
     * @param failure the error that stopped the collection
     * @param loginFailure the cause, if the login failed
     * @param millis the total duration
     */
    public record NodeReading(
            Assignment assignment,
            Reading<NodeData> data,
            NodeResult.State state,
            Optional<NodeResult.NodeError> failure,
            Optional<LoginFailure> loginFailure,
            long millis) {

        public boolean loginHung() {
            return loginFailure.equals(Optional.of(LoginFailure.HUNG));
        }

        /** The source to read probes from, or why there is none. */
        public Reading<Source> source() {
            return data.map(known -> known.readings());
        }
    }

    /**
     * Collects from all nodes, starting them in order.
     *
     * @param commands the commands to run on each node
     * @throws InterruptedException if the thread is interrupted; running collections are canceled
     */
    public List<NodeReading> readAll(List<Assignment> assignments, Function<Assignment, List<ProbeCommand>> commands)
            throws InterruptedException {
        return readAll(assignments, commands, reading -> reading);
    }

    /**
     * Collects from all nodes and processes each result as soon as it arrives.
     *
     * @param then called with each result, on the thread that collected it
     */
    public <R> List<R> readAll(
            List<Assignment> assignments,
            Function<Assignment, List<ProbeCommand>> commands,
            Function<NodeReading, R> then)
            throws InterruptedException {
        return readAll(assignments, commands, assignment -> List.of(), then);
    }

    /** Also runs login tests, after each node's commands. */
    <R> List<R> readAll(
            List<Assignment> assignments,
            Function<Assignment, List<ProbeCommand>> commands,
            Function<Assignment, List<Probe.Logins<?>>> logins,
            Function<NodeReading, R> then)
            throws InterruptedException {
        record Due(Assignment assignment, List<ProbeCommand> commands) {}
        List<Due> due = new ArrayList<>();
        for (Assignment assignment : assignments) {
            progress.reached(assignment.target().name(), Phase.WAIT);
            due.add(new Due(assignment, commands.apply(assignment)));
        }
        return Parallel.onNodes(
                forks,
                due.isEmpty() ? List.of() : due.getFirst().commands(),
                due,
                (one, ticket) ->
                        then.apply(readAll(one.assignment(), one.commands(), logins.apply(one.assignment()), ticket)));
    }

    private NodeReading readAll(
            Assignment assignment, List<ProbeCommand> commands, List<Probe.Logins<?>> logins, Parallel.Ticket ticket) {
        Target target = assignment.target();
        long start = System.nanoTime();
        Reading<NodeData> data;
        NodeResult.State state = NodeResult.State.OK;
        Optional<NodeResult.NodeError> failure = Optional.empty();
        Optional<LoginFailure> loginFailure = Optional.empty();
        Consumer<Phase> onPhase = phase -> {
            ticket.reached(phase);
            progress.reached(target.name(), phase);
        };
        try {
            data = Reading.known(
                    NodeData.read(sessions, target, commands, logins, past, deferred, onPhase, ticket::scriptArrived));
        } catch (NodeException e) {
            String why = Clean.line(e.why(), TextSize.MESSAGE);
            data = new Reading.Unknown<>(why);
            failure = Optional.of(new NodeResult.NodeError(e.phase(), why));
            loginFailure = e.loginFailure();
            state = switch (e.phase()) {
                case BECOME, PROBE, DONE -> NodeResult.State.ERROR;
                case WAIT, RESOLVE, CONNECT, HOST_KEY, AUTHENTICATE -> NodeResult.State.UNREACHABLE;
            };
        } catch (RuntimeException e) {
            // A bug in holdfast or a library must not affect the results of other nodes.
            String why = Clean.line("internal error in holdfast, please report it: " + e, TextSize.MESSAGE);
            data = new Reading.Unknown<>(why);
            failure = Optional.of(new NodeResult.NodeError(Phase.PROBE, why));
            state = NodeResult.State.ERROR;
        }
        progress.reached(target.name(), Phase.DONE);
        return new NodeReading(
                assignment,
                data,
                state,
                failure,
                loginFailure,
                Duration.ofNanos(System.nanoTime() - start).toMillis());
    }
}
