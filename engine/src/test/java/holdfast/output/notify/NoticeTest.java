package holdfast.output.notify;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NoticeTest {

    @Test
    void manyNewChecksAreSummarized() {
        List<Notification.Event> events = IntStream.range(0, 200)
                .mapToObj(i -> new Notification.Event(
                        Notification.Change.BEGAN,
                        Condition.Kind.FAILING,
                        new Condition.Scope("node", "pve" + i / 100),
                        "cis.check-" + i % 100,
                        Optional.of(Severity.LOW),
                        Set.of(Topic.DRIFT),
                        "a long message"))
                .toList();
        String text = Notice.of(
                        "lab",
                        Optional.of("r1"),
                        "admin",
                        Optional.empty(),
                        new Notification(events, Map.of()),
                        Instant.EPOCH)
                .withShowOptions(" --checks-dir /srv/checks")
                .text();
        assertThat(text.lines())
                .hasSizeLessThan(25)
                .contains(
                        "- LOW pve0, pve1: newly failing: cis.check-0",
                        "- and 170 more",
                        "holdfast report show r1 --checks-dir /srv/checks");
    }
}
