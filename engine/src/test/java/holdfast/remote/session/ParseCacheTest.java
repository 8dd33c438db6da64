package holdfast.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ParseCacheTest {

    private final AtomicInteger parses = new AtomicInteger();
    private final ParseCache cache = new ParseCache();

    private static Probe.Command<String> probe(String name) {
        return Probe.command(name, "true", Duration.ofSeconds(1), Output::stdout);
    }

    private String parse(Probe.Command<String> probe, Output output) {
        Reading<String> reading = cache.once(probe, output, () -> {
            parses.incrementAndGet();
            return Reading.known(probe.command().name() + output);
        });
        return reading instanceof Reading.Known<String>(var text) ? text : "";
    }

    @Test
    void identicalOutputIsParsedOnce() {
        Probe.Command<String> one = probe("one");
        Probe.Command<String> other = probe("other");
        for (int i = 0; i < 3; i++) {
            assertThat(parse(one, new Output(0, "a", ""))).contains("one").contains("stdout=a");
            assertThat(parse(other, new Output(0, "a", ""))).contains("other");
            assertThat(parse(one, new Output(1, "a", ""))).contains("exit=1");
            assertThat(parse(one, new Output(0, "b", ""))).contains("stdout=b");
        }
        assertThat(parses).hasValue(4);
    }

    @Test
    void oldOutputsAreEvicted() {
        Probe.Command<String> probe = probe("one");
        for (int i = 0; i < 100; i++) {
            parse(probe, new Output(0, "answer " + i, ""));
        }
        parse(probe, new Output(0, "answer 99", ""));
        assertThat(parses).hasValue(100);
        parse(probe, new Output(0, "answer 0", ""));
        assertThat(parses).hasValue(101);
    }

    @Test
    void recreatedProbesAreEvicted() {
        Probe.Command<String> first = probe("one");
        parse(first, new Output(0, "a", ""));
        for (int i = 0; i < 300; i++) {
            parse(probe("one"), new Output(0, "a", ""));
        }
        parse(first, new Output(0, "a", ""));
        assertThat(parses).hasValue(302);
    }
}
