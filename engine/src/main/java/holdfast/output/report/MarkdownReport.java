package holdfast.output.report;

import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.drift.Difference;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.Counts;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Resolution;
import holdfast.audit.result.Run;
import holdfast.audit.result.WaiverReview;
import holdfast.base.text.Attribution;
import holdfast.base.text.Plural;
import holdfast.inventory.discovery.InventoryComparison;
import holdfast.model.policy.Waiver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Renders a run as GitHub Flavored Markdown for a merge request comment or a wiki page: totals, changes, failures,
 * unknown results and waivers. The output fits in a GitHub comment; omitted rows are counted.
 */
final class MarkdownReport {

    /** GitHub limits a comment to 65,536 characters. The remainder is left for surrounding text. */
    static final int MAX_LENGTH = 65_000;

    /** The space reserved for later sections so that they are not crowded out. */
    private static final int RESERVE = 2_000;

    private static final int MAX_POLICY_NOTES = 30;
    private static final int CELL = 300;

    private final StringBuilder out = new StringBuilder();
    private final Run run;

    private MarkdownReport(Run run) {
        this.run = run;
    }

    static String render(ReportModel reported) {
        if (reported.plan().isPresent()) {
            return MarkdownPlan.render(reported.plan().get(), reported.run());
        }
        MarkdownReport report = new MarkdownReport(reported.run());
        report.summary(reported.heading().project());
        reported.drift().ifPresent(report::drift);
        List<Scope> subjects = Scope.of(reported.run());
        report.unread(subjects);
        reported.run().discovery().ifPresent(report::discovery);
        report.waivers();
        report.policy();
        report.failing(subjects, reported.checks());
        report.unknown(subjects);
        report.waived(subjects);
        return report.out.toString();
    }

    private void summary(Optional<String> project) {
        Counts counts = run.counts();
        String headline = counts.of(Finding.Status.FAIL) > 0
                ? Plural.count(counts.of(Finding.Status.FAIL), "check failed", "checks failed")
                        + (counts.of(Finding.Status.UNKNOWN) == 0
                                ? ""
                                : ", %d unknown".formatted(counts.of(Finding.Status.UNKNOWN)))
                : counts.of(Finding.Status.UNKNOWN) > 0 || !run.missing().isEmpty()
                        ? "some results are unknown"
                        : counts.of(Finding.Status.WAIVED) > 0
                                ? "no open failures; %d waived".formatted(counts.of(Finding.Status.WAIVED))
                                : "all applicable checks passed";
        String site = project.map(name -> code(name) + ": ").orElse("");
        out.append("## holdfast: ").append(site).append(headline).append("\n\n");
        out.append("Run ")
                .append(code(run.id()))
                .append(" from ")
                .append(Rfc3339.of(run.startedAt()))
                .append(", policy ")
                .append(code(run.context()
                        .policyDigest()
                        .substring(0, Math.min(12, run.context().policyDigest().length()))))
                .append(startedBy(run))
                .append(".\n\n");
        header("", "");
        row("nodes", "%d (%d could not be checked)".formatted(counts.nodes(), unreadCount()));
        row(
                "fail",
                "%d (%s)"
                        .formatted(
                                counts.of(Finding.Status.FAIL),
                                severities().stream()
                                        .map(severity -> "%d %s".formatted(counts.of(severity), severity.label()))
                                        .collect(Collectors.joining(", "))));
        row(
                "waived",
                "%d; %d failed before waivers; %s"
                        .formatted(
                                counts.of(Finding.Status.WAIVED),
                                counts.beforeWaivers(),
                                Plural.count(counts.expired(), "waiver has expired", "waivers have expired")));
        row("unknown", Integer.toString(counts.of(Finding.Status.UNKNOWN)));
        row("pass", counts.of(Finding.Status.PASS) + reasons(Finding.Status.PASS));
        row("skipped", counts.of(Finding.Status.SKIP) + reasons(Finding.Status.SKIP));
        out.append('\n');
    }

    /** Returns the labels, to follow the ID of the run. */
    static String startedBy(Run run) {
        Attribution by = run.context().by();
        return ", started by " + code(by.operator())
                + by.shortCommit().map(commit -> ", commit " + code(commit)).orElse("")
                + by.job().map(link -> ", [job](<" + link + ">)").orElse("");
    }

