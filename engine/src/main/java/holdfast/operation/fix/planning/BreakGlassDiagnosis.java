package holdfast.operation.fix.planning;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.FaultEntry;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Lockout;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the cause of a failed break-glass login with the check that a scan uses, so that both give the same advice. */
record BreakGlassDiagnosis(Check.OfNode<?> check, Sessions sessions) {

    /** Returns the cause with its repair; empty if the check finds no fault of this user, or cannot read the node. */
    Optional<RefusalReason> of(Assignment node, String user) {
        Policy policy = node.policy().with(PolicyKeys.SSHD_BREAK_GLASS, List.of(user));
        List<ProbeCommand> commands =
                ProbeCommand.merge(check.probe(policy).commands().toList());
        try (RootSession session = sessions.open(node.target())) {
            Verdict verdict = Evaluator.node(check, session.read(commands), policy);
            return verdict instanceof Verdict.Fail failure && isAbout(user, failure)
                    ? Optional.of(reason(failure))
                    : Optional.empty();
        } catch (NodeException _) {
            return Optional.empty();
        }
    }

    /** The check also examines the operator's own account. Its entry "user" names each one, with or without a fault. */
    private static boolean isAbout(String user, Verdict.Fail failure) {
        return FaultEntry.of(failure).stream()
                .filter(fault -> !fault.key().equals("user"))
                .anyMatch(fault -> fault.words().indexOf(user) == 0);
    }

    private RefusalReason reason(Verdict.Fail failure) {
        List<Advice> steps = new ArrayList<>();
        Lockout.cautioned(check.id(), check.definition().tags(), Advice.recommended(failure.advice()))
                .forEach(step -> steps.add(step.reworded(Clean::block)));
        steps.add(Advice.of("then try again"));
        return new RefusalReason(Clean.line(String.join("; ", failure.evidence()), TextSize.MESSAGE), steps);
    }
}
