package holdfast.run;

import holdfast.inventory.Assignment;
import holdfast.node.NodeException;
import holdfast.node.Phase;
import holdfast.node.Target;
import holdfast.probe.Probe;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import holdfast.result.NodeResult;
import holdfast.session.Sessions;
import holdfast.session.SideBySide;
import holdfast.text.Clean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** Visits many nodes side by side, each once. One bad node never stops the others. */
public final class NodeReader {

    private final Sessions sessions;
    private final int forks;
    private final Progress progress;
    private final Past past;
    private final DeferredProbes deferred = new DeferredProbes();

    /**
     * @param forks how many nodes are visited at the same time, at least 1
     * @param progress told each node's phases
     */
    public NodeReader(Sessions sessions, int forks, Progress progress) {
        this(sessions, forks, progress, Past.NONE);
    }

    private NodeReader(Sessions sessions, int forks, Progress progress, Past past) {
        this.sessions = sessions;
        this.forks = forks;
        this.progress = progress;
        this.past = past;
    }

    /** The same that does not ask for what earlier visits took home. */
    NodeReader remembering(Past known) {
        return new NodeReader(sessions, forks, progress, known);
    }

    /**
     * A node after its visit.
     *
     * @param answers what was read, or why nothing was
     * @param state how far it came
     * @param trouble what stopped it
     * @param loginHung whether sshd took the connection, showed its key, and then let the login wait for ever
     * @param millis from its start to its end
     */
    public record NodeReading(
            Assignment assignment,
            Reading<NodeAnswers> answers,
            NodeResult.State state,
            Optional<NodeResult.Trouble> trouble,
            boolean loginHung,
            long millis) {

        /** What probes are read from, or why there is nothing. */
        public Reading<Source> source() {
            return answers.then(known -> Reading.known(known.readings()));
        }
    }

    /**
     * Visits all, in the given order where not all can be visited at once.
     *
     * @param commands what has to be read of each
     * @throws InterruptedException when the thread is interrupted; the visits under way are given up
     */
    public List<NodeReading> readAll(List<Assignment> assignments, Function<Assignment, List<ProbeCommand>> commands)
            throws InterruptedException {
        return readAll(assignments, commands, reading -> reading);
    }

    /**
     * The same for whoever has something to do with each at once, while others are still waited for.
     *
     * @param then is given every visit when it ends, by the thread that made it
     */
    public <R> List<R> readAll(
            List<Assignment> assignments,
            Function<Assignment, List<ProbeCommand>> commands,
            Function<NodeReading, R> then)
            throws InterruptedException {
        return readAll(assignments, commands, assignment -> List.of(), then);
    }

    /** The same with real logins, after each node's commands have run. */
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
        return SideBySide.visit(
                forks,
                due,
                (one, ticket) ->
                        then.apply(readAll(one.assignment(), one.commands(), logins.apply(one.assignment()), ticket)));
    }

    private NodeReading readAll(
            Assignment assignment,
            List<ProbeCommand> commands,
            List<Probe.Logins<?>> logins,
            SideBySide.Ticket ticket) {
        Target target = assignment.target();
        long start = System.nanoTime();
        Reading<NodeAnswers> answers;
        NodeResult.State state = NodeResult.State.OK;
        Optional<NodeResult.Trouble> trouble = Optional.empty();
        boolean loginHung = false;
        Consumer<Phase> told = phase -> {
            ticket.reached(phase);
            progress.reached(target.name(), phase);
        };
        try {
            answers = Reading.known(
                    NodeAnswers.read(sessions, target, commands, logins, past, deferred, told, ticket::scriptArrived));
        } catch (NodeException e) {
            String why = Clean.line(e.why(), 1000);
            answers = new Reading.Unknown<>(why);
            trouble = Optional.of(new NodeResult.Trouble(e.phase(), why));
            loginHung = e.phase() == Phase.AUTHENTICATE && e.getCause() instanceof TimeoutException;
            state = switch (e.phase()) {
                case BECOME, PROBE, DONE -> NodeResult.State.ERROR;
                case WAIT, RESOLVE, CONNECT, HOST_KEY, AUTHENTICATE -> NodeResult.State.UNREACHABLE;
            };
        } catch (RuntimeException e) {
            // A bug of ours or of a library that this node has met: it must not cost the others their result.
            String why = Clean.line("this is a bug of holdfast, please report it: " + e, 1000);
            answers = new Reading.Unknown<>(why);
            trouble = Optional.of(new NodeResult.Trouble(Phase.PROBE, why));
            state = NodeResult.State.ERROR;
        }
        progress.reached(target.name(), Phase.DONE);
        return new NodeReading(
                assignment,
                answers,
                state,
                trouble,
                loginHung,
                Duration.ofNanos(System.nanoTime() - start).toMillis());
    }
}
