package holdfast.check;

import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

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
            case Reading.Known<F>(var facts) ->
                guarded(() -> earned(check.judge(facts, policy), () -> probe.unrecognized(source)));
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

    /** The verdict that verifies a fix. Unrecognized input is left to the next scan: a rollback would restore a proven failure. */
    public static <F> Verdict fixed(Check.OfNode<F> check, Source source, Policy policy) {
        return switch (check.probe(policy).read(source)) {
            case Reading.Known<F>(var facts) -> guarded(() -> check.judgeFixed(facts, policy));
            case Reading.Unknown<F>(var why) -> new Verdict.Unknown(why);
        };
    }

    /** The verdict that verifies a fix of a cluster, as {@link #fixed} does for a node. */
    public static <F> Verdict fixed(Check.OfCluster<F> check, List<Read> nodes, Policy policy) {
        return guarded(() -> check.judge(members(check::probe, nodes), policy));
    }

    /** @param probes the check's own for each member's policy */
    public static <F> Verdict cluster(
            Check.OfCluster<F> check, Function<Policy, Probe<F>> probes, List<Read> nodes, Policy policy) {
        return guarded(() -> earned(
                check.judge(members(probes, nodes), policy),
                () -> nodes.stream()
                        .flatMap(node -> node.source() instanceof Reading.Known<Source>(var source)
                                ? probes.apply(node.policy())
                                        .unrecognized(source)
                                        .map(line -> node.name() + ": " + line)
                                : Stream.empty())));
    }

    private static <F> List<Member<F>> members(Function<Policy, Probe<F>> probes, List<Read> nodes) {
        return nodes.stream()
                .map(node -> new Member<>(
                        node.name(),
                        node.source().then(source -> probes.apply(node.policy()).read(source))))
                .toList();
    }

    /** Unrecognized input turns a pass or a skip into unknown, and is the evidence of an unknown. */
    private static Verdict earned(Verdict verdict, Supplier<Stream<String>> unrecognized) {
        List<String> lines = unrecognized.get().distinct().toList();
        if (lines.isEmpty()) {
            return verdict;
        }
        return switch (verdict) {
            case Verdict.Fail fail -> fail;
            case Verdict.Unknown unknown -> unknown.evidence().isEmpty() ? unknown.evidence(lines) : unknown;
            default -> Verdict.unrecognized(lines);
        };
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
