package holdfast.checks;

import holdfast.check.Check;
import holdfast.check.CheckDefinition;
import holdfast.check.Verdict;
import holdfast.checkfile.CheckFile;
import holdfast.checkfile.DataCheck;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.ScriptFile;
import holdfast.problem.Problems;
import java.util.List;

/** A built-in check that is defined in {@code core.yml}, and runs without a framework. */
record CoreCheck<F>(Check.OfNode<F> check, CheckDefinition definition) implements Check.OfNode<F> {

    /** Returns the checks of {@code core.yml}. */
    static List<DataCheck> read() {
        Problems problems = new Problems();
        List<DataCheck> checks = CheckFile.parse(
                "core.yml", ScriptFile.beside(CoreCheck.class, "library/checks/core.yml"), Facts.ALL, problems);
        problems.throwIfAny();
        return checks;
    }

    /**
     * Returns one of them.
     *
     * @param since the {@link ChecksVersion} that introduced it
     */
    static Check<?> of(String id, int since) {
        Check.OfNode<?> check = (Check.OfNode<?>) read().stream()
                .map(DataCheck::check)
                .filter(one -> one.id().equals(id))
                .findFirst()
                .orElseThrow();
        return new CoreCheck<>(check, check.definition().since(since));
    }

    @Override
    public Probe<F> probe(Policy policy) {
        return check.probe(policy);
    }

    @Override
    public Verdict evaluate(F facts, Policy policy) {
        return check.evaluate(facts, policy);
    }
}
