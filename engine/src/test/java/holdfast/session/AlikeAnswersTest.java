package holdfast.session;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.probe.Output;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class AlikeAnswersTest {

    private final AtomicInteger understood = new AtomicInteger();
    private final AlikeAnswers alike = new AlikeAnswers();

    private static Probe.Command<String> probe(String name) {
        return (Probe.Command<String>) Probe.command(name, "true", Duration.ofSeconds(1), Output::stdout);
    }

    private String ask(Probe.Command<String> probe, Output answer) {
        Reading<String> reading = alike.once(probe, answer, () -> {
            understood.incrementAndGet();
            return Reading.known(probe.command().name() + answer);
        });
        return reading instanceof Reading.Known<String>(var text) ? text : "";
    }

    @Test
    void identicalOutputIsParsedOnce() {
        Probe.Command<String> one = probe("one");
        Probe.Command<String> other = probe("other");
        for (int i = 0; i < 3; i++) {
            assertThat(ask(one, new Output(0, "a", ""))).contains("one").contains("stdout=a");
            assertThat(ask(other, new Output(0, "a", ""))).contains("other");
            assertThat(ask(one, new Output(1, "a", ""))).contains("exit=1");
            assertThat(ask(one, new Output(0, "b", ""))).contains("stdout=b");
        }
        assertThat(understood).hasValue(4);
    }

    @Test
    void oldOutputsAreEvicted() {
        Probe.Command<String> probe = probe("one");
        for (int i = 0; i < 100; i++) {
            ask(probe, new Output(0, "answer " + i, ""));
        }
        ask(probe, new Output(0, "answer 99", ""));
        assertThat(understood).hasValue(100);
        ask(probe, new Output(0, "answer 0", ""));
        assertThat(understood).hasValue(101);
    }

    @Test
    void recreatedProbesAreEvicted() {
        Probe.Command<String> first = probe("one");
        ask(first, new Output(0, "a", ""));
        for (int i = 0; i < 300; i++) {
            ask(probe("one"), new Output(0, "a", ""));
        }
        ask(first, new Output(0, "a", ""));
        assertThat(understood).hasValue(302);
    }
}
