package holdfast.audit.check;

import holdfast.remote.probe.Source;
import holdfast.remote.probe.Probe;
import holdfast.model.policy.Policy;
import java.util.List;
import java.util.ArrayList;

/**
 * A built-in check of a check file whose fix needs more than the file's steps can express. The file keeps the
 * definition and the conditions, so that fingerprints and waivers do not depend on the fix.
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

    /** Only the fix depends on a daily probe. */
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
