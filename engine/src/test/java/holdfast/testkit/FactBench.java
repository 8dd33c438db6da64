package holdfast.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.audit.checkfile.CheckFile;
import holdfast.audit.checkfile.DataCheck;
import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.model.fact.Fact;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Evaluates requirements that are written as in a check file. */
public final class FactBench {

    public static final Policy POLICY = Policies.builtIn().base();

    private static final String HEADER = "id: site.test\ntitle: Test\nseverity: low\n";

    private final List<Fact<?>> facts;

    public FactBench(Fact<?>... facts) {
        this.facts = List.of(facts);
    }

    /** Loads a check from its keys after id, title and severity. */
    public DataCheck load(String body) {
        Problems problems = new Problems();
        List<DataCheck> checks = CheckFile.parse("test.yml", HEADER + body, facts, problems);
        assertThat(problems.list()).isEmpty();
        return checks.getFirst();
    }

    /** Loads a check with one requirement in flow style, and with {@code fix: auto} if a kind supports it. */
    public DataCheck requiring(String item) {
        boolean isFixable = facts.stream().allMatch(fact -> fact.schema().fixable());
        return load("require:\n  - " + item + "\n" + (isFixable ? "fix: auto\n" : ""));
    }

    /** Returns the errors in a check, whose body starts on line 4. */
    public List<String> errors(String body) {
        Problems problems = new Problems();
        CheckFile.parse("test.yml", HEADER + body, facts, problems);
        return problems.list().stream().map(Problem::toString).toList();
    }

    /** Returns the commands that a node receives for the check. */
    public static List<ProbeCommand> commands(DataCheck check, Policy policy) {
        return ProbeCommand.merge(check.check().probe(policy).commands().toList());
    }

    /** Collects the check's facts with a function such as {@link ScriptNode#run}. */
    public static FakeSource collect(DataCheck check, Policy policy, Function<ProbeCommand, Output> node) {
        FakeSource source = new FakeSource();
        commands(check, policy).forEach(command -> source.gives(command.name(), node.apply(command)));
        return source;
    }

    public static Verdict evaluate(DataCheck check, Source source, Policy policy) {
        return Evaluator.node((Check.OfNode<?>) check.check(), source, policy);
    }

    /** Evaluates one requirement on given output. */
    public Verdict evaluate(String item, Source source) {
        return evaluate(requiring(item), source, POLICY);
    }

    /** Evaluates one requirement by running its probe. */
    public Verdict run(String item, Function<ProbeCommand, Output> node) {
        DataCheck check = requiring(item);
        return evaluate(check, collect(check, POLICY, node), POLICY);
    }

    /** Returns the changes of one kind in the fix of a failure. */
    public static <T extends Change> List<T> changes(Verdict verdict, Class<T> kind) {
        assertThat(verdict).isInstanceOf(Verdict.Fail.class);
        Optional<Remedy> remedy = ((Verdict.Fail) verdict).remedy();
        assertThat(remedy).get().isInstanceOf(Remedy.Steps.class);
        return ((Remedy.Steps) remedy.orElseThrow())
                .changes().stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Applies the edits in the fix of a failure to a text. */
    public static String edited(Verdict verdict, Optional<String> before) throws EditException {
        Optional<String> text = before;
        for (Change.EditFile edit : changes(verdict, Change.EditFile.class)) {
            text = Optional.of(edit.edit().apply(text));
        }
        return text.orElseThrow();
    }
}
