package holdfast.output.evidence;

import holdfast.audit.check.SkipReason;
import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.Finding;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The tables about checks. The page has them by check, with equal rows merged, and the files have every row. */
record CheckTables(Evidence evidence, List<Framework> frameworks) {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm").withZone(ZoneOffset.UTC);
    private static final int NAMES = 12;
    private static final int VALUES = 6;

    List<TableFile> all() {
        List<TableFile> tables = new ArrayList<>(List.of(failures(), passes(), latest(), results()));
        if (!frameworks.isEmpty()) {
            tables.add(controls());
        }
        checks().filter(check -> !check.routineChanges.isEmpty())
                .forEach(check ->
                        tables.add(routineChanges(check, Integer.MAX_VALUE).asFile()));
        return tables;
    }

    Table routineChanges(CheckRecord check, int limit) {
        return Table.of(
                "routine-changes",
                "First found (UTC), Node or cluster, Routine change, Run",
                check.routineChanges.stream()
                        .limit(limit)
                        .map(change -> List.of(
                                FleetTables.MINUTE.format(change.at()),
                                change.subject(),
                                change.text(),
                                change.run())));
    }

    private Stream<CheckRecord> checks() {
        return evidence.fleet.checks.values().stream();
    }

    private TableFile failures() {
        return new TableFile(
                "failures",
                "Check, Severity, Result, Node or cluster, First day, Began earlier, Last day, Days, End, Days to fix, Accepted by, First found (UTC), Ended (UTC), Latest message and values",
                checks().flatMap(check -> check.episodes.stream())
                        .map(episode -> List.of(
                                episode.latest.check(),
                                episode.latest.severity().label(),
                                episode.result.label(),
                                episode.subject,
                                episode.days().from(),
                                episode.start.answer,
                                episode.days().to(),
                                episode.days().days(),
                                end(episode),
                                episode.timeToFix()
                                        .filter(time -> episode.result == AuditResult.FAILED)
                                        .map(FleetTables::inDays)
                                        .orElse(""),
                                accepted(episode),
                                FleetTables.MINUTE.format(episode.first),
                                episode.end
                                        .map(why -> FleetTables.MINUTE.format(episode.ended))
                                        .orElse(""),
                                values(episode, 100))));
    }

