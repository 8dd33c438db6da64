package holdfast.output.evidence;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Waiver;
import holdfast.output.report.AcceptedRisk;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The archive's first page: what is open at the end of the period, who accepted it, and what is not known. */
public final class Conclusion {

    private static final int NAMES = 6;
    private static final int RANGES = 4;

    private final Evidence evidence;
    private final Export export;

    /** The failures that no waiver accepts at the end, worst first. */
    private final List<Episode> open;

    /** The open failures of a check that differ only in their node. The last three are cells, as in a {@link Table}. */
    public record OpenFailure(
            Finding finding, String anchor, String message, String where, String since, String acceptedBy) {}

    Conclusion(Evidence evidence, Export export) {
        this.evidence = evidence;
        this.export = export;
        this.open = unresolved(AuditResult.FAILED)
                .filter(one -> !one.isAcceptedOn(evidence.period.to()))
                .sorted(Comparator.comparing((Episode one) -> one.latest.severity())
                        .reversed()
                        .thenComparing(one -> one.first))
                .toList();
    }

    private Stream<Episode> unresolved(AuditResult result) {
        return evidence.fleet.checks.values().stream()
                .flatMap(check -> check.episodes.stream())
                .filter(episode -> episode.result == result && episode.end.isEmpty());
    }

    /** Returns the day of the last scan; empty if no scan could be read. */
    public Optional<LocalDate> lastDay() {
        return evidence.fleet.scans.isEmpty() ? Optional.empty() : Optional.of(evidence.fleet.lastDay());
    }

    public List<String> omissions() {
        return evidence.omissions;
    }

    public List<Severity> openSeverities() {
        return open.stream().map(one -> one.latest.severity()).toList();
    }

    public long waived() {
        return accepted().count();
    }

    /** As in the report of a scan, a waived unknown result is accepted too. */
    private Stream<Episode> accepted() {
        return Stream.concat(unresolved(AuditResult.FAILED), unresolved(AuditResult.UNKNOWN))
                .filter(one -> one.isAcceptedOn(evidence.period.to()));
    }

    public List<AcceptedRisk> risks() {
        return AcceptedRisk.of(accepted()
                .map(one -> new AcceptedRisk.Occurrence(one.subject, one.latest))
                .toList());
    }

    public long unknownChecks() {
        return evidence.fleet.checks.values().stream()
                .filter(check -> check.state().kind() == EndState.Kind.UNKNOWN && !isAcceptedAsUnknown(check))
                .count();
    }

    /** Such a result counts as waived, and is not counted twice. */
    private boolean isAcceptedAsUnknown(CheckRecord check) {
        List<Episode> unknown = check.episodes.stream()
                .filter(episode -> episode.result == AuditResult.UNKNOWN && episode.end.isEmpty())
                .toList();
        return !unknown.isEmpty() && unknown.stream().allMatch(one -> one.isAcceptedOn(evidence.period.to()));
    }

    public long fixed() {
        return evidence.fleet.failures().filter(Episode::isFixed).count();
    }

    /** Counts the failures that ended without a fix. */
    public long dropped() {
        return evidence.fleet.failures().count()
                - fixed()
                - unresolved(AuditResult.FAILED).count();
    }

    public List<String> exemptions() {
        return unresolved(AuditResult.EXEMPTED)
                .map(one -> "%s (%s)"
                        .formatted(one.latest.check(), one.latest.exemption().orElse("")))
                .distinct()
                .toList();
    }

