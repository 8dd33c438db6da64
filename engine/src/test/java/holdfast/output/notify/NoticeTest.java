package holdfast.output.notify;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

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

    static List<Notification.Event> events(int count, String message) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Notification.Event(
                        Notification.Change.CHANGED,
                        Condition.Kind.FAILING,
                        new Condition.Scope("node", "pve1"),
                        "site.check-" + i,
                        Optional.of(Severity.HIGH),
                        Set.of(Topic.DRIFT),
                        message))
                .toList();
    }

    @Test
    void limitShortensOnlyTheText() {
        for (int count = 1; count < 30; count++) {
            List<Notification.Event> events = events(count, "m".repeat(30 * count));
            Notice notice = new Notice(
                    "id",
                    Instant.EPOCH,
                    "s".repeat(400),
                    Optional.of("r1"),
                    "desk",
                    Optional.empty(),
                    events,
                    " --checks-dir /srv".repeat(5 * count),
                    Map.of(),
                    Map.of(events.getFirst(), Collections.nCopies(40, "e".repeat(90))),
                    List.of(),
                    List.of());
            JsonNode json = JsonMapper.shared().readTree(notice.json(2000));
            assertThat(json.get("text").asString())
                    .hasSizeLessThanOrEqualTo(2000)
                    .contains("- HIGH pve1: changed: site.check-0", "report show r1");
            assertThat(json.get("events"))
                    .isEqualTo(JsonMapper.shared().readTree(notice.json()).get("events"));
            assertThat(notice.text().lines().filter(line -> line.startsWith("    eee")))
                    .hasSize(40);
        }
    }
}
