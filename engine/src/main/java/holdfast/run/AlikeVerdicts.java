package holdfast.run;

import holdfast.check.Check;
import holdfast.check.Judge;
import holdfast.check.Verdict;
import holdfast.probe.Memo;
import holdfast.probe.Probe;
import holdfast.probe.Source;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One verdict for the nodes of a policy that give a check the same answers. Answers are compared, not facts: two maps are equal in
 * any order, and what is said of them is not. A check of a cluster is told its members' names, so no two clusters are alike.
 */
final class AlikeVerdicts {

    /** Not one for each policy: a fleet may have as many as nodes. */
    private final Map<Check<?>, Memo<Asked, Verdict>> latest = new ConcurrentHashMap<>();

    /** @param questions by identity: there is one for each policy */
    private record Asked(Questions questions, List<?> inputs) {}

    <F> Verdict judge(Check.OfNode<F> check, Questions questions, Source source) {
        Probe<F> probe = questions.probe(check);
        return latest.computeIfAbsent(check, first -> new Memo<>())
                .get(
                        new Asked(questions, probe.inputs(source)),
                        () -> Judge.node(check, probe, source, questions.policy()));
    }
}
