package holdfast.audit.checkfile;

import holdfast.audit.check.Verdict;
import holdfast.model.fact.Observation;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A check's rules together with one node's output. */
final class NodeView implements Observer {

    /** A requirement with its probe. */
    private record Reader<S>(Requirement<S> requirement, Probe<S> probe) {

        static <S> Reader<S> of(Requirement<S> requirement, Policy policy) {
            return new Reader<>(requirement, requirement.fact().probe(requirement.query(), policy));
        }

        Reading<List<Observation>> observe(Source source) {
            return probe.read(source).then(state -> requirement.fact().observe(state, requirement.query()));
        }
    }

    private final Rules rules;
    private final Platform platform;
    private final Map<Requirement<?>, Reader<?>> readers;
    private final Source source;

    private NodeView(Rules rules, Platform platform, Map<Requirement<?>, Reader<?>> readers, Source source) {
        this.rules = rules;
        this.platform = platform;
        this.readers = readers;
        this.source = source;
    }

    static Probe<NodeView> probe(Rules rules, Platform platform, Policy policy) {
        Map<Requirement<?>, Reader<?>> readers = new LinkedHashMap<>();
        rules.requirements().forEach(requirement -> readers.put(requirement, Reader.of(requirement, policy)));
        List<Probe<?>> parts = new ArrayList<>();
        readers.values().forEach(reader -> parts.add(reader.probe()));
        if (!platform.equals(Platform.ANY)) {
            parts.add(NodeFacts.SOFTWARE);
        }
        return new Probe.Several<>(parts, source -> new NodeView(rules, platform, readers, source));
    }

    /** Evaluates a node check. */
    Verdict verdict() {
        return inapplicable().orElseGet(() -> rules.evaluate(this));
    }

    Rules rules() {
        return rules;
    }

    Optional<Verdict> inapplicable() {
        return platform.inapplicable(source).or(() -> rules.inapplicable(this));
    }

    @Override
    public Reading<List<Observation>> observe(Requirement<?> requirement) {
        return Objects.requireNonNull(readers.get(requirement)).observe(source);
    }

    @Override
    @SuppressWarnings("unchecked") // each reader is keyed by its own requirement
    public <S> Optional<S> state(Requirement<S> requirement) {
        Reader<S> reader = (Reader<S>) Objects.requireNonNull(readers.get(requirement));
        return reader.probe().read(source).toOptional();
    }
}
