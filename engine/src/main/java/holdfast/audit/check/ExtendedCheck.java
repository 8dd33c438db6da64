package holdfast.audit.check;

import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Source;
import java.util.ArrayList;
import java.util.List;

/**
 * A built-in check of a check file that needs more than a file can express, usually for its fix. The file keeps the
 * definition and the conditions, so that their fingerprints and waivers stay valid.
 */
public abstract class ExtendedCheck implements Check.OfNode<Source> {

    private final Check.OfNode<?> conditions;

    protected ExtendedCheck(Check.OfNode<?> conditions) {
        this.conditions = conditions;
    }

    /** Returns what {@link #extend} reads. */
    protected abstract List<Probe<?>> furtherProbes(Policy policy);

    /** Returns the check's result, given that of the file's conditions. */
    protected abstract Verdict extend(Verdict verdict, Source source, Policy policy);

    @Override
    public final CheckDefinition definition() {
        return conditions.definition();
    }

    /** A subclass may read a cached probe to plan its fix, but not to find a failure. */
    @Override
    public final boolean failsOnCachedOutput() {
        return false;
    }

    @Override
    public final Probe<Source> probe(Policy policy) {
        List<Probe<?>> parts = new ArrayList<>(furtherProbes(policy));
        parts.addFirst(conditions.probe(policy));
        return new Probe.Several<>(parts, source -> source);
    }

    @Override
    public final Verdict evaluate(Source source, Policy policy) {
        return extend(Evaluator.node(conditions, source, policy), source, policy);
    }
}
