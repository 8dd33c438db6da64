package holdfast.output.evidence;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.model.policy.Waiver;
import holdfast.output.report.Html;
import holdfast.output.report.HtmlReport;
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
record Conclusion(Html page, Evidence evidence, Export export) {

    private static final int NAMES = 6;
    private static final int RANGES = 4;

    void write() {
        if (evidence.fleet.scans.isEmpty()) {
            page.raw("<p class=\"verdict unsure\">No scan of this period could be read</p>\n");
            evidence.omissions.forEach(
                    omission -> page.raw("<p>").text(omission).raw("</p>\n"));
            return;
        }
        List<Episode> open = unresolved(AuditResult.FAILED)
                .sorted(Comparator.comparing((Episode one) -> one.latest.severity())
                        .reversed()
                        .thenComparing(one -> one.first))
                .toList();
        verdict(open);
        if (!open.isEmpty()) {
            page.raw("<h3>Open failures</h3>\n");
            failures(open);
        }
        page.raw("<h3>Active waivers</h3>\n");
        waivers().write(page);
        List<String> exemptions = unresolved(AuditResult.EXEMPTED)
                .map(one -> "%s (%s)"
                        .formatted(one.latest.check(), one.latest.exemption().orElse("")))
                .distinct()
                .toList();
        if (!exemptions.isEmpty()) {
            page.raw("<p>Exempted by the policy, without an owner or an end date: ")
                    .text(Plural.list(exemptions, NAMES))
                    .raw(".</p>\n");
        }
        page.raw("<h3>Gaps</h3>\n<ul>");
        gaps().forEach(gap -> page.raw("<li>").text(gap).raw("</li>"));
        page.raw("</ul>\n");
    }

    private Stream<Episode> unresolved(AuditResult result) {
        return evidence.fleet.checks.values().stream()
                .flatMap(check -> check.episodes.stream())
                .filter(episode -> episode.result == result && episode.end.isEmpty());
    }

    private void verdict(List<Episode> open) {
        long waived = open.stream()
                .filter(one -> one.isAcceptedOn(evidence.period.to()))
                .count();
        long unknown = evidence.fleet.checks.values().stream()
                .filter(check -> check.state().kind() == EndState.Kind.UNKNOWN)
                .count();
        String style = open.size() > waived ? "bad" : waived + unknown > 0 ? "unsure" : "good";
        page.raw("<p class=\"verdict " + style + "\">")
                .text("%s open at the last scan, on %s%s%s"
                        .formatted(
                                open.isEmpty()
                                        ? "No failure was"
                                        : Plural.count(open.size(), "failure was", "failures were"),
                                evidence.fleet.lastDay(),
                                open.isEmpty()
                                        ? ""
                                        : ": %d not accepted, %d waived".formatted(open.size() - waived, waived),
                                unknown == 0 ? "" : "; " + Plural.count(unknown, "check") + " unknown"))
                .raw("</p>\n<p>");
        for (Severity severity : List.of(Severity.values()).reversed()) {
            long count = open.stream()
                    .filter(one -> one.latest.severity() == severity)
                    .count();
            if (count > 0) {
                page.raw("<strong>" + count + "</strong> ");
                HtmlReport.severity(page, severity);
            }
        }
        long fixed = evidence.fleet.failures().filter(Episode::isFixed).count();
        long dropped = evidence.fleet.failures().count() - fixed - open.size();
        page.text("In the period, %s fixed%s. One failure is one check on one node or cluster."
                        .formatted(
                                Plural.count(fixed, "failure was", "failures were"),
                                dropped == 0
                                        ? ""
                                        : ", and %d ended with a change of the policy or were no longer checked"
                                                .formatted(dropped)))
                .raw("</p>\n");
    }

    private void failures(List<Episode> open) {
        Map<List<Object>, List<Episode>> same = open.stream()
                .collect(Collectors.groupingBy(
                        one -> List.of(one.latest.check(), one.latest.severity(), since(one), accepted(one)),
                        LinkedHashMap::new,
                        Collectors.toList()));
        Table.start(page, "open failures", List.of("Severity", "Failure", "Where", "Open since", "Accepted by"));
        for (List<Episode> group : same.values()) {
            Episode first = group.getFirst();
            Finding finding = first.latest;
            page.raw("<tr><td>");
            HtmlReport.severity(page, finding.severity());
            boolean differs =
                    group.stream().anyMatch(one -> !one.latest.message().equals(finding.message()));
            page.raw("</td><td><a href=\"#" + evidence.fleet.anchor(finding.check()) + "\">")
                    .text(finding.check())
                    .raw("</a>: ")
                    .text((differs ? "on " + first.subject + ", " : "") + finding.message(), 130)
                    .raw("</td>");
            Table.cell(
                    page,
                    "Where",
                    Plural.list(group.stream().map(one -> one.subject).toList(), NAMES));
            Table.cell(page, "Open since", since(first));
            Table.cell(page, "Accepted by", accepted(first));
            page.raw("</tr>\n");
        }
        Table.end(page);
    }

    private String since(Episode episode) {
        return episode.since(evidence.period)
                + episode.grew.map(day -> "\nnew fault " + day).orElse("")
                + (evidence.fleet.isStale(episode)
                        ? "\nlast checked " + episode.days().to()
                        : "");
    }

    private String accepted(Episode episode) {
        LocalDate end = evidence.period.to();
        boolean isAccepted = episode.isAcceptedOn(end);
        List<String> lines = new ArrayList<>();
        List<Waiver> waivers = Stream.concat(
                        episode.latest.basis().waivers().stream(),
                        episode.latest.waiver().filter(one -> episode.latest.waiverExpired()).stream())
                .distinct()
                .toList();
        lines.add(
                isAccepted
                        ? waivers.stream().map(Waiver::owner).distinct().collect(Collectors.joining(", "))
                        : "not accepted");
        for (Waiver waiver : waivers) {
            if (waiver.expiredOn(end)) {
                lines.add("waiver by %s expired after %s".formatted(waiver.owner(), waiver.expires()));
            } else {
                lines.add(isAccepted ? "until " + waiver.expires() : waiver.owner() + " waived only a part");
            }
        }
        return Table.items(lines.stream().distinct());
    }

    private Table waivers() {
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
                                waiver.scope(),
                                waiver.owner(),
                                Clean.line(waiver.reason(), 200),
                                waiver.expires())));
    }

    private List<String> gaps() {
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
