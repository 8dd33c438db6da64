package holdfast.output.report;

import holdfast.audit.result.Finding;
import holdfast.audit.result.Headlines;
import holdfast.audit.result.Resolution;
import holdfast.base.text.AdviceLayout;
import holdfast.base.text.Plural;
import holdfast.model.policy.Waiver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes the findings section of the HTML report, with each check's results, rationale and fix. */
final class FindingList {

    /** The maximum number of characters shown of a file or diff. */
    static final int MAX_FILE_LENGTH = 20_000;

    /** The page size above which evidence is omitted, so that a mobile browser can still open the page. */
    private static final int PAGE_SIZE_LIMIT = 12_000_000;

    /** The maximum message length once the page exceeds that size. */
    private static final int SHORT_MESSAGE_LENGTH = 200;

    private static final int EVIDENCE = 40;

    /** The number of nodes listed for a passed check. */
    private static final int MAX_PASSED_NODES = 6;

    /** The number of cases shown per group before the rest are collapsed. */
    private static final int EXPANDED_CASES = 3;

    private final Html page;
    private final FindingGroups cases;
    private final Map<String, CheckPage> checkPages;
    private final String hostOptions;

    /**
     * Creates the section writer.
     *
     * @param hostOptions the shell-quoted options that select the same nodes
     */
    FindingList(Html page, FindingGroups cases, Map<String, CheckPage> checkPages, String hostOptions) {
        this.hostOptions = hostOptions;
        this.page = page;
        this.cases = cases;
        this.checkPages = checkPages;
    }

    void write() {
        page.raw("<section id=\"findings\" aria-labelledby=\"findings-h\">\n")
                .raw("<h2 id=\"findings-h\" tabindex=\"-1\">Findings</h2>\n")
                .raw("<p id=\"none\" hidden>No findings match the filter.</p>\n");
        if (cases.checks().isEmpty()) {
            page.raw("<p>No findings.</p>\n");
        }
        List<Integer> passing = new ArrayList<>();
        for (int i = 0; i < cases.checks().size(); i++) {
            if (cases.checks().get(i).groups().stream().allMatch(FindingList::isPassedOrSkipped)) {
                passing.add(i);
            } else {
                check(cases.checks().get(i), i);
            }
        }
        if (!passing.isEmpty()) {
            passing(passing);
        }
        page.raw("</section>\n");
    }

    /** Writes one table of the checks that passed or were skipped on every node, with a row per distinct message. */
    private void passing(List<Integer> numbers) {
        page.raw("<details class=\"fold quiet passing\" open><summary>")
                .text(Html.format(
                        "%,d %s passed or skipped", numbers.size(), Plural.of(numbers.size(), "check", "checks")))
                .raw("</summary>\n");
        page.table("Passed checks");
        page.raw("<thead><tr><th scope=\"col\">Check</th><th scope=\"col\">Result</th><th scope=\"col\">Nodes</th>"
                + "</tr></thead>\n");
        for (int number : numbers) {
            FindingGroups.CheckFindings check = cases.checks().get(number);
            page.raw("<tbody class=\"check\" id=\"c" + number + "\" tabindex=\"-1\" data-area=\"")
                    .text(HeatMap.area(check.id()))
                    .raw("\">");
            for (int i = 0; i < check.groups().size(); i++) {
                FindingGroups.Group group = check.groups().get(i);
                Finding finding = group.finding();
                String mark = HtmlReport.mark(HtmlReport.appearance(finding), finding.severity());
                FindingGroups.Case findingCase = group.cases().get(0);
                page.raw("<tr class=\"group case\" id=\"f" + findingCase.number() + "\" tabindex=\"-1\" data-status=\""
                        + finding.status().label() + "\" data-severity=\""
                        + finding.severity().label() + "\">");
                if (i == 0) {
                    page.raw("<th scope=\"rowgroup\" rowspan=\""
                                    + check.groups().size() + "\"><span class=\"heading\">")
                            .text(check.title(), 300)
                            .raw("</span> <code>")
                            .text(check.id(), 300)
                            .raw("</code></th>");
                }
                page.raw("<td><span class=\"mark " + mark + "\"><span aria-hidden=\"true\">"
                                + HeatMap.symbol(HtmlReport.appearance(finding)) + "</span>"
                                + finding.reason()
                                        .map(reason -> " " + reason.label())
                                        .orElse("")
                                + "</span> <span class=\"message\">")
                        .text(finding.message(), limit(1000))
                        .raw("</span>");
                observed(group);
                page.raw("</td><td class=\"where\">");
                HtmlReport.names(
                        page,
                        group.cases().stream()
                                .flatMap(one -> one.places().stream())
                                .toList(),
                        MAX_PASSED_NODES);
                page.raw("</td></tr>\n");
            }
            page.raw("</tbody>\n");
        }
        page.raw("</table></div>\n</details>\n");
    }

