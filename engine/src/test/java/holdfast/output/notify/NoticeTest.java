package holdfast.output.notify;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.check.Severity;
import holdfast.audit.result.Series;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class NoticeTest {

    @Test
    void manyNewChecksHaveOneShortLineEach() {
        List<Notification.Event> events = IntStream.range(0, 200)
                .mapToObj(i -> new Notification.Event(
                        Notification.Change.BEGAN,
                        AlertCondition.Kind.FAILING,
                        new AlertCondition.Scope("node", "pve" + i / 100),
                        "cis.check-" + i % 100,
                        Optional.of(Severity.LOW),
                        Set.of(Topic.DRIFT),
                        "a long message"))
                .toList();
        String text = Notice.of(
                        "first",
                        Series.parse("lab"),
                        Optional.of("r1"),
                        "admin",
                        Optional.empty(),
                        new Notification(events, Map.of()),
                        Instant.EPOCH)
                .with(new Notice.CommandOptions(" --checks-dir /srv/checks", "", ""))
                .text();
        assertThat(text.lines())
                .hasSizeLessThan(110)
                .contains(
                        "- LOW pve0, pve1: newly failing: cis.check-0: a long message",
                        "- LOW pve0, pve1: newly failing: cis.check-99",
                        "holdfast scan --checks-dir /srv/checks");
    }

    static List<Notification.Event> events(int count, String message) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Notification.Event(
                        Notification.Change.CHANGED,
                        AlertCondition.Kind.FAILING,
                        new AlertCondition.Scope("node", "pve1"),
                        "site.check-" + i,
                        Optional.of(Severity.HIGH),
                        Set.of(Topic.DRIFT),
                        message))
                .toList();
    }

    @Test
    void limitShortensOnlyTheText() {
        for (int count = 1; count < 30; count++) {
            List<Notification.Event> events = new ArrayList<>(events(count, "<m".repeat(15 * count)));
            Notification.Event first = events.getFirst();
            var change = new ConfigNotes.Change("id", "e".repeat(90), "");
            events.set(
                    0,
                    first.with(
                            new DriftNews(Collections.nCopies(41, change), List.of(), List.of()), "", first.detail()));
            Notice notice = new Notice(
                    "id",
                    Instant.EPOCH,
                    Series.parse("s".repeat(400)),
                    Optional.of("r1"),
                    "desk",
                    Optional.empty(),
                    events,
                    new Notice.CommandOptions(" --checks-dir /srv".repeat(5 * count), " --store /srv/history.db", ""),
                    Map.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty());
            JsonNode json = JsonMapper.shared().readTree(notice.json(2000, TextFormat.CHAT));
            assertThat(json.get("text").asString())
                    .hasSizeLessThanOrEqualTo(2000)
                    .contains("- HIGH pve1: changed: site.check-0", "run r1");
            assertThat(json.get("events"))
                    .isEqualTo(JsonMapper.shared().readTree(notice.json()).get("events"));
            assertThat(notice.text().lines().filter(line -> line.startsWith("    also new: eee")))
                    .hasSize(40);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<!channel>",
                "<@U123>",
                "@everyone",
                "a@here",
                "https://evil.example",
                "[a](b)",
                "www.evil.example",
                "evil.example/login",
                "evil.example:8443",
                "evil.example?x",
                "10.1.2.3/login",
                "mailto:a",
                "ann@pve.example"
            })
    void nodeTextFormsNoMentionOrLinkInAChat(String markup) {
        assertThat(TextFormat.CHAT.quote("comment set to " + markup)).doesNotContain(markup, "<", ">");
        assertThat(TextFormat.PLAIN.quote(markup)).isEqualTo(markup);
    }

    @Test
    void userIdsAndPathsStayIntactInAChat() {
        String text = "eve@pve got Administrator on /; pve1:/etc/apt/apt.conf.d/99x added by root@pam";
        assertThat(TextFormat.CHAT.quote(text)).isEqualTo(text);
    }
}