    private String reasons(Finding.Status status) {
        StringJoiner text = new StringJoiner(", ", " (", ")").setEmptyValue("");
        run.findings()
                .filter(finding -> finding.status() == status)
                .flatMap(finding -> finding.reason().stream())
                .collect(Collectors.groupingBy(SkipReason::label, TreeMap::new, Collectors.counting()))
                .forEach((reason, count) -> text.add(reason + ": " + count));
        return text.toString();
    }

    private void policy() {
        List<String> notes = ExemptedCheck.notes(run);
        if (!notes.isEmpty()) {
            out.append("### Policy\n\n");
            notes.stream()
                    .limit(MAX_POLICY_NOTES)
                    .forEach(note -> out.append("- ").append(code(note)).append('\n'));
            out.append(
                    notes.size() > MAX_POLICY_NOTES
                            ? "- and %d more\n\n".formatted(notes.size() - MAX_POLICY_NOTES)
                            : "\n");
        }
    }

    private long unreadCount() {
        return run.nodes().stream().filter(node -> node.error().isPresent()).count();
    }

    private static List<Severity> severities() {
        return List.of(Severity.values()).reversed();
    }

    private void drift(Drift drift) {
        String since = "%s %s from %s"
                .formatted(
                        drift.since().isFile() ? drift.since().what() : "run",
                        code(drift.since().run()),
                        Rfc3339.of(drift.since().at()));
        if (!drift.any()) {
            out.append("### Changes\n\nNo changes since ").append(since).append(".\n\n");
        } else {
            section(
                    "Changes",
                    "Since %s.".formatted(since),
                    List.of("change", "target", "check", "message"),
                    drift.differences().stream()
                            .map(difference -> List.of(
                                    difference.label(),
                                    where(difference),
                                    code(difference.check().orElse("")),
                                    text(difference.message())))
                            .toList(),
                    MAX_LENGTH / 4);
        }
        if (!drift.remarks().isEmpty()) {
            Plural.firstLines(drift.remarks(), 10)
                    .forEach(remark -> out.append("- ").append(text(remark)).append('\n'));
            out.append('\n');
        }
    }

    private static String where(Difference difference) {
        return (difference.cluster() ? "cluster " : "") + code(difference.subject());
    }

    private void unread(List<Scope> subjects) {
        List<List<String>> rows = new ArrayList<>();
        subjects.forEach(subject -> subject.error()
                .ifPresent(error ->
                        rows.add(List.of(code(subject.label()), error.phase().label(), text(error.message())))));
        section("Nodes that could not be checked", "", List.of("node", "phase", "message"), rows, MAX_LENGTH / 8);
    }

    private void discovery(InventoryComparison found) {
        List<List<String>> rows = new ArrayList<>();
        found.missing()
                .forEach(member -> rows.add(
                        List.of(code(member.member()), "not in the inventory", "member of " + code(member.cluster()))));
        found.notInCluster()
                .forEach(nonMember -> rows.add(
                        List.of(code(nonMember.host()), nonMember.reason().label(), text(nonMember.message()))));
        found.unknown().forEach(host -> rows.add(List.of(code(host.host()), "unknown", text(host.why()))));
        section("Inventory and cluster membership", "", List.of("node", "problem", "message"), rows, MAX_LENGTH / 8);
    }

    private void waivers() {
        section(
                "Waivers that need attention",
                "",
                List.of("waiver", "owner", "until", "state", "message"),
                run.waivers().stream()
                        .filter(WaiverReview::needsAttention)
                        .map(review -> List.of(
                                code("%s on %s"
                                        .formatted(
                                                review.waiver().check(),
                                                String.join(
                                                        ", ", review.waiver().nodes()))),
                                text(review.waiver().owner()),
                                review.waiver().expires().toString(),
                                review.state().displayName(),
                                text(review.message())))
                        .toList(),
                MAX_LENGTH / 8);
    }

