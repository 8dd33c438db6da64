package holdfast.checks;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckDefinition;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.audit.framework.Framework;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** A check that applies only to nodes for which one of its frameworks is selected and matches the Debian release. */
final class FrameworkCheck<F> implements Check.OfNode<Function<FrameworkCheck.Mode, Verdict>> {

    /** Whether the result is for a scan, or verifies a fix. */
    enum Mode {
        SCAN,
        AFTER_FIX
    }

    private static final Verdict NOT_SELECTED =
            Verdict.skip(SkipReason.NO_FRAMEWORK, "the framework is not selected for this node");

    private final Check.OfNode<F> check;
    private final List<Framework> frameworks;
    private final Set<String> everywhere;

    FrameworkCheck(Check.OfNode<F> check, List<Framework> frameworks, Set<String> everywhere) {
        this.check = check;
        this.frameworks = frameworks;
        this.everywhere = everywhere;
    }

    @Override
    public CheckDefinition definition() {
        return check.definition();
    }

    @Override
    public boolean failsOnCachedOutput() {
        return check.failsOnCachedOutput();
    }

    @Override
    public Probe<Function<Mode, Verdict>> probe(Policy policy) {
        List<String> releases = frameworks.stream()
                .filter(framework ->
                        framework.isSelectedBy(everywhere) || framework.isSelectedBy(policy.get(PolicyKeys.FRAMEWORKS)))
                .map(Framework::debian)
                .toList();
        if (releases.isEmpty()) {
            return new Probe.Several<>(List.of(), source -> mode -> NOT_SELECTED);
        }
        Probe<F> own = check.probe(policy);
        if (releases.contains("")) {
            return new Probe.Several<>(List.of(own), source -> mode -> evaluate(mode, own, source, policy));
        }
        return new Probe.Several<>(
                List.of(own, NodeFacts.SOFTWARE),
                source -> mode -> otherRelease(releases, source).orElseGet(() -> evaluate(mode, own, source, policy)));
    }

    /** Returns the result of a node that has none of these Debian releases. */
    private static Optional<Verdict> otherRelease(List<String> releases, Source source) {
        return switch (NodeFacts.SOFTWARE.read(source)) {
            case Reading.Unknown<NodeFacts>(var why) -> Optional.of(new Verdict.Unknown(why));
            case Reading.Known<NodeFacts>(var node)
            when node.os().isEmpty() ->
                Optional.of(Verdict.unknown("the Debian release is unknown: /etc/os-release could not be read"));
            case Reading.Known<NodeFacts>(var node) ->
                node.debianRelease().filter(releases::contains).isPresent()
                        ? Optional.empty()
                        : Optional.of(Verdict.skip(
                                SkipReason.OTHER_RELEASE, "applies to Debian %s only", String.join(" and ", releases)));
        };
    }

    private Verdict evaluate(Mode mode, Probe<F> own, Source source, Policy policy) {
        return mode == Mode.SCAN ? Evaluator.node(check, own, source, policy) : Evaluator.fixed(check, source, policy);
    }

    @Override
    public Verdict evaluate(Function<Mode, Verdict> result, Policy policy) {
        return result.apply(Mode.SCAN);
    }

    @Override
    public Verdict evaluateFixed(Function<Mode, Verdict> result, Policy policy) {
        return result.apply(Mode.AFTER_FIX);
    }
}