    /** The failures, unknown results and exemptions of a check. */
    Table failures(CheckRecord check) {
        Map<List<Object>, List<Episode>> same = check.episodes.stream()
                .collect(Collectors.groupingBy(
                        one -> List.of(
                                one.result,
                                one.days(),
                                one.start,
                                one.first,
                                one.ended,
                                one.latest.exemption(),
                                end(one),
                                one.waivers,
                                one.earlier,
                                one.latest.groupingKey()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return Table.of(
                "failures",
                "Result, Where, First day, Last day, Days, End, Accepted by, Latest message and values",
                same.values().stream().map(group -> {
                    Episode episode = group.getFirst();
                    return List.of(
                            episode.result.label() + "\n"
                                    + episode.latest.severity().label(),
                            Plural.list(group.stream().map(one -> one.subject).toList(), NAMES),
                            Table.items(Stream.of(
                                    episode.days().from().toString(), TIME.format(episode.first), episode.start.note)),
                            episode.days().to(),
                            episode.days().days(),
                            end(episode).replace(" on ", "\n")
                                    + episode.end
                                            .map(why -> "\n" + TIME.format(episode.ended))
                                            .orElse(""),
                            accepted(episode),
                            values(episode, 2));
                }));
    }

    private String end(Episode episode) {
        return episode.end
                .map(why -> why.label + " on " + Period.day(episode.ended))
                .orElse(evidence.fleet.isStale(episode) ? "no later result" : "not resolved");
    }

    private static String accepted(Episode episode) {
        if (episode.result == AuditResult.EXEMPTED) {
            return "the policy\n" + Clean.line(episode.latest.exemption().orElse(""));
        }
        return episode.waivers.isEmpty()
                ? "no waiver"
                : Table.items(episode.waivers.entrySet().stream()
                        .flatMap(use -> Stream.of(
                                "%s, %s".formatted(use.getKey().owner(), use.getValue()),
                                use.getKey().reason(),
                                use.getKey().isEntire()
                                        ? ""
                                        : "covers " + use.getKey().extent())));
    }

    private static String values(Episode episode, int limit) {
        int shown = Math.max(limit, VALUES);
        return values(episode.latest, limit)
                + (episode.earlier.isEmpty()
                        ? ""
                        : "\n" + Table.items(episode.earlier.stream().limit(shown))
                                + Plural.more(episode.earlier.size(), shown));
    }

    private static String values(Finding finding, int limit) {
        List<String> values = finding.evidence();
        return Table.items(Stream.of(
                        Stream.of(finding.message(), finding.actual().isEmpty() ? "" : "found: " + finding.actual()),
                        values.stream().limit(limit),
                        Stream.of(
                                Plural.more(values.size(), limit).strip(),
                                values.isEmpty() && finding.status() == Finding.Status.PASS
                                        ? "no observed values were stored"
                                        : ""))
                .flatMap(Function.identity()));
    }

    private TableFile passes() {
        return new TableFile(
                "passes",
                "Check, Result, Where, First seen, Last seen, Latest message and values, Reason",
                checks().flatMap(check -> check.kinds.values().stream()
                        .map(kind -> Stream.of(
                                        Stream.of(
                                                check.id,
                                                AuditResult.of(kind.latest.finding())
                                                        .label()),
                                        row(kind, 200, 100).stream().skip(1),
                                        Stream.of(reason(kind.latest.finding())))
                                .<Object>flatMap(cells -> cells)
                                .toList())));
    }

    /** The passes and skips of a check that most nodes had. */
    Table passes(CheckRecord check, int limit) {
        return Table.of(
                "passes",
                "Result, Where, First seen, Last seen, Latest message and values",
                check.kinds.values().stream()
                        .map(kind -> Map.entry(kind, kind.subjects().size()))
                        .sorted(Comparator.comparingInt(counted -> -counted.getValue()))
                        .limit(limit)
                        .map(counted -> row(counted.getKey(), NAMES, VALUES)));
    }

    private static List<Object> row(CheckRecord.Kind kind, int names, int values) {
        CheckRecord.Observation latest = kind.latest;
        SortedSet<String> subjects = kind.subjects();
        return List.of(
                AuditResult.label(latest.finding()),
                Plural.list(subjects, names),
                Period.day(kind.first),
                Period.day(latest.at()),
                values(latest.finding(), values)
                        + (subjects.size() > 1 ? "\n(as read on %s)".formatted(Clean.line(latest.subject())) : ""));
    }

    private TableFile latest() {
        return new TableFile(
                "latest",
                "Check, Title, Node or cluster, Day, Run, Result, Message and values, Reason",
                checks().flatMap(CheckRecord::latest)
                        .map(seen -> List.of(
                                seen.finding().check(),
                                seen.finding().title(),
                                seen.subject(),
                                Period.day(seen.at()),
                                seen.run(),
                                AuditResult.of(seen.finding()).label(),
                                values(seen.finding(), 100),
                                reason(seen.finding()))));
    }

    private static String reason(Finding finding) {
        return finding.reason().map(SkipReason::label).orElse("");
    }

    private TableFile results() {
        return new TableFile(
                "results",
                "Check, Day, Failed, Waived, Unknown, Exempted, Passed, Skipped",
                checks().flatMap(check -> IntStream.range(0, evidence.period.days())
                        .filter(day -> check.worst(day).isPresent())
                        .mapToObj(day -> Stream.<Object>concat(
                                        Stream.of(check.id, evidence.period.get(day)),
                                        Stream.of(AuditResult.values()).map(result -> check.counts(result)[day]))
                                .toList())));
    }

    private TableFile controls() {
        return new TableFile(
                "controls",
                "Framework, Control, Topic, Coverage, Limit or reason, Check, Why it is evidence, Results in the period, State at the end",
                frameworks.stream()
                        .flatMap(framework -> framework.controls().stream()
                                .flatMap(control -> (control.checks().isEmpty()
                                                ? Stream.of("")
                                                : control.checks().stream())
                                        .map(check -> List.of(
                                                framework.name(),
                                                control.number(),
                                                control.title(),
                                                coverage(framework, control),
                                                control.reason(),
                                                check,
                                                control.relevance().getOrDefault(check, ""),
                                                check.isEmpty() ? "" : statement(check),
                                                check.isEmpty()
                                                        ? ""
                                                        : evidence.fleet
                                                                .state(check)
                                                                .label())))));
    }

    static String coverage(Framework framework, Control control) {
        return framework.hasScore()
                ? control.coverage().label()
                : control.checks().isEmpty() ? "no evidence" : "evidence";
    }

    /** Summarizes a check's results. It never claims more than the days and nodes that were read. */
    String statement(String id) {
        CheckRecord check = evidence.fleet.checks.get(id);
        if (check == null) {
            return "Not run in this period.";
        }
        List<String> parts = new ArrayList<>();
        List<Episode> failures = check.episodes.stream()
                .filter(episode -> episode.result == AuditResult.FAILED)
                .toList();
        List<Episode> open =
                failures.stream().filter(episode -> episode.end.isEmpty()).toList();
        if (!open.isEmpty()) {
            parts.add("Still failing on %s.".formatted(subjects(open)));
        } else if (check.state().kind() == EndState.Kind.FIXED) {
            failures.stream()
                    .filter(Episode::isFixed)
                    .map(episode -> Period.day(episode.ended))
                    .max(Comparator.naturalOrder())
                    .ifPresent(day -> parts.add("Fixed on %s.".formatted(day)));
        }
        long failing = check.days(AuditResult.FAILED, AuditResult.WAIVED);
        if (failing > 0) {
            long waived = failing - check.days(AuditResult.FAILED);
            parts.add("Failed on %s%s, on %s."
                    .formatted(
                            Plural.count(failing, "day"),
                            waived == 0 ? "" : " (%d of them waived)".formatted(waived),
                            subjects(failures)));
        }
        days("Passed", check.daysWithWorst(AuditResult.PASSED), parts);
        days("Exempted", check.daysWithWorst(AuditResult.EXEMPTED), parts);
        days("Unknown", check.daysWithWorst(AuditResult.UNKNOWN), parts);
        days("Gave no evidence", check.daysWithWorst(AuditResult.SKIPPED), parts);
        days(
                "Left out of the scans",
                IntStream.range(0, evidence.period.days())
                        .filter(day ->
                                evidence.wasScanned(day) && check.worst(day).isEmpty())
                        .count(),
                parts);
        if (check.limitedDays() > 0) {
            parts.add("On %s, it ran on some nodes only.".formatted(Plural.count(check.limitedDays(), "day")));
        }
        return String.join(" ", parts);
    }

    private static void days(String what, long days, List<String> parts) {
        if (days > 0) {
            parts.add("%s on %s.".formatted(what, Plural.count(days, "day")));
        }
    }

    private static String subjects(List<Episode> episodes) {
        return Plural.list(
                episodes.stream().map(episode -> episode.subject).distinct().toList(), 3);
    }

    /** The failures that are over, in the order of their ends. */
    Table ended() {
        Map<List<String>, List<Episode>> same = evidence.fleet
                .failures()
                .filter(failure -> failure.end.isPresent())
                .sorted(Comparator.comparing(failure -> failure.ended))
                .collect(Collectors.groupingBy(
                        one -> List.of(
                                one.latest.check(),
                                one.latest.severity().label(),
                                one.since(evidence.period),
                                end(one)),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return Table.of(
                "failures",
                "Check, Severity, Found, End, Where",
                same.entrySet().stream()
                        .map(group -> Stream.concat(group.getKey().stream(), Stream.of(subjects(group.getValue())))
                                .toList()));
    }
}
