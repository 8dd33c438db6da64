package holdfast.check;

import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import java.util.List;
import java.util.function.Function;

/**
 * Has checks judge what was read, for a scan and for the proof of a fix. What cannot be read or judged is unknown: an
 * exception in a check is a bug of ours, and never the node's pass.
 */
public final class Judge {

    private Judge() {}

    /**
     * A member of a cluster as it was read.
     *
     * @param source what came back, or why nothing did
     * @param policy the member's own, which says what has to be read of it
     */
    public record Read(String name, Reading<Source> source, Policy policy) {}

    public static <F> Verdict node(Check.OfNode<F> check, Source source, Policy policy) {
        return node(check, check.probe(policy), source, policy);
    }

    /** @param probe the check's own for this policy: to make one for each node of a fleet takes longer than to judge */
    public static <F> Verdict node(Check.OfNode<F> check, Probe<F> probe, Source source, Policy policy) {
        return switch (probe.read(source)) {
            case Reading.Known<F>(var facts) -> guarded(() -> check.judge(facts, policy));
            case Reading.Unknown<F>(var why) -> new Verdict.Unknown(why);
        };
    }

    /** The same about files that a service has not read yet. */
    public static <F> Verdict written(Check.OfNode<F> check, Source source, Policy policy) {
        return switch (check.probe(policy).read(source)) {
            case Reading.Known<F>(var facts) -> guarded(() -> check.judgeWritten(facts, policy));
            case Reading.Unknown<F>(var why) -> new Verdict.Unknown(why);
        };
    }

    /** The verdict that verifies a fix. */
    public static <F> Verdict fixed(Check.OfNode<F> check, Source source, Policy policy) {
        return switch (check.probe(policy).read(source)) {
            case Reading.Known<F>(var facts) -> guarded(() -> check.judgeFixed(facts, policy));
            case Reading.Unknown<F>(var why) -> new Verdict.Unknown(why);
        };
    }

    /** @param policy what is right for the cluster */
    public static <F> Verdict cluster(Check.OfCluster<F> check, List<Read> nodes, Policy policy) {
        return cluster(check, check::probe, nodes, policy);
    }

    /** @param probes the check's own for each member's policy */
    public static <F> Verdict cluster(
            Check.OfCluster<F> check, Function<Policy, Probe<F>> probes, List<Read> nodes, Policy policy) {
        List<Member<F>> members = nodes.stream()
                .map(node -> new Member<>(
                        node.name(),
                        node.source().then(source -> probes.apply(node.policy()).read(source))))
                .toList();
        return guarded(() -> check.judge(members, policy));
    }

    private interface Judgement {
        Verdict verdict();
    }

    private static Verdict guarded(Judgement judgement) {
        try {
            return judgement.verdict();
        } catch (RuntimeException | StackOverflowError e) {
            // A node's answer may send a pattern deeper than any stack: that is one check's trouble, not the scan's.
            return Verdict.unknown("what was read could not be judged: %s", e);
        }
    }
}
