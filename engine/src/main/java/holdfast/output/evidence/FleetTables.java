package holdfast.output.evidence;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Waiver;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The tables about the fleet as a whole: its scope, its scans, and what people did and accepted. */
record FleetTables(Evidence evidence) {

    private static final int SHOWN = 8;
    static final DateTimeFormatter MINUTE =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm").withZone(ZoneOffset.UTC);

    List<Table> all() {
        return List.of(
                nodes(),
                evidence.policies.table(),
                scans(),
                days(),
                gaps(0),
                timeToFix(),
                waivers(),
                approvals(),
                targets());
    }

    Table nodes() {
        Period period = evidence.period;
        return Table.of(
                "nodes",
                "Node, Cluster, Proxmox VE at its last scan, First read, Last read, Days read",
                evidence.fleet.nodes.entrySet().stream().map(entry -> {
                    FleetRecord.Node node = entry.getValue();
                    return List.of(
                            entry.getKey(),
                            node.cluster,
                            node.version,
                            node.read.isEmpty() ? "never" : period.get(node.read.nextSetBit(0)),
                            node.read.isEmpty() ? "never" : period.get(node.read.length() - 1),
                            node.read.cardinality());
                }));
    }

    Table scans() {
        return Table.of(
                "scans",
                "Started (UTC), Run, Command, Operator, Machine, holdfast, Series, Nodes, Not read, Passed, Failed, Waived, Unknown",
                evidence.fleet.scans.stream()
                        .map(scan -> List.of(
                                MINUTE.format(scan.at()),
                                scan.id(),
                                evidence.dryRuns.contains(scan.id()) ? "fix --check" : scan.command(),
                                scan.context().operator() + scan.context().by().source(),
                                scan.context().controller(),
                                scan.context().version(),
                                scan.context().series().text(),
                                scan.counts().nodes(),
                                scan.unread(),
                                scan.counts().of(Finding.Status.PASS),
                                scan.counts().of(Finding.Status.FAIL),
                                scan.counts().of(Finding.Status.WAIVED),
                                scan.counts().of(Finding.Status.UNKNOWN))));
    }

    Table days() {
        int[] open = evidence.fleet.openFailures();
        return Table.of(
                "days",
                "Day, Scan, Open failures",
                IntStream.range(0, open.length)
                        .mapToObj(day -> List.of(
                                evidence.period.get(day),
                                evidence.day(day).label,
                                evidence.wasScanned(day) ? open[day] : "")));
    }

    private record Gap(Period days, String what) {}

    /** The gaps from a day on. Nodes that were missed on the same days share a row. */
    Table gaps(int from) {
        Period period = evidence.period;
        List<Gap> gaps = new ArrayList<>();
        for (Evidence.Day kind : List.of(Evidence.Day.NONE, Evidence.Day.LOST)) {
            period.ranges(day -> day >= from && evidence.day(day) == kind)
                    .forEach(days -> gaps.add(new Gap(days, kind.label)));
        }
        Map<Period, List<String>> missed = new LinkedHashMap<>();
        evidence.fleet.nodes.forEach((name, node) -> period.ranges(node::wasMissed)
                .forEach(days ->
                        missed.computeIfAbsent(days, key -> new ArrayList<>()).add(name)));
        missed.forEach((days, names) -> gaps.add(new Gap(days, "could not be read: " + Plural.list(names, 100))));
        period.ranges(day -> evidence.day(day) == Evidence.Day.PARTIAL
                        && evidence.fleet.nodes.values().stream().noneMatch(node -> node.wasMissed(day)))
                .forEach(days -> gaps.add(new Gap(days, "no scan covered all nodes and checks")));
        return Table.of(
                "gaps",
                "First day, Last day, Days, Gap",
                gaps.stream()
                        .sorted(Comparator.comparing(gap -> gap.days().from()))
                        .map(gap -> List.of(
                                gap.days().from(), gap.days().to(), gap.days().days(), gap.what())));
    }

