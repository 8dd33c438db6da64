package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.model.fact.Fact;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FactBench;
import holdfast.testkit.FakeSource;

/** Evaluates a requirement on the output of a fact's script, in which "|" stands for a tab. */
record GivenRows(Fact<?> fact, String output) {

    Verdict evaluate(String item) {
        return new FactBench(fact)
                .evaluate(item, new FakeSource().outputs("fact." + fact.schema().name(), output.replace('|', '\t')));
    }

    GivenRows replacing(String text, String replacement) {
        assertThat(output).contains(text);
        return new GivenRows(fact, output.replace(text, replacement));
    }

    void passes(String item) {
        assertThat(evaluate(item)).isInstanceOf(Verdict.Pass.class);
    }

    void isUnknown(String item) {
        assertThat(evaluate(item)).isInstanceOf(Verdict.Unknown.class);
    }

    String failure(String item) {
        return fail(item).because();
    }

    String refusal(String item) {
        Remedy remedy = fail(item).remedy().orElseThrow();
        assertThat(remedy).isInstanceOf(Remedy.Refused.class);
        return ((Remedy.Refused) remedy).why();
    }

    private Verdict.Fail fail(String item) {
        Verdict verdict = evaluate(item);
        assertThat(verdict).isInstanceOf(Verdict.Fail.class);
        return (Verdict.Fail) verdict;
    }
}
