package holdfast.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.check.Check;
import holdfast.check.Judge;
import holdfast.check.Verdict;
import holdfast.memory.Memory;
import holdfast.policy.Policies;
import holdfast.policy.Policy;
import holdfast.probe.Output;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.testkit.FakeSource;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class AlikeVerdictsTest {

    private static final Policy POLICY = Policies.builtIn().base();
    private static final Probe<Output> SAID = Probe.any("said", "true", Duration.ofSeconds(1), Reading::known);

    private final AlikeVerdicts verdicts = new AlikeVerdicts();

    /** Says what it is told, and counts how often. */
    private static final class Echo<F> implements Check.OfNode<F> {
        private final Probe<F> probe;
        private int judged;

        Echo(Probe<F> probe) {
            this.probe = probe;
        }

        @Override
        public Probe<F> probe(Policy policy) {
            return probe;
        }

        @Override
        public Verdict judge(F facts, Policy policy) {
            judged++;
            return Verdict.pass("%s", String.valueOf(facts));
        }
    }

    private static Questions questions(Check<?>... checks) {
        return new Questions(List.of(checks), POLICY, new Interner());
    }

    private static FakeSource node(String answer) {
        return new FakeSource().answers("said", answer);
    }

    @Test
    void eachDistinctAnswerIsJudgedOnceWhateverElseANodeSays() {
        Echo<Output> check = new Echo<>(SAID);
        Questions questions = questions(check);
        for (int i = 0; i < 1000; i++) {
            String answer = i % 10 == 0 ? "its own " + i : "usual " + i % 3;
            FakeSource node = node(answer).answers("name", "pve" + i).now(FakeSource.NOW.plusSeconds(i));
            assertThat(verdicts.judge(check, questions, node).because()).contains("stdout=" + answer + ",");
        }
        assertThat(check.judged).isEqualTo(100 + 3);
    }

    @Test
    void aNodeThatDiffersInAnythingThatTheCheckReadsGetsAVerdictOfItsOwn() {
        Echo<List<?>> check = new Echo<>(Probe.both(
                Probe.both(Probe.attempt(SAID), new Probe.Now(), List::of),
                Probe.both(
                        new Probe.Login(), Probe.both(new Probe.Clock(), new Probe.Remembered(), List::of), List::of),
                List::of));
        Questions questions = questions(check);
        for (FakeSource other : List.of(
                node("b"),
                node("a").gives("said", new Output(1, "a", "")),
                node("a").gives("said", new Output(0, "a", "a complaint")),
                node("a").gives("said", new Output(0, "a", "", true)),
                node("a").silent("said", "too late"),
                node("a").now(FakeSource.NOW.plusSeconds(1)),
                node("a").login("root", false),
                node("a")
                        .remembers(new Memory(
                                Optional.of(new Memory.Days(LocalDate.EPOCH, LocalDate.EPOCH)),
                                new TreeMap<>(),
                                new TreeMap<>())),
                node("a").clock(900, 1))) {
            Verdict usual = verdicts.judge(check, questions, node("a"));
            assertThat(verdicts.judge(check, questions, other))
                    .isEqualTo(Judge.node(check, other, POLICY))
                    .isNotEqualTo(usual);
        }
    }

    @Test
    void anotherCheckAndTheQuestionsOfAnotherPolicyShareNothing() {
        Echo<Output> one = new Echo<>(SAID);
        Echo<Output> other = new Echo<>(SAID);
        Questions questions = questions(one, other);
        verdicts.judge(one, questions, node("a"));
        verdicts.judge(other, questions, node("a"));
        verdicts.judge(
                one, new Questions(List.of(one), Policies.builtIn("enhanced").base(), new Interner()), node("a"));
        assertThat(List.of(one.judged, other.judged)).containsExactly(2, 1);
    }
}
