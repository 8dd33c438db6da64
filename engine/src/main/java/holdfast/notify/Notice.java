package holdfast.notify;

import holdfast.check.Severity;
import holdfast.result.Counts;
import holdfast.result.Finding;
import holdfast.text.Clean;
import holdfast.text.Digests;
import holdfast.text.Plural;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The payload of a notification, {@code holdfast.notice/1}. The JSON Schema is {@value #SCHEMA_RESOURCE}.
 *
 * @param id stays the same when the same events are sent again, so that a receiver can discard duplicates
 * @param at the creation time
 * @param series the series of the run
 * @param run the run id; empty if there was no run
 * @param controller the machine that performed the run
 * @param counts the finding counts; empty if there was no run
 * @param events the events to report
 */
public record Notice(
        String id,
        Instant at,
        String series,
        Optional<String> run,
        String controller,
        Optional<Counts> counts,
        List<Notification.Event> events) {

    /** The schema name, used as the value of the {@code schema} field. */
    public static final String SCHEMA = "holdfast.notice/1";

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/notify/notice-1.schema.json";

    private static final int MAX_JSON_EVENTS = 500;
    private static final int MAX_TEXT_EVENTS = 40;
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    public Notice {
        events = List.copyOf(events);
    }

    /** Creates the notice for a notification. */
    public static Notice of(
            String series,
            Optional<String> run,
            String controller,
            Optional<Counts> counts,
            Notification notification,
            Instant at) {
        StringBuilder all = new StringBuilder(series);
        notification.events().forEach(event -> all.append('\n').append(event));
        notification
                .conditions()
                .forEach((key, state) -> all.append('\n').append(key).append(state));
        return new Notice(
                "notice_" + Digests.sha256(all.toString()).substring(0, 32),
                at,
                series,
                run,
                controller,
                counts,
                notification.events());
    }

    /** Creates a notice without events, for testing delivery. */
    public static Notice test(String controller, Instant at) {
        return new Notice(
                "notice_" + Digests.sha256("test\n" + controller + "\n" + at).substring(0, 32),
                at,
                "",
                Optional.empty(),
                controller,
                Optional.empty(),
                List.of());
    }

    /** Returns a one-line summary of the events. */
    public String headline() {
        if (events.isEmpty()) {
            return "holdfast: test notification";
        }
        Map<String, Integer> counted = new LinkedHashMap<>();
        events.forEach(event -> counted.merge(event.description(), 1, Integer::sum));
        long critical = events.stream()
                .filter(event -> event.change() != Notification.Change.ENDED
                        && event.severity().filter(Severity.CRITICAL::equals).isPresent())
                .count();
        List<String> parts = new ArrayList<>();
        counted.forEach((label, count) -> parts.add(
                (label.endsWith(" failing") ? Plural.count(count, "check") : String.valueOf(count)) + " " + label));
        if (events.size() == 1 && events.get(0).kind() == Condition.Kind.RUN_FAILED) {
            return "holdfast: " + events.get(0).description();
        }
        return "holdfast: %s%s"
                .formatted(String.join(", ", parts), critical == 0 ? "" : " (%d critical)".formatted(critical));
    }

    /** Returns the human-readable text: the headline, a line for each of the first events, and the origin. */
    public String text() {
        StringBuilder text = new StringBuilder(headline()).append('\n').append('\n');
        events.stream()
                .limit(MAX_TEXT_EVENTS)
                .forEach(event -> text.append("- ").append(line(event)).append('\n'));
        if (events.size() > MAX_TEXT_EVENTS) {
            text.append("- and ").append(events.size() - MAX_TEXT_EVENTS).append(" more\n");
        }
        counts.ifPresent(known -> text.append('\n')
                .append("%s (%d unreachable): %d passed, %d failed, %d unknown, %d waived\n"
                        .formatted(
                                Plural.count(known.nodes(), "node"),
                                known.unreachable(),
                                known.of(Finding.Status.PASS),
                                known.of(Finding.Status.FAIL),
                                known.of(Finding.Status.UNKNOWN),
                                known.of(Finding.Status.WAIVED))));
        if (events.isEmpty()) {
            return "%s\n\nNotifications about changes will be delivered here. Sent from %s.\n"
                    .formatted(headline(), Clean.line(controller, 80));
        }
        text.append("series %s, sent from %s%s\n"
                .formatted(
                        Clean.line(series, 300),
                        Clean.line(controller, 80),
                        run.map(id -> ", run " + Clean.line(id, 64)).orElse("")));
        run.ifPresent(id ->
                text.append("holdfast report show ").append(Clean.line(id, 64)).append('\n'));
        return text.toString();
    }

    private static String line(Notification.Event event) {
        return "%s%s: %s%s%s"
                .formatted(
                        event.severity()
                                .filter(severity -> event.change() != Notification.Change.ENDED)
                                .map(severity -> severity.label().toUpperCase(Locale.ROOT) + " ")
                                .orElse(""),
                        Clean.line(event.subject().displayName(), 120),
                        event.description(),
                        event.check().isEmpty() ? "" : ": " + Clean.line(event.check(), 80),
                        event.message().isEmpty() ? "" : ": " + Clean.line(event.message(), 300));
    }

    /** Returns the JSON on one line, without a trailing newline. */
    public String json() {
        ObjectNode root = MAPPER.createObjectNode();
        root.put("schema", SCHEMA);
        root.put("id", id);
        root.put("at", at.truncatedTo(ChronoUnit.MILLIS).toString());
        // Chat services display the field with this name.
        root.put("text", text());
        root.put("headline", headline());
        root.put("series", Clean.line(series, 1000));
        root.put("run", run.orElse(null));
        root.put("controller", Clean.line(controller, 255));
        if (counts.isPresent()) {
            ObjectNode summary = root.putObject("summary");
            summary.put("nodes", counts.get().nodes());
            summary.put("unreachable", counts.get().unreachable());
            for (Finding.Status status : Finding.Status.values()) {
                summary.put(status.label(), counts.get().of(status));
            }
        } else {
            root.putNull("summary");
        }
        ArrayNode array = root.putArray("events");
        events.stream().limit(MAX_JSON_EVENTS).forEach(event -> {
            ObjectNode json = array.addObject();
            json.put("event", event.change().label());
            json.put("kind", event.kind().label());
            ArrayNode topics = json.putArray("topics");
            event.topics().forEach(topic -> topics.add(topic.label()));
            json.put("scope", event.subject().scope());
            json.put("subject", Clean.line(event.subject().name(), 400));
            json.put("check", event.check().isEmpty() ? null : Clean.line(event.check(), 100));
            json.put("severity", event.severity().map(Severity::label).orElse(null));
            json.put("message", Clean.line(event.message(), 1200));
        });
        root.put("eventsLeftOut", Math.max(0, events.size() - MAX_JSON_EVENTS));
        return MAPPER.writeValueAsString(root);
    }
}