    public List<OpenFailure> failures() {
        Map<List<Object>, List<Episode>> same = open.stream()
                .collect(Collectors.groupingBy(
                        one -> List.of(one.latest.check(), one.latest.severity(), since(one), acceptance(one)),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return same.values().stream().map(this::failure).toList();
    }

    private OpenFailure failure(List<Episode> group) {
        Episode first = group.getFirst();
        Finding finding = first.latest;
        boolean differs = group.stream().anyMatch(one -> !one.latest.message().equals(finding.message()));
        return new OpenFailure(
                finding,
                evidence.fleet.anchor(finding.check()),
                (differs ? "on " + first.subject + ", " : "") + finding.message(),
                Plural.list(group.stream().map(one -> one.subject).toList(), NAMES),
                since(first),
                acceptance(first));
    }

    private String since(Episode episode) {
        return episode.since(evidence.period)
                + episode.grew.map(day -> "\nnew fault " + day).orElse("")
                + (evidence.fleet.isStale(episode)
                        ? "\nlast checked " + episode.days().to()
                        : "");
    }

    /** Says why an open failure is not accepted in spite of its waivers. */
    private String acceptance(Episode episode) {
        LocalDate end = evidence.period.to();
        List<String> lines = new ArrayList<>(List.of("not accepted"));
        List<Waiver> waivers = Stream.concat(
                        episode.latest.basis().waivers().stream(),
                        episode.latest.waiver().filter(one -> episode.latest.waiverExpired()).stream())
                .distinct()
                .toList();
        for (Waiver waiver : waivers) {
            if (waiver.expiredOn(end)) {
                lines.add("waiver by %s expired after %s".formatted(waiver.owner(), waiver.expires()));
            } else {
                lines.add(waiver.owner() + " waived only a part");
            }
        }
        return Table.items(lines.stream().distinct());
    }

    public Table waivers() {
        LocalDate end = evidence.period.to();
        return Table.of(
                "active waivers",
                "Check, Nodes, Covers, Owner, Reason, Expires",
                Stream.concat(
                                unresolved(AuditResult.FAILED).flatMap(one -> one.latest.basis().waivers().stream()),
                                evidence.fleet.lastWaivers.stream())
                        .filter(waiver -> !waiver.expiredOn(end))
                        .distinct()
                        .map(waiver -> List.of(
                                waiver.check(),
                                waiver.nodes().equals(List.of("*")) ? "all" : Plural.list(waiver.nodes(), NAMES),
                                waiver.extent(),
                                waiver.owner(),
                                Clean.line(waiver.reason(), TextSize.VALUE),
                                waiver.expires())));
    }

    public List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        if (evidence.firstDay > 0) {
            gaps.add("The first scan was on %s, so nothing is known about the %s before it."
                    .formatted(evidence.period.get(evidence.firstDay), Plural.count(evidence.firstDay, "day")));
        }
        days("No stored scan", day -> day >= evidence.firstDay && !evidence.wasScanned(day))
                .ifPresent(gaps::add);
        days("No results for some nodes or checks", day -> evidence.day(day) == Evidence.Day.PARTIAL)
                .ifPresent(gaps::add);
        int last = evidence.period.index(evidence.fleet.lastDay());
        names(
                        "Could not be read on the day of the last scan",
                        evidence.fleet.nodes.entrySet().stream()
                                .filter(node -> node.getValue().wasMissed(last))
                                .map(Map.Entry::getKey))
                .ifPresent(gaps::add);
        names(
                        "Result unknown at the end",
                        unresolved(AuditResult.UNKNOWN)
                                .map(one -> "%s (since %s)"
                                        .formatted(
                                                one.latest.check(), one.days().from())))
                .ifPresent(gaps::add);
        evidence.fleet.checks.values().stream()
                .filter(check -> check.state().kind() == EndState.Kind.UNCHECKED)
                .collect(Collectors.groupingBy(CheckRecord::state, TreeMap::new, Collectors.toList()))
                .forEach((state, checks) -> names(
                                "No evidence (%s)".formatted(state.label()),
                                checks.stream().map(check -> check.id))
                        .ifPresent(gaps::add));
        Instant scanned = evidence.fleet.scans.getLast().at();
        names(
                        "Changes after the last scan, whose effect is not shown",
                        evidence.changes.stream()
                                .filter(change -> change.at()
                                        .truncatedTo(ChronoUnit.MILLIS)
                                        .isAfter(scanned))
                                .map(change -> change.command() + " on " + Period.day(change.at())))
                .ifPresent(gaps::add);
        gaps.addAll(evidence.omissions);
        export.history().notes().forEach(note -> gaps.add("Note of the verification: " + note));
        gaps.add("The state between two scans is not known.");
        return gaps;
    }

    /** Names the longest ranges first. */
    private Optional<String> days(String what, IntPredicate matches) {
        List<Period> ranges = evidence.period.ranges(matches);
        List<String> longest = ranges.stream()
                .sorted(Comparator.comparingInt(range -> -range.days()))
                .map(Period::toString)
                .toList();
        return ranges.isEmpty()
                ? Optional.empty()
                : Optional.of("%s on %s: %s."
                        .formatted(
                                what,
                                Plural.count(
                                        ranges.stream().mapToInt(Period::days).sum(), "day"),
                                Plural.list(longest, RANGES)));
    }

    private static Optional<String> names(String what, Stream<String> names) {
        List<String> all = names.distinct().toList();
        return all.isEmpty() ? Optional.empty() : Optional.of("%s: %s.".formatted(what, Plural.list(all, NAMES)));
    }
}