    Table timeToFix() {
        return Table.of(
                "time-to-fix",
                "Severity, Failures, Found and fixed, Median days to fix, Most days to fix, Fixed without a known start, Ended without a pass, Not resolved, Passed with a changed policy",
                List.of(Severity.values()).reversed().stream().map(severity -> {
                    List<Episode> failures = evidence.fleet
                            .failures()
                            .filter(failure -> failure.latest.severity() == severity)
                            .toList();
                    List<Duration> times = failures.stream()
                            .flatMap(failure -> failure.timeToFix().stream())
                            .sorted()
                            .toList();
                    long passed = failures.stream().filter(Episode::isFixed).count();
                    long allowed = failures.stream()
                            .filter(failure -> failure.end.equals(Optional.of(Episode.End.ALLOWED)))
                            .count();
                    long open = failures.stream()
                            .filter(failure -> failure.end.isEmpty())
                            .count();
                    return List.of(
                            severity.label(),
                            failures.size(),
                            times.size(),
                            times.isEmpty()
                                    ? ""
                                    : inDays(times.get(times.size() / 2)
                                            .plus(times.get((times.size() - 1) / 2))
                                            .dividedBy(2)),
                            times.isEmpty() ? "" : inDays(times.getLast()),
                            passed - times.size(),
                            failures.size() - passed - allowed - open,
                            open,
                            allowed);
                }));
    }

    static String inDays(Duration time) {
        return String.format(Locale.ROOT, "%.1f", time.toMinutes() / 1440.0);
    }

    Table waivers() {
        return Table.of(
                "waivers",
                "Check, Nodes, Who, Why, Expires, First scan with it, Last scan with it, Findings covered, Covers",
                evidence.fleet.waivers.entrySet().stream().map(entry -> {
                    Waiver waiver = entry.getKey();
                    Period days = entry.getValue().days();
                    return List.of(
                            waiver.check(),
                            String.join(", ", waiver.nodes()),
                            waiver.owner(),
                            Clean.line(waiver.reason(), TextSize.PARAGRAPH),
                            waiver.expires(),
                            days.from(),
                            days.to(),
                            entry.getValue().findings(),
                            waiver.isEntire() ? waiver.scope() : String.join(", ", waiver.subjects()));
                }));
    }

    Table approvals() {
        return Table.of(
                "approvals",
                "Time (UTC), Approved run, Who, Why, Review due",
                evidence.approvals.stream()
                        .map(approval -> List.of(
                                MINUTE.format(approval.at()),
                                approval.run(),
                                approval.who() + approval.by().source(),
                                Clean.line(approval.why(), TextSize.PARAGRAPH),
                                approval.until()
                                        .map(end -> Period.day(end).toString())
                                        .orElse(""))));
    }

    /** One row for each run, with the targets that had the same change and outcome. */
    Table changes() {
        return Table.of(
                "changes",
                "Time (UTC), Command, Who, Why, What",
                evidence.changes.stream().map(change -> {
                    Map<String, List<String>> same = new LinkedHashMap<>();
                    change.targets()
                            .forEach(target -> same.computeIfAbsent(
                                            (target.what().isEmpty() ? "" : target.what() + ": ") + target.state(),
                                            key -> new ArrayList<>())
                                    .add(target.name()));
                    return List.of(
                            MINUTE.format(change.at()) + "\n" + change.run(),
                            Table.items(Stream.of(change.command(), change.outcome())),
                            change.who(),
                            why(change),
                            Table.items(Stream.concat(
                                    same.entrySet().stream()
                                            .limit(SHOWN)
                                            .map(one -> one.getKey() + " on " + Plural.list(one.getValue(), SHOWN)),
                                    Stream.of(Plural.more(same.size(), SHOWN)))));
                }));
    }

    /** One row for each target of a run. */
    private Table targets() {
        return Table.of(
                "changes",
                "Time (UTC), Run, Command, Who, Why, Outcome, Target, Its outcome, What",
                evidence.changes.stream()
                        .flatMap(change -> change.targets().stream()
                                .map(target -> row(change, target.name(), target.state(), target.what()))));
    }

    private static List<String> row(ChangingRun change, String... more) {
        return Stream.concat(
                        Stream.of(
                                MINUTE.format(change.at()),
                                change.run(),
                                change.command(),
                                change.who(),
                                why(change),
                                change.outcome()),
                        Stream.of(more))
                .toList();
    }

    private static String why(ChangingRun change) {
        return change.why().isEmpty() ? "not recorded" : change.why();
    }
}
