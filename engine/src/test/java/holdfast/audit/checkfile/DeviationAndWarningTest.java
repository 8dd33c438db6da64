package holdfast.audit.checkfile;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.model.fact.linux.FileFact;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FactBench;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DeviationAndWarningTest {

    private static final String CHECK = """
            require: [{file: /wanted, uid: 0}]
            deviation: {reason: the node is a router, when: [{file: /router, exists: true}]}
            """;

    private final FactBench bench = new FactBench(new FileFact());

    @TempDir
    private Path root;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            uid: 0           | exists: true     | pass
            uid: 0           | unreadable: true | pass
            uid: 7           | exists: true     | skip
            uid: 7           | exists: false    | fail
            uid: 7           | unreadable: true | unknown
            unreadable: true | exists: true     | unknown
            """)
    void deviationReplacesOnlyAFailure(String wanted, String router, String expected) {
        CaseResult result = bench.load(CHECK
                        + "tests: [{given: [{file: /wanted, %s}, {file: /router, %s}], then: pass}]"
                                .formatted(wanted, router))
                .runCases()
                .getFirst();
        assertThat(result.actual()).isEqualTo(expected);
        assertThat(result.message().equals("deviation: the node is a router")).isEqualTo(expected.equals("skip"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {when: [{file: /a, exists: true}]}                      | reason
            {reason: a}                                             | when
            {reason: a, when: [{file: /a, exists: true}], unless: b} | unless
            """)
    void invalidDeviationIsRejected(String deviation, String key) {
        assertThat(bench.errors("require: [{file: /a, uid: 0}]\ndeviation: " + deviation))
                .singleElement()
                .asString()
                .contains(key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "[{write: /etc/notice, template: a}]"})
    void warningIsANoteOfTheFix(String fix) {
        DataCheck check = bench.load(
                "require: [{file: /etc/notice, contains: a, template: a}]\nwarning: 100% of logins show it\nfix: "
                        + fix);
        Verdict verdict = FactBench.evaluate(
                check, FactBench.collect(check, FactBench.POLICY, new ScriptNode(root)::run), FactBench.POLICY);
        Remedy.Steps steps = (Remedy.Steps) ((Verdict.Fail) verdict).remedy().orElseThrow();
        assertThat(steps.notes()).contains("100% of logins show it");
        assertThat(check.explanation()).contains("After the fix, 100% of logins show it.");
    }

    @Test
    void pageExplainsTheDeviation() {
        assertThat(bench.load(CHECK).explanation()).contains("accepted deviation if the node is a router.");
    }

    @Test
    void queriesForUsersAccompanyTheAutomaticSteps() {
        DataCheck check = bench.load("""
                require: [{file: /etc/notice, contains: a, template: a}]
                warning: [one, two]
                fix:
                  - {unless_used: who, problem: in use, advice: log out}
                  - {ends: the old notice, for: people}
                  - auto
                """);
        Verdict verdict = FactBench.evaluate(
                check, FactBench.collect(check, FactBench.POLICY, new ScriptNode(root)::run), FactBench.POLICY);
        assertThat(FactBench.changes(verdict, Change.Precondition.class))
                .containsExactly(
                        Change.Precondition.unused("who", "in use", "log out"),
                        Change.Precondition.ends("the old notice", "people"));
        assertThat(FactBench.changes(verdict, Change.EditFile.class)).hasSize(1);
        assertThat(check.explanation()).contains("After the fix, one.", "After the fix, two.");
    }
}
