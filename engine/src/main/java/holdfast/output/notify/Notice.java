package holdfast.output.notify;

import holdfast.audit.check.Severity;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.Counts;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.text.Attribution;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.base.text.LocalPaths;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The payload of a notification, {@code holdfast.notice/1}. The JSON Schema is {@value #SCHEMA_RESOURCE}.
 *
 * @param id stays the same only for a retry, so that a receiver can discard duplicates
 * @param at the creation time
 * @param series the series of the run
 * @param run the run id; empty if there was no run
 * @param controller the machine that performed the run
 * @param counts the finding counts; empty if there was no run
 * @param events the events to report
 * @param options what the suggested commands need
 * @param causes for each event that another one explains, that event
 * @param advice what to do about the worst failures
 * @param renewals the commands that renew the expiring waivers
 * @param undelivered for a summary, the events that the channel did not accept
 * @param routine for a summary, the changes that needed no approval
 * @param by who started the run; empty in a test
 * @param project the name of the site
 */
public record Notice(
        String id,
        Instant at,
        Series series,
        Optional<String> run,
        String controller,
        Optional<Counts> counts,
        List<Notification.Event> events,
        CommandOptions options,
        Map<Notification.Event, Notification.Event> causes,
        List<NoticeAdvice> advice,
        List<String> renewals,
        List<Notification.Event> undelivered,
        List<String> routine,
        Optional<Attribution> by,
        Optional<String> project) {

    /** Receivers identify an event by its subject, so this limit must not change. */
    private static final int JSON_SUBJECT_LENGTH = 400;

    /**
     * Shell-quoted options, each with a space before it.
     *
     * @param scan for {@code scan} and {@code fix}
     * @param approve for {@code approve} and {@code report show}
     * @param waive for {@code waive}
     */
    public record CommandOptions(String scan, String approve, String waive, Optional<String> proposal) {
        public static final CommandOptions NONE = new CommandOptions("", "", "");

        public CommandOptions(String scan, String approve, String waive) {
            this(scan, approve, waive, Optional.empty());
        }

        /** Returns a copy for a scan that has proposed a baseline in a file with this name. */
        public CommandOptions proposing(Optional<String> file) {
            return new CommandOptions(scan, approve, waive, file);
        }
    }

    /** The schema name, used as the value of the {@code schema} field. */
    public static final String SCHEMA = "holdfast.notice/1";

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/notify/notice-1.schema.json";

    private static final int MAX_JSON_EVENTS = 500;
    private static final int MAX_ROUTINE_LINES = 100;
    private static final int MAX_ADVICE = 2000;
    private static final int MAX_NAMED_CHECKS = 3;
    private static final int MAX_PLACES = 4;

    public Notice {
        events = List.copyOf(events);
    }

    /**
     * Creates the notice for a notification.
     *
     * @param identity what distinguishes it from the other notices of the series
     */
    public static Notice of(
            String identity,
            Series series,
            Optional<String> run,
            String controller,
            Optional<Counts> counts,
            Notification notification,
            Instant at) {
        return new Notice(
                "notice_" + Digests.sha256(series.text() + "\n" + identity).substring(0, 32),
                at,
                series,
                run,
                controller,
                counts,
                notification.events(),
                CommandOptions.NONE,
                Map.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns a copy whose suggested commands have these options. */
    public Notice with(CommandOptions others) {
        return new Notice(
                id,
                at,
                series,
                run,
                controller,
                counts,
                events,
                others,
                causes,
                advice,
                renewals,
                undelivered,
                routine,
                by,
                project);
    }

    /** Returns a copy that names its site. */
    public Notice about(Optional<String> site) {
        return new Notice(
                id,
                at,
                series,
                run,
                controller,
                counts,
                events,
                options,
                causes,
                advice,
                renewals,
                undelivered,
                routine,
                by,
                site);
    }

    /** Returns a copy that names who started the run, with short local paths. Call it before {@link #explainedBy}. */
    public Notice from(Attribution starter, LocalPaths paths) {
        return new Notice(
                id,
                at,
                Series.parse(paths.shorten(series.text())),
                run,
                controller,
                counts,
                events.stream().map(event -> event.with(paths)).toList(),
                options,
                causes,
                advice,
                renewals,
                undelivered,
                routine,
                Optional.of(starter),
                project);
    }

    /** Returns a copy whose text lists each event that this run explains under its cause. */
    public Notice explainedBy(Run scanned) {
        Map<Notification.Event, Notification.Event> explained = EventLines.causes(events, scanned);
        return new Notice(
                id,
                at,
                series,
                run,
                controller,
                counts,
                events,
                options,
                explained,
                NoticeAdvice.of(events, explained, scanned),
                WaiverReminders.renewals(events, scanned),
                undelivered,
                routine,
                by,
                project);
    }

    /** Creates a notice without events, which shows that scans are still running. It omits the messages of undelivered events, which may be what was rejected. */
    public static Notice summary(Run run, List<Notification.Event> undelivered, String controller, Instant at) {
        return new Notice(
                "notice_" + Digests.sha256("summary\n" + run.id()).substring(0, 32),
                at,
                run.context().series(),
                Optional.of(run.id()),
                controller,
                Optional.of(run.counts()),
                List.of(),
                CommandOptions.NONE,
                Map.of(),
                List.of(),
                List.of(),
                undelivered.stream().map(Notification.Event::withoutMessage).toList(),
                ConfigFindings.notes(run).entrySet().stream()
                        .flatMap(notes -> notes.getValue().accepted().stream()
                                .map(change -> Clean.line(notes.getKey() + ": " + change, TextSize.VALUE)))
                        .toList(),
                Optional.empty(),
                Optional.empty());
    }

    /** Creates a notice without events, for testing delivery. */
    public static Notice test(String controller, Instant at) {
        return new Notice(
                "notice_" + Digests.sha256("test\n" + controller + "\n" + at).substring(0, 32),
                at,
                Series.NONE,
                Optional.empty(),
                controller,
                Optional.empty(),
                List.of(),
                CommandOptions.NONE,
                Map.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns the subject of a mail. */
    public String headline() {
        String site = project.map(name -> "[%s] ".formatted(Clean.line(name, TextSize.NAME)))
                .orElse("");
        return "holdfast: " + site + news();
    }

    /** Returns the worst event, and the numbers of the others. Failures of several checks are counted first. */
    private String news() {
        if (events.isEmpty()) {
            return counts.map(known -> "summary: %s, %s"
                            .formatted(
                                    Plural.count(known.of(Finding.Status.FAIL), "open failure"),
                                    Plural.count(known.of(Finding.Status.UNKNOWN), "unknown result")))
                    .map(line -> undelivered.isEmpty()
                            ? line
                            : line + ", " + Plural.count(undelivered.size(), "undelivered event"))
                    .orElse("test notification");
        }
        Notification.Event worst = new EventLines(events, causes, TextFormat.PLAIN).root(events.getFirst());
        List<Notification.Event> ofCheck = events.stream()
                .filter(event -> event.check().equals(worst.check())
                        && event.isLike(worst)
                        && event.severity().equals(worst.severity()))
                .toList();
        List<Notification.Event> alike = events.stream().filter(worst::isLike).toList();
        boolean countsFailures =
                worst.kind() == AlertCondition.Kind.FAILING && worst.isWorse() && alike.size() > ofCheck.size();
        Map<String, Integer> others = new LinkedHashMap<>();
        Set<Notification.Event> named = Set.copyOf(countsFailures ? alike : ofCheck);
        events.stream()
                .filter(event -> !named.contains(event))
                .forEach(event -> others.merge(event.description(), 1, Integer::sum));
        return (countsFailures ? countedFailures(alike, ofCheck) : namedEvent(worst, ofCheck))
                + worst.news().subjectSuffix()
                + (others.isEmpty()
                        ? ""
                        : others.entrySet().stream()
                                .map(other -> other.getValue() + " " + other.getKey())
                                .collect(Collectors.joining(", ", " (also ", ")")));
    }

    private static String namedEvent(Notification.Event worst, List<Notification.Event> same) {
        String what = EventLines.severity(worst) + worst.description();
        if (worst.kind() == AlertCondition.Kind.RUN_FAILED || worst.kind() == AlertCondition.Kind.MAINTENANCE) {
            return what;
        }
        return what + ": " + (worst.check().isEmpty() ? "" : Clean.line(worst.check(), TextSize.NAME) + " on ")
                + places(same);
    }

    /** The severity comes first, because a mail client cuts a long subject. */
    private static String countedFailures(List<Notification.Event> all, List<Notification.Event> worst) {
        Notification.Event first = all.getFirst();
        String noun = first.detail() == Notification.Detail.OPEN
                ? "failure"
                : first.change() == Notification.Change.BEGAN ? "new failure" : "changed failure";
        return "%s: %s on %s; worst: %s%s"
                .formatted(
                        EventLines.severity(first).strip(),
                        Plural.count(all.size(), noun),
                        places(all),
                        Clean.line(worst.getFirst().check(), TextSize.NAME),
                        places(worst).equals(places(all)) ? "" : " on " + places(worst));
    }

    private static String places(List<Notification.Event> events) {
        List<String> names = events.stream()
                .map(event -> Clean.line(event.subject().displayName(), TextSize.NAME))
                .distinct()
                .toList();
        return Plural.list(names, names.size() > MAX_PLACES ? 2 : MAX_PLACES);
    }

    /** Returns the human-readable text: the headline, a line for each of the first events, and the origin. */
    public String text() {
        return text(Integer.MAX_VALUE, TextFormat.PLAIN);
    }

    private String text(int limit, TextFormat format) {
        if (events.isEmpty() && counts.isEmpty()) {
            return "%s\n\nNotifications about changes will be delivered here. Sent from %s.\n"
                    .formatted(format.quote(headline()), Clean.line(controller, TextSize.NAME));
        }
        String head = format.quote(headline()) + "\n\n";
        if (events.isEmpty()) {
            head += undelivered.isEmpty()
                    ? "This scan had no new events for this channel.\n"
                    : "These events could not be delivered to this channel. The next scan will retry.\n";
        }
        String details = fitting(details(), limit / 5, format);
        String origin = details
                + fitting(storedChanges(), limit / 5 - details.length(), format)
                + format.escape(origin())
                + startedBy(format)
                + fitting(renewal(), limit / 4, format)
                + fitting(approval(), limit / 4, format);
        EventLines lines = new EventLines(events.isEmpty() ? undelivered : events, causes, format);
        int room = limit - head.length() - origin.length();
        // The events come first, but leave room for the advice on the worst one.
        origin = advice(Math.max(room / 5, room - lines.text(room).length() - EventLines.COUNT_LINE), format) + origin;
        String first = head + lines.text(limit - head.length() - origin.length());
        return first + routineLines(limit - first.length() - origin.length(), format) + origin;
    }

    /** A command that is cut could not be pasted, so it is omitted. */
    private static String fitting(String commands, int room, TextFormat format) {
        String text = format.escape(commands);
        return text.length() > room ? "" : text;
    }

    /** Lists as many as fit into this number of characters. */
    private String routineLines(int room, TextFormat format) {
        for (int shown = Math.min(routine.size(), MAX_ROUTINE_LINES); shown > 0; shown--) {
            String text = "\nRoutine changes since the approved run:\n- %s\n%s"
                    .formatted(
                            format.quote(String.join("\n- ", routine.subList(0, shown))),
                            shown < routine.size() ? "- and %d more\n".formatted(routine.size() - shown) : "");
            if (text.length() <= room) {
                return text;
            }
        }
        return "";
    }

    private String advice(int room, TextFormat format) {
        StringBuilder text = new StringBuilder();
        for (NoticeAdvice one : advice) {
            one.text(options.scan(), format)
                    .filter(steps -> steps.length() <= Math.min(MAX_ADVICE, room - text.length()))
                    .ifPresent(text::append);
        }
        return text.toString();
    }

    /** A new scan shows the details, because the reader may not have this run's history. */
    private String details() {
        List<Notification.Event> worse = events.stream()
                .filter(event -> event.isWorse()
                        && (options.proposal().isPresent() || !event.check().equals(ConfigEvents.CHECK)))
                .toList();
        if (run.isEmpty() || (worse.isEmpty() && !events.isEmpty())) {
            return "";
        }
        List<String> checks =
                worse.stream().map(Notification.Event::check).distinct().toList();
        boolean namesChecks = !checks.isEmpty() && !checks.contains("") && checks.size() <= MAX_NAMED_CHECKS;
        String command =
                namesChecks ? "holdfast scan -v --checks " + Shell.word(String.join(",", checks)) : "holdfast scan";
        return "\nTo see the details and all advice, run this in the project's directory:\n%s\n"
                .formatted(Clean.line(command + options.scan()));
    }

    /** A scan on another machine skips {@code config.drift}, because the approved configuration is in the history. */
    private String storedChanges() {
        boolean hasDrift = events.stream()
                .anyMatch(event -> event.isWorse() && event.check().equals(ConfigEvents.CHECK));
        return storedRun()
                .filter(id -> hasDrift && options.proposal().isEmpty())
                .map(id ->
                        "\nTo see this run's details of config.drift, run this where its history is:\nholdfast report show %s -v%s\n"
                                .formatted(Clean.line(id, TextSize.NAME), Clean.line(options.approve())))
                .orElse("");
    }

    private Optional<String> storedRun() {
        return run.filter(id -> events.stream().noneMatch(event -> event.detail() == Notification.Detail.UNSTORED));
    }

    private String renewal() {
        StringBuilder text = new StringBuilder(renewals.isEmpty() ? "" : "\nTo renew, in the project's directory:\n");
        renewals.forEach(
                command -> text.append(Clean.line(command + options.waive())).append('\n'));
        return text.toString();
    }

    /** The command names the run and its history, because "last" may be another run when the notice is read. */
    private String approval() {
        if (options.proposal().isPresent() && events.stream().anyMatch(Notification.Event::isWorse)) {
            return "\nTo accept what this run found, commit its file %s as the project's baseline file.\n"
                    .formatted(Clean.line(options.proposal().get(), TextSize.VALUE));
        }
        boolean hasDrift = events.stream().anyMatch(event -> !event.news().isEmpty());
        return storedRun()
                .filter(id -> hasDrift)
                .map(id ->
                        "\nTo accept this run's changes of the configuration (other checks still fail), run this where its history is:\nholdfast approve %s --why 'changes reviewed'%s\n"
                                .formatted(Clean.line(id, TextSize.NAME), Clean.line(options.approve())))
                .orElse("");
    }

    private String origin() {
        StringBuilder text = new StringBuilder();
        counts.ifPresent(known -> text.append('\n')
                .append("%s (%d unreachable): %d passed, %d failed, %d unknown, %d waived\n"
                        .formatted(
                                Plural.count(known.nodes(), "node"),
                                known.unreachable(),
                                known.of(Finding.Status.PASS),
                                known.of(Finding.Status.FAIL),
                                known.of(Finding.Status.UNKNOWN),
                                known.of(Finding.Status.WAIVED))));

        text.append("series %s, sent from %s%s\n"
                .formatted(
                        Clean.line(series.text(), TextSize.VALUE),
                        Clean.line(controller, TextSize.NAME),
                        run.map(id -> ", run " + Clean.line(id, TextSize.NAME)).orElse("")));
        return text.toString();
    }

    /** The local user alone is not worth a line. */
    private String startedBy(TextFormat format) {
        return by.filter(known -> !known.equals(Attribution.of(known.user())))
                .map(known -> "started by %s%s\n"
                        .formatted(format.quote(Clean.line(known.operator(), TextSize.NAME)), known.source()))
                .orElse("");
    }

    /** Returns the JSON on one line, without a trailing newline. */
    public String json() {
        return json(Integer.MAX_VALUE, TextFormat.PLAIN);
    }

    /** Like {@link #json()}, with at most this many characters in the field {@code text}. */
    String json(int textLimit, TextFormat format) {
        ObjectNode root = JsonMapper.shared().createObjectNode();
        root.put("schema", SCHEMA);
        root.put("id", id);
        root.put("at", at.truncatedTo(ChronoUnit.MILLIS).toString());
        // Slack and compatible services display the field with this name.
        root.put("text", text(textLimit, format));
        root.put("chatText", text(WebhookChannel.MAX_TEXT, TextFormat.CHAT));
        root.put("headline", headline());
        project.ifPresent(name -> root.put("project", Clean.line(name, TextSize.NAME)));
        root.put("series", Clean.line(series.text(), TextSize.MESSAGE));
        root.put("run", run.orElse(null));
        root.put("controller", Clean.line(controller, TextSize.VALUE));
        by.ifPresent(known -> known.labels().forEach(root::put));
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
            json.put("description", event.description());
            ArrayNode topics = json.putArray("topics");
            event.topics().forEach(topic -> topics.add(topic.label()));
            json.put("scope", event.subject().scope());
            json.put("subject", Clean.line(event.subject().name(), JSON_SUBJECT_LENGTH));
            json.put("check", event.check().isEmpty() ? null : Clean.line(event.check(), TextSize.NAME));
            json.put("severity", event.severity().map(Severity::label).orElse(null));
            json.put("message", Clean.line(event.message(), TextSize.PARAGRAPH));
        });
        root.put("eventsLeftOut", Math.max(0, events.size() - MAX_JSON_EVENTS));
        return JsonMapper.shared().writeValueAsString(root);
    }
}