    private void failing(List<Scope> subjects, Map<String, CheckPage> pages) {
        List<Row> rows = rows(subjects, Finding.Status.FAIL);
        rows.sort(Comparator.comparing((Row row) -> row.finding().severity()).reversed());
        section(
                "Failures",
                "",
                List.of("severity", "target", "check", "message", "expected", "actual", "resolution"),
                rows.stream()
                        .map(row -> List.of(
                                row.finding().severity().label(),
                                where(row.subject()),
                                code(row.finding().check()),
                                headline(row.finding(), pages)
                                        + text(row.finding()
                                                        .waiver()
                                                        .map(waiver -> "waiver by %s expired after %s: "
                                                                .formatted(waiver.owner(), waiver.expires()))
                                                        .orElse("")
                                                + row.finding().message()),
                                text(row.finding().expected()),
                                text(row.finding().actual()),
                                row.finding()
                                        .resolution()
                                        .map(Resolution::displayName)
                                        .orElse("")))
                        .toList(),
                MAX_LENGTH);
    }

    private static String headline(Finding failure, Map<String, CheckPage> pages) {
        return Optional.ofNullable(pages.get(failure.check()))
                .filter(page -> !failure.basis().subjects().isEmpty())
                .map(page -> "**%s**: ".formatted(text(page.headline(List.of(failure)))))
                .orElse("");
    }

    private void unknown(List<Scope> subjects) {
        section(
                "Unknown results",
                "",
                List.of("target", "check", "message"),
                rows(subjects, Finding.Status.UNKNOWN).stream()
                        // Unreachable nodes are already listed above, once for all their checks.
                        .filter(row -> row.subject().error().isEmpty())
                        .map(row -> List.of(
                                where(row.subject()),
                                code(row.finding().check()),
                                text(row.finding().message())))
                        .toList(),
                MAX_LENGTH);
    }

    private void waived(List<Scope> subjects) {
        section(
                "Waived findings",
                "These checks did not pass, but are covered by a waiver.",
                List.of("severity", "target", "check", "message", "waived by", "until", "reason"),
                rows(subjects, Finding.Status.WAIVED).stream()
                        .map(row -> List.of(
                                row.finding().severity().label(),
                                where(row.subject()),
                                code(row.finding().check()),
                                text(row.finding().message()),
                                text(row.finding().waiver().map(Waiver::owner).orElse("")),
                                row.finding()
                                        .waiver()
                                        .map(waiver -> waiver.expires().toString())
                                        .orElse(""),
                                text(row.finding().waiver().map(Waiver::reason).orElse(""))))
                        .toList(),
                MAX_LENGTH);
    }

    private record Row(Scope subject, Finding finding) {}

    private static List<Row> rows(List<Scope> subjects, Finding.Status status) {
        List<Row> rows = new ArrayList<>();
        for (Scope subject : subjects) {
            subject.findings().stream()
                    .filter(finding -> finding.status() == status)
                    .forEach(finding -> rows.add(new Row(subject, finding)));
        }
        return rows;
    }

    private static String where(Scope subject) {
        return (subject.cluster() ? "cluster " : "") + code(subject.label());
    }

    /**
     * Writes a heading and a table, or nothing if there are no rows. Rows that do not fit are counted below the table.
     *
     * @param maxLength the maximum number of characters for the rows
     */
    private void section(String title, String intro, List<String> columns, List<List<String>> rows, int maxLength) {
        if (rows.isEmpty()) {
            return;
        }
        out.append("### ").append(title).append(" (").append(rows.size()).append(")\n\n");
        if (!intro.isEmpty()) {
            out.append(intro).append("\n\n");
        }
        int room = Math.min(maxLength, MAX_LENGTH - RESERVE - out.length());
        int from = out.length();
        header(columns.toArray(String[]::new));
        int shown = 0;
        for (List<String> row : rows) {
            int before = out.length();
            row(row.toArray(String[]::new));
            if (out.length() - from > room) {
                out.setLength(before);
                break;
            }
            shown++;
        }
        if (shown == 0) {
            out.setLength(from);
        }
        if (shown < rows.size()) {
            out.append(shown == 0 ? "" : "\n")
                    .append(rows.size() - shown)
                    .append(shown == 0 ? "" : " more")
                    .append(" omitted to limit the length; see another report format for the full list.\n");
        }
        out.append('\n');
    }

    private void header(String... columns) {
        row(columns);
        out.append("|").append(" --- |".repeat(columns.length)).append('\n');
    }

    private void row(String... cells) {
        out.append('|');
        for (String cell : cells) {
            out.append(' ').append(cell).append(cell.isEmpty() ? "|" : " |");
        }
        out.append('\n');
    }

    private static String text(String value) {
        return MarkdownText.inline(value, CELL);
    }

    private static String code(String value) {
        return MarkdownText.code(value, CELL);
    }
}
