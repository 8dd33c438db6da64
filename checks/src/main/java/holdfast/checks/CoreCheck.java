package holdfast.checks;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckDefinition;
import holdfast.audit.check.Verdict;
import holdfast.audit.checkfile.CheckFile;
import holdfast.audit.checkfile.DataCheck;
import holdfast.base.problem.Problems;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ScriptFile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A built-in check that is defined in {@code core.yml}, and runs without a framework. The file is parsed on first use, so
 * a command that needs only the id does not load the classes for check files.
 */
final class CoreCheck implements Check.OfNode<Object> {

    private final String id;
    private final int since;
    private volatile @Nullable Parsed parsed;

    private record Parsed(Check.OfNode<Object> check, CheckDefinition definition) {}

    private CoreCheck(String id, int since) {
        this.id = id;
        this.since = since;
    }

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
        return new CoreCheck(id, since);
    }

    private DataCheck data() {
        return read().stream()
                .filter(one -> one.check().id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the files and commands that it reads, as a Markdown list. */
    String sources() {
        return data().sources();
    }

    @SuppressWarnings("unchecked") // the check evaluates only the values of its own probe
    private Parsed parsed() {
        Parsed known = parsed;
        if (known == null) {
            Check.OfNode<Object> check = (Check.OfNode<Object>) data().check();
            known = new Parsed(check, check.definition().since(since));
            parsed = known;
        }
        return known;
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public CheckDefinition definition() {
        return parsed().definition();
    }

    @Override
    public Probe<Object> probe(Policy policy) {
        return parsed().check().probe(policy);
    }

    @Override
    public Verdict evaluate(Object facts, Policy policy) {
        return parsed().check().evaluate(facts, policy);
    }
}