    /** Writes the evidence of a pass. If it differs between nodes, each version names its nodes. */
    private void observed(FindingGroups.Group group) {
        if (group.finding().evidence().isEmpty() || page.length() >= PAGE_SIZE_LIMIT) {
            return;
        }
        page.raw("<ul class=\"code\">");
        for (FindingGroups.Case one :
                group.cases().stream().limit(EXPANDED_CASES).toList()) {
            for (String line : one.finding().evidence()) {
                page.raw("<li>");
                if (group.cases().size() > 1) {
                    HtmlReport.names(page, one.places(), MAX_PASSED_NODES);
                    page.raw(": ");
                }
                page.text(line, 400).raw("</li>");
            }
        }
        if (group.cases().size() > EXPANDED_CASES || group.cases().getLast().approximate()) {
            page.raw("<li>The values differ on other nodes. See the JSON report.</li>");
        }
        page.raw("</ul>");
    }

    private void check(FindingGroups.CheckFindings check, int number) {
        CheckPage about = checkPages.get(check.id());
        FindingGroups.Group worst = check.groups().get(0);
        page.raw("<article class=\"check\" id=\"c" + number + "\" tabindex=\"-1\" data-area=\"")
                .text(HeatMap.area(check.id()))
                .raw("\">\n<h3 class=\"heading\">");
        boolean fails = worst.finding().status() == Finding.Status.FAIL;
        if (fails) {
            HtmlReport.severity(page, worst.finding().severity());
        }
        // A check from another holdfast version has no page, so only its title is available.
        page.text(heading(check, about), 300)
                .raw("</h3>\n<p class=\"soft\"><code>")
                .text(check.id(), 300)
                .raw("</code>");
        for (Finding.Status status : HtmlReport.STATUSES) {
            int count = check.count(status);
            if (count > 0) {
                page.raw(" <span class=\"tally\"><span aria-hidden=\"true\">" + HeatMap.symbol(status) + "</span> "
                        + status.label() + Html.format(" %,d</span>", count));
            }
        }
        page.raw("</p>\n");
        if (worst.finding().failing() && !worst.finding().undetermined() && about != null) {
            page.raw("<p class=\"soft\">Requirement: ").text(check.title(), 300).raw("</p>\n");
        }
        List<FindingGroups.Group> quiet = new ArrayList<>();
        for (FindingGroups.Group group : check.groups()) {
            if (isPassedOrSkipped(group)) {
                quiet.add(group);
            } else {
                group(group);
            }
        }
        if (!quiet.isEmpty()) {
            page.raw("<details class=\"fold quiet\" open><summary>")
                    .text(quiet(check))
                    .raw("</summary>\n");
            quiet.forEach(this::group);
            page.raw("</details>\n");
        }
        if (about != null) {
            about(about);
        }
        page.raw("</article>\n");
    }

    /** Returns the heading of a check that did not pass everywhere. It must never read as if the check passed. */
    private static String heading(FindingGroups.CheckFindings check, @Nullable CheckPage about) {
        Finding worst = check.groups().get(0).finding();
        boolean waived = worst.status() == Finding.Status.WAIVED;
        if (worst.undetermined()) {
            return (waived ? "Waived, result unknown: " : "Result unknown: ") + check.title();
        }
        return (waived ? "Waived failure: " : "")
                + (about == null
                        ? "Requirement not met: " + check.title()
                        : Headlines.of(
                                check.groups().stream()
                                        .map(FindingGroups.Group::finding)
                                        .filter(finding ->
                                                finding.status() == worst.status() && !finding.undetermined())
                                        .toList(),
                                about.problem()));
    }

