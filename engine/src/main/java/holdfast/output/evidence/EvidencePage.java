package holdfast.output.evidence;

import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.base.text.Plural;
import holdfast.output.report.Html;
import holdfast.output.store.Verification;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The archive's {@code index.html}. It has no script, and prints as a summary without the details of each check. */
final class EvidencePage {

    private static final int PASSES = 4;
    private static final int ROUTINE_CHANGES = 50;
    private static final int FAULTS = 10;

    private final Evidence evidence;
    private final Export export;
    private final FleetTables fleet;
    private final CheckTables checks;

    private final Html page;
    private final Charts charts;

    EvidencePage(Evidence evidence, Export export, CheckTables checks) {
        this.evidence = evidence;
        this.export = export;
        this.fleet = new FleetTables(evidence);
        this.checks = checks;

        this.page = new Html(title() + ", " + evidence.period, List.of("page.css", "report.css", "evidence.css"), "");
        this.charts = new Charts(page, evidence);
    }

    private String title() {
        return export.heading().title().orElse("Audit evidence");
    }

    String render() {
        header();
        page.raw("<main>\n");
        page.section("conclusion", "Conclusion");
        new Conclusion(page, evidence, export).write();
        next("controls", "State at the end of the period");
        paragraph(
                "Each row has the worst state of its checks on any node. Fixed means that a check failed in the period and passed at its end. Only passed and fixed checks are evidence.");
        ControlSummary summary = new ControlSummary(page, evidence);
        checks.frameworks().forEach(summary::write);
        if (checks.frameworks().isEmpty()) {
            summary.writeAreas();
        }
        next("calendar", "Scans and gaps");
        paragraph("The calendar shows on which days the fleet was scanned, not what the scans found.");
        charts.calendar();
        table("Gaps", "Nothing is known about these days or nodes.", fleet.gaps(evidence.firstDay));
        next("failures", "Failures over time");
        paragraph(
                "The failures that were open at the end of each day with a scan, including waived ones and those that were not checked again. One failure is one check on one node or cluster.");
        charts.openFailures();
        table(
                "Time to fix",
                "From the first scan that found a failure to the first that passed. A failure that the very first scan found has no known start, and no time.",
                fleet.timeToFix());
        table(
                "Failures that ended",
                "After a change of the policy, a pass does not show that the node has changed.",
                checks.ended());
        next("decisions", "Waivers, approvals and changes");
        paragraph("Names and reasons are as typed, or are the local login name. holdfast does not authenticate them.");
        table("Waivers", "A waiver accepts a failure until it expires.", fleet.waivers());
        table("Approvals", "An approval makes a scan the baseline for later ones.", fleet.approvals());
        table(
                "Fixes, maintenance runs and grants",
                "Only changes that were made with holdfast. The reason is what the operator gave with --why.",
                fleet.changes());
        next("scope", "Scope");
        provenance();
        table("Policies", "A pass means that the policy of that day was met.", evidence.policies.table());
        page.raw("<p class=\"unprinted\">");
        evidence.policies.forEachFile((name, text) -> page.raw("<a href=\"" + name + "\">" + name + "</a> "));
        page.raw("</p>\n");
        table("Nodes", "A node that was in no inventory does not appear here.", fleet.nodes());
        page.raw("</section>\n");
        for (Framework framework : checks.frameworks()) {
            // A benchmark has hundreds of controls, which the table of states already lists.
            page.raw(framework.hasScore() ? "<div class=\"unprinted\">" : "<div>");
            page.section("controls-" + framework.name(), "Evidence for " + framework.title());
            controls(framework);
            page.raw("</section></div>\n");
        }
        page.raw(checks.frameworks().isEmpty() ? "<div>" : "<div class=\"unprinted\">");
        page.section("checks", "Checks");
        index();
        page.raw("</section></div>\n");
        page.section("details", "Results of each check");
        evidence.fleet.checks.values().forEach(this::details);
        page.raw("</section>\n</main>\n");
        return page.finished();
    }

    private void header() {
        page.raw("<header>\n");
        export.heading()
                .organisation()
                .ifPresent(name -> page.raw("<p class=\"brand\">").text(name).raw("</p>\n"));
        page.raw("<h1>").text(title()).raw("</h1>\n");
        Verification history = export.history();
        if (!history.intact()) {
            page.raw(
                    "<div class=\"alarm\"><p><strong>The history failed its verification.</strong> Records were modified or are missing, so this archive may be wrong. It is not signed.</p>");
            list(history.faults().stream().limit(FAULTS).map(fault -> fault.where() + ": " + fault.what()));
            page.raw("<p>" + Plural.count(history.faults().size(), "problem") + " in total.</p></div>\n");
        }
        List<String> members = evidence.fleet.nodes.entrySet().stream()
                .map(node -> node.getValue().cluster.isEmpty() ? node.getKey() : "cluster " + node.getValue().cluster)
                .distinct()
                .toList();
        page.raw("<p>")
                .text("%s (days in UTC), %s: %s in total."
                        .formatted(evidence.period, Plural.list(members, 10), evidence.summary()))
                .raw("</p>\n<nav aria-label=\"Sections\"><ul>");
        link("controls", "State at the end");
        link("calendar", "Scans and gaps");
        link("failures", "Failures over time");
        link("decisions", "Waivers, approvals and changes");
        link("scope", "Scope");
        checks.frameworks().forEach(framework -> link("controls-" + framework.name(), framework.title()));
        link("checks", "Checks");
        page.raw("</ul></nav>\n</header>\n");
    }

