package holdfast.checks;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckDefinition;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.audit.framework.Framework;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** A check that applies only to nodes for which one of its frameworks is selected and matches the Debian release. */
final class FrameworkCheck<F> implements Check.OfNode<Function<Policy, Verdict>> {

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
    public Probe<Function<Policy, Verdict>> probe(Policy policy) {
        List<String> releases = frameworks.stream()
                .filter(framework -> framework.isSelectedBy(everywhere) || framework.isSelectedBy(policy.frameworks()))
                .map(Framework::debian)
                .toList();
        if (releases.isEmpty()) {
            return new Probe.Several<>(List.of(), source -> any -> NOT_SELECTED);
        }
        Probe<F> own = check.probe(policy);
        if (releases.contains("")) {
            return new Probe.Several<>(List.of(own), source -> any -> Evaluator.node(check, own, source, policy));
        }
        Verdict otherRelease =
                Verdict.skip(SkipReason.OTHER_RELEASE, "applies to Debian %s only", String.join(" and ", releases));
        return new Probe.Several<>(
                List.of(own, NodeFacts.SOFTWARE), source -> any -> switch (NodeFacts.SOFTWARE.read(source)) {
                    case Reading.Unknown<NodeFacts>(var why) -> new Verdict.Unknown(why);
                    case Reading.Known<NodeFacts>(var node) -> {
                        if (node.os().isEmpty()) {
                            yield Verdict.unknown("the Debian release is unknown: /etc/os-release could not be read");
                        }
                        yield node.debianRelease().filter(releases::contains).isPresent()
                                ? Evaluator.node(check, own, source, policy)
                                : otherRelease;
                    }
                });
    }

    @Override
    public Verdict evaluate(Function<Policy, Verdict> result, Policy policy) {
        return result.apply(policy);
    }
}