    private static boolean isPassedOrSkipped(FindingGroups.Group group) {
        return group.finding().status() == Finding.Status.PASS
                || group.finding().status() == Finding.Status.SKIP;
    }

    private static String quiet(FindingGroups.CheckFindings check) {
        int pass = check.count(Finding.Status.PASS);
        int skip = check.count(Finding.Status.SKIP);
        return pass == 0
                ? Html.format("Skipped: %,d", skip)
                : skip == 0 ? Html.format("Passed: %,d", pass) : Html.format("Passed: %,d; skipped: %,d", pass, skip);
    }

    private void about(CheckPage about) {
        page.raw("<details class=\"fold why\" open><summary>Why it matters and how to fix it</summary>\n");
        Markdown.write(page, about.text(), 4);
        if (!about.references().isEmpty()) {
            page.raw("<h4>References</h4><ul>");
            about.references()
                    .forEach(reference -> page.raw("<li>").text(reference).raw("</li>"));
            page.raw("</ul>");
        }
        page.raw("</details>\n");
    }

    // ------------------------------------------------------------------ groups of findings

    private void group(FindingGroups.Group group) {
        Finding finding = group.finding();
        String mark = HtmlReport.mark(HtmlReport.appearance(finding), finding.severity());
        page.raw("<div class=\"group " + mark + "\" data-status=\""
                        + finding.status().label() + "\" data-severity=\""
                        + finding.severity().label() + "\">\n<h4><span class=\"mark " + mark + "\">"
                        + "<span aria-hidden=\"true\">" + HeatMap.symbol(HtmlReport.appearance(finding)) + "</span> "
                        + HtmlReport.label(finding) + severity(finding) + "</span> <span class=\"message\">")
                .text(finding.message(), limit(1000))
                .raw("</span></h4>\n");
        finding.waiver()
                .filter(waiver -> finding.waiverExpired())
                .ifPresent(waiver -> waiver(waiver, /* expired= */ true));
        finding.basis().waivers().forEach(waiver -> waiver(waiver, /* expired= */ false));
        for (int i = 0; i < group.cases().size(); i++) {
            if (i == EXPANDED_CASES) {
                page.raw("<details class=\"fold more\" open><summary>")
                        .text(Html.format(
                                "%,d more with the same finding but different values",
                                group.cases().subList(i, group.cases().size()).stream()
                                        .mapToInt(findingCase ->
                                                findingCase.places().size())
                                        .sum()))
                        .raw("</summary>\n");
            }
            findingCase(group.cases().get(i), finding, i == 0);
        }
        if (group.cases().size() > EXPANDED_CASES) {
            page.raw("</details>\n");
        }
        page.raw("</div>\n");
    }

    private static String severity(Finding finding) {
        return finding.failing() ? ", " + finding.severity().label() : "";
    }

    private void waiver(Waiver waiver, boolean expired) {
        page.raw(
                        expired
                                ? "<p class=\"waiver expired\"><strong>Waiver expired.</strong> It was valid until "
                                : "<p class=\"waiver\">Waived until ")
                .text(waiver.expires().toString())
                .raw(" by <bdi>")
                .text(waiver.owner(), 300)
                .raw("</bdi>: <span>")
                .text(waiver.reason(), 1000)
                .raw("</span>")
                .text(waiver.isEntire() ? "" : " (only for %s)".formatted(waiver.scope()), 1000)
                .raw("</p>\n");
    }

    /**
     * Writes one case.
     *
     * @param first whether this is the group's first case; later cases show only what differs from it
     */
    private void findingCase(FindingGroups.Case findingCase, Finding reference, boolean first) {
        Finding finding = findingCase.finding();
        page.raw("<div class=\"case\" id=\"f" + findingCase.number() + "\" tabindex=\"-1\">\n<p class=\"where\">");
        HtmlReport.names(page, findingCase.places());
        page.raw("</p>\n");
        if (findingCase.approximate()) {
            page.raw(
                    "<p class=\"soft\">The values differ in each case. See the JSON report for details.</p>\n</div>\n");
            return;
        }
        if (!first && !finding.message().equals(reference.message())) {
            page.raw("<p>").text(finding.message(), limit(1000)).raw("</p>\n");
        }
        boolean full = page.length() < PAGE_SIZE_LIMIT;
        if (finding.failing() && !full) {
            page.raw(
                    "<p class=\"soft\">Details omitted to limit the file size. See the JSON report for the evidence and the fix.</p>\n");
        }
        if (full) {
            details(finding, reference, first);
        }
        page.raw("</div>\n");
    }

