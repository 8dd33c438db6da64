package holdfast.audit.query;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.FaultEntry;
import holdfast.audit.check.UnreadParts;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.Subjects;
import holdfast.inventory.Assignment;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.IgnoredFault;
import holdfast.model.quorum.QuorumDecision;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Source;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Evaluates the next boot of the members that are about to be rebooted, as the gate of a maintenance does. It reads the
 * boot loader and the services' files, which takes too long for every member of a {@link QuorumPoll}. No waiver applies.
 *
 * @param nodes the nodes that were queried for quorum
 * @param boots the check {@code host.boots}
 */
public record BootPoll(Sessions sessions, List<Assignment> nodes, Check.OfNode<?> boots) {

    /** Returns the run with the results for the next boot, if its request precedes a reboot. */
    public QuorumRun query(QuorumRun run) {
        if (!run.request().precedesReboot()) {
            return run;
        }
        long start = System.nanoTime();
        List<QuorumRun.ClusterQuorum> results = run.clusters().stream()
                .map(result -> query(result, run.request().ignoredFaults()))
                .toList();
        return run.with(results, run.millis() + (System.nanoTime() - start) / 1_000_000);
    }

    private QuorumRun.ClusterQuorum query(QuorumRun.ClusterQuorum result, List<IgnoredFault> ignored) {
        QuorumDecision decision = result.answer();
        for (int id : new TreeSet<>(result.lost())) {
            Optional<Assignment> member = responding(result.cluster().state(), id);
            if (member.isPresent()) {
                for (Verdict verdict : withUnreadParts(evaluate(member.get()))) {
                    decision = decide(decision, member.get().target().name(), verdict, ignored);
                }
            }
        }
        return result.with(decision);
    }

    /** The quorum assessment has already reported any other member. */
    private Optional<Assignment> responding(ClusterState cluster, int id) {
        return cluster.queried(id)
                .filter(view -> view.state().isKnown())
                .flatMap(view -> nodes.stream()
                        .filter(node -> node.target().name().equals(view.node()))
                        .findFirst());
    }

    private Verdict evaluate(Assignment member) {
        try (RootSession session = sessions.open(member.target())) {
            Source source = session.read(boots.probe(member.policy()).commands().toList());
            return Evaluator.node(boots, source, member.policy());
        } catch (NodeException e) {
            return new Verdict.Unknown(e.why());
        }
    }

    /** What a failed check could not read is a result of its own, so that an ignored fault does not hide it. */
    private List<Verdict> withUnreadParts(Verdict verdict) {
        List<Verdict> results = new ArrayList<>(List.of(verdict));
        if (verdict instanceof Verdict.Fail fail) {
            UnreadParts.in(Subjects.of(boots.id(), fail.identity()).details())
                    .ifPresent(why -> results.add(new Verdict.Unknown(why)));
        }
        return results;
    }

    private QuorumDecision decide(QuorumDecision before, String node, Verdict verdict, List<IgnoredFault> ignored) {
        List<IgnoredFault> obstacles = faults(verdict).stream()
                .map(fault -> new IgnoredFault(node, fault))
                .filter(fault -> !ignored.contains(fault))
                .toList();
        String subject = "%s on %s".formatted(boots.id(), node);
        if (obstacles.isEmpty()) {
            return verdict instanceof Verdict.Fail
                    ? before.noting(List.of("%s fails: %s".formatted(subject, verdict.because())))
                    : before;
        }
        List<String> steps = new ArrayList<>();
        if (verdict instanceof Verdict.Fail fail) {
            fail.advice()
                    .forEach(step ->
                            steps.add(step.prefixed("on %s, ".formatted(node)).toString()));
        }
        obstacles.forEach(fault -> steps.add(fault.advice()));
        return verdict instanceof Verdict.Fail
                ? before.and(Decision.NO_GO, List.of("%s fails: %s".formatted(subject, verdict.because())), steps)
                : before.and(
                        Decision.CANNOT_TELL,
                        List.of("%s is unknown: %s".formatted(subject, verdict.because())),
                        steps);
    }

    /** Returns what prevents a reboot. */
    private List<String> faults(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Pass _, Verdict.NotApplicable _ -> List.of();
            case Verdict.Unknown _ -> List.of(IgnoredFault.unknownResultOf(boots.id()));
            case Verdict.Fail fail ->
                Subjects.of(boots.id(), fail.identity()).faults().stream()
                        .filter(subject -> !BootFaultKind.isWarning(FaultEntry.ofSubject(subject)))
                        .toList();
        };
    }
}
