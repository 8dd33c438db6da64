package holdfast.audit.check;

import holdfast.model.policy.Policy;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Evaluates checks against probe output, for scans and to verify fixes. Anything that cannot be read or evaluated is
 * unknown: an exception in a check is a bug, and never counts as a pass.
 */
public final class Evaluator {

    private Evaluator() {}

    /**
     * The data collected from a cluster member.
     *
     * @param source the probe output, or why there is none
     * @param policy the member's policy, which determines what is collected
     */
    public record Read(String name, Reading<Source> source, Policy policy) {}

    public static <F> Verdict node(Check.OfNode<F> check, Source source, Policy policy) {
        return node(check, check.probe(policy), source, policy);
    }

    /**
     * Evaluates a node check.
     *
     * @param probe the check's probe for this policy, reused because creating it takes longer than evaluating
     */
    public static <F> Verdict node(Check.OfNode<F> check, Probe<F> probe, Source source, Policy policy) {
        return switch (probe.read(source)) {
            case Reading.Known<F>(var facts) ->
                guarded(() -> applyUnrecognized(check.evaluate(facts, policy), probe.unrecognized(source)));
            case Reading.Unknown<F>(var why) -> new Verdict.Unknown(why);
        };
    }

    /** Evaluates files that a service has not loaded yet. */
    public static <F> Verdict written(Check.OfNode<F> check, Source source, Policy policy) {
        return switch (check.probe(policy).read(source)) {
            case Reading.Known<F>(var facts) -> guarded(() -> check.evaluateWritten(facts, policy));
            case Reading.Unknown<F>(var why) -> new Verdict.Unknown(why);
        };
    }

    /** Verifies a fix. Unrecognized input is left to the next scan: a rollback would restore a known failure. */
    public static <F> Verdict fixed(Check.OfNode<F> check, Source source, Policy policy) {
        return switch (check.probe(policy).read(source)) {
            case Reading.Known<F>(var facts) -> guarded(() -> check.evaluateFixed(facts, policy));
            case Reading.Unknown<F>(var why) -> new Verdict.Unknown(why);
        };
    }

    /** Verifies a cluster fix, as {@link #fixed} does for a node. */
    public static <F> Verdict fixed(Check.OfCluster<F> check, List<Read> nodes, Policy policy) {
        return guarded(() -> check.evaluateFixed(members(check::probe, nodes), policy));
    }

    /**
     * Evaluates a cluster check.
     *
     * @param probes the check's probe for each member's policy
     */
    public static <F> Verdict cluster(
            Check.OfCluster<F> check, Function<Policy, Probe<F>> probes, List<Read> nodes, Policy policy) {
        return guarded(() -> applyUnrecognized(
                check.evaluate(members(probes, nodes), policy),
                nodes.stream()
                        .flatMap(node -> node.source().stream()
                                .flatMap(source -> probes.apply(node.policy()).unrecognized(source).stream()
                                        .map(line -> node.name() + ": " + line)))
                        .toList()));
    }

    /** Returns the routine work that a check accepts; nothing if it fails to evaluate, which its result reports. */
    public static <F> Optional<ConfigSnapshot.Accepted> accepted(
            Check.OfConfig<F> check, List<Read> nodes, Policy policy) {
        try {
            return check.accepted(members(check::probe, nodes), policy);
        } catch (RuntimeException | StackOverflowError e) {
            return Optional.empty();
        }
    }

    private static <F> List<Member<F>> members(Function<Policy, Probe<F>> probes, List<Read> nodes) {
        return nodes.stream()
                .map(node -> new Member<>(
                        node.name(),
                        node.source().then(source -> probes.apply(node.policy()).read(source))))
                .toList();
    }

    /** Unrecognized input turns a pass or a skip into unknown, and is the evidence of an unknown. */
    private static Verdict applyUnrecognized(Verdict verdict, List<String> unrecognized) {
        if (unrecognized.isEmpty()) {
            return verdict;
        }
        List<String> lines = unrecognized.stream().distinct().toList();
        return switch (verdict) {
            case Verdict.Fail fail -> fail;
            case Verdict.Unknown unknown -> unknown.evidence().isEmpty() ? unknown.evidence(lines) : unknown;
            default -> Verdict.unrecognized(lines);
        };
    }

    private interface Evaluation {
        Verdict verdict();
    }

    private static Verdict guarded(Evaluation evaluation) {
        try {
            return evaluation.verdict();
        } catch (RuntimeException | StackOverflowError e) {
            // A node's output can overflow the stack in a regular expression. That must affect only this check.
            return Verdict.unknown(
                    "failed to evaluate the collected data: %s",
                    e instanceof IllegalArgumentException && e.getMessage() != null ? e.getMessage() : e);
        }
    }
}