    private void details(Finding finding, Finding reference, boolean first) {
        boolean expected =
                !finding.expected().isEmpty() && (first || !finding.expected().equals(reference.expected()));
        boolean actual =
                !finding.actual().isEmpty() && (first || !finding.actual().equals(reference.actual()));
        boolean evidence =
                !finding.evidence().isEmpty() && (first || !finding.evidence().equals(reference.evidence()));
        boolean fix = !finding.advice().isEmpty()
                && (first
                        || !finding.advice().equals(reference.advice())
                        || !finding.snippet().equals(reference.snippet()));
        boolean fixable = finding.fixable() && (first || !reference.fixable());
        boolean refused =
                finding.refusal().isPresent() && (first || !finding.refusal().equals(reference.refusal()));
        if (!expected && !actual && !evidence && !fix && !fixable && !refused) {
            return;
        }
        page.raw("<dl>");
        if (expected) {
            page.raw("<dt>Expected</dt><dd>").text(finding.expected()).raw("</dd>\n");
        }
        if (actual) {
            page.raw("<dt>Actual</dt><dd>").text(finding.actual()).raw("</dd>\n");
        }
        if (evidence) {
            page.raw("<dt>Evidence</dt><dd><ul class=\"code\">");
            finding.evidence().stream()
                    .limit(EVIDENCE)
                    .forEach(line -> page.raw("<li>").text(line, 400).raw("</li>"));
            if (finding.evidence().size() > EVIDENCE) {
                page.raw(Html.format(
                        "<li>and %,d more %s</li>",
                        finding.evidence().size() - EVIDENCE,
                        Plural.of(finding.evidence().size() - EVIDENCE, "line", "lines")));
            }
            page.raw("</ul></dd>\n");
        }
        if (fix || fixable || refused) {
            page.raw("<dt>Fix</dt><dd>");
            if (fixable) {
                page.raw("<p>To fix this automatically, run <code>holdfast fix --checks ")
                        .text(finding.check(), 300);
                page.text(hostOptions, 1000);
                page.raw("</code></p>");
            }
            if (finding.resolution().equals(Optional.of(Resolution.DECISION))) {
                page.raw("<p>This needs a decision before holdfast can fix it")
                        .text(finding.refusal().map(": "::concat).orElse("."), 1000)
                        .raw("</p>");
            }
            if (fix) {
                fix(finding);
            }
            page.raw("</dd>\n");
        }
        page.raw("</dl>\n");
    }

    /** Writes the fix steps. Files come before the last step, which activates them. */
    private void fix(Finding finding) {
        List<String> advice = finding.advice();
        page.raw("<ol>");
        for (int i = 0; i < Math.min(advice.size(), EVIDENCE); i++) {
            boolean last = i == Math.min(advice.size(), EVIDENCE) - 1;
            for (Finding.RenderedFile file : last ? finding.files() : List.<Finding.RenderedFile>of()) {
                page.raw("<li>Write <code>")
                        .text(file.path(), 300)
                        .raw("</code>:<pre tabindex=\"0\">\n")
                        .block(file.content(), MAX_FILE_LENGTH)
                        .raw("</pre></li>");
            }
            AdviceLayout step = finding.steps().get(i).layout();
            page.raw("<li class=\"step\">")
                    .block(
                            step.instruction()
                                    + (step.instruction().isEmpty()
                                                    || step.command().isEmpty()
                                            ? ""
                                            : ": "),
                            1000);
            if (!step.command().isEmpty()) {
                page.raw("<code>").block(step.command(), 1000).raw("</code>");
            }
            page.raw("</li>");
        }
        page.raw("</ol>");
    }

    private int limit(int usual) {
        return page.length() < PAGE_SIZE_LIMIT ? usual : SHORT_MESSAGE_LENGTH;
    }
}