    private void provenance() {
        Verification history = export.history();
        page.raw("<dl class=\"facts\">");
        fact("Series", evidence.selection.fleet());
        fact(
                "Exported",
                "%s by %s, with holdfast %s"
                        .formatted(export.at().truncatedTo(ChronoUnit.SECONDS), export.by(), export.version()));
        fact(
                "History",
                "hash chain %s; head %s"
                        .formatted(
                                history.intact() ? "intact" : "NOT INTACT",
                                history.head().orElse("none")));
        page.raw(
                "</dl>\n<p class=\"printed\">This is a summary. The results and observed values of each check are in index.html and the CSV files.</p>\n");
        page.raw(
                "<p>The archive contains host names, addresses and account names, but no passwords, private keys or token secrets. <a href=\"README.txt\">README.txt</a> explains how to verify it.</p>\n");
    }

    private void controls(Framework framework) {
        paragraph(framework.notice());
        charts.stripLegend();
        for (Control control : framework.controls(true)) {
            page.raw("<h3>")
                    .text(control.number() + " " + control.title()
                            + (framework.hasScore()
                                    ? " (%s)".formatted(control.coverage().label())
                                    : ""))
                    .raw("</h3>\n");
            paragraph(control.reason());
            overview(control.checks(), control.relevance());
        }
        page.raw("<div class=\"unprinted\"><h3>Controls without evidence</h3>\n");
        Table.of(
                        "controls without evidence",
                        "Control, Coverage, Topic",
                        framework.controls(false).stream()
                                .map(control -> List.of(
                                        control.number(),
                                        CheckTables.coverage(framework, control),
                                        Table.items(Stream.of(control.title(), control.reason())))))
                .write(page);
        page.raw("</div>\n");
    }

    private void index() {
        charts.stripLegend();
        overview(List.copyOf(evidence.fleet.checks.keySet()), Map.of());
    }

    private void overview(List<String> listed, Map<String, String> relevance) {
        page.raw("<table class=\"overview\"><tbody>");
        for (String id : listed) {
            Optional<CheckRecord> check = Optional.ofNullable(evidence.fleet.checks.get(id));
            page.raw("<tr><th scope=\"row\">");
            check.ifPresent(found -> page.raw("<a href=\"#" + evidence.fleet.anchor(id) + "\">")
                    .text(found.title())
                    .raw("</a>"));
            page.raw("<small>")
                    .text(id + (relevance.containsKey(id) ? ": " + relevance.get(id) : ""))
                    .raw("</small></th><td>");
            check.ifPresent(charts::strip);
            evidence.fleet.state(id).write(page);
            page.text(checks.statement(id)).raw("</td></tr>\n");
        }
        page.raw("</tbody></table>\n");
    }

    private void details(CheckRecord check) {
        page.raw("<article id=\"" + evidence.fleet.anchor(check.id) + "\"><h3>")
                .text(check.title())
                .raw(" <code>")
                .text(check.id)
                .raw("</code></h3>\n");
        charts.strip(check);
        page.raw("<p>");
        check.state().write(page);
        page.text(checks.statement(check.id)).raw(" <a href=\"#calendar\">Days and nodes without a scan</a></p>\n");
        if (!check.episodes.isEmpty()) {
            checks.failures(check).write(page);
        }
        if (!check.kinds.isEmpty()) {
            checks.passes(check, PASSES).write(page);
        }
        if (check.kinds.size() > PASSES) {
            paragraph("passes.csv has %s for this check."
                    .formatted(Plural.count(check.kinds.size() - PASSES, "more row")));
        }
        if (!check.routineChanges.isEmpty()) {
            paragraph("%s needed no approval. The complete list is in routine-changes.csv."
                    .formatted(Plural.count(check.routineChanges.size(), "routine change")));
            checks.routineChanges(check, ROUTINE_CHANGES).write(page);
        }
        page.raw("</article>\n");
    }

    private void next(String id, String title) {
        page.raw("</section>\n");
        page.section(id, title);
    }

    private void table(String title, String note, Table table) {
        page.raw("<h3>").text(title).raw("</h3>\n<p class=\"soft\">").text(note);
        page.raw(" <a href=\"" + table.file() + "\">" + table.file() + "</a></p>\n");
        table.writeAbridged(page);
    }

    private void paragraph(String text) {
        if (!text.isEmpty()) {
            page.raw("<p class=\"soft\">").text(text).raw("</p>\n");
        }
    }

    private void list(Stream<String> items) {
        page.raw("<ul>");
        items.forEach(item -> page.raw("<li>").text(item).raw("</li>"));
        page.raw("</ul>\n");
    }

    private void fact(String name, String value) {
        page.raw("<div><dt>" + name + "</dt><dd>").text(value).raw("</dd></div>");
    }

    private void link(String id, String text) {
        page.raw("<li><a href=\"#").text(id).raw("\">").text(text).raw("</a></li>");
    }
}
