package holdfast.output.report;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.SkipReason;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.AppliedChange;
import holdfast.audit.result.Basis;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.base.text.Clean;
import holdfast.inventory.discovery.InventoryComparison;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Attribute;
import org.jsoup.nodes.Document;
import org.jsoup.nodes.Element;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@NullUnmarked
class HtmlReportTest {

    private static final Set<String> ELEMENTS = Set.of(
            ("#root html head meta title style body script a header p h1 h2 h3 h4 strong b bdi span small dl dt dd div ul ol"
                            + " li code time nav main section form label input select option fieldset legend button output"
                            + " table thead tbody tr th td article details summary pre figure figcaption svg line text"
                            + " polyline circle footer em br")
                    .split(" "));

    private static final Set<String> ATTRIBUTES = Set.of(
            ("lang charset http-equiv content name class href id role data-label aria-label aria-labelledby aria-live aria-hidden hidden"
                            + " type autocomplete spellcheck placeholder value checked tabindex scope colspan rowspan title"
                            + " open datetime viewbox x y x1 x2 y1 y2 cx cy r points text-anchor data-area data-status"
                            + " data-severity data-nodes")
                    .split(" "));

    private static Document page(ReportModel reported) {
        return Jsoup.parse(ReportFormat.HTML.render(reported));
    }

    private static Gen<String> hostile() {
        Gen<String> pieces = Gen.of(
                "<script>alert(1)</script>",
                "</style>",
                "</script>",
                "</title>",
                "</pre>",
                "<!--",
                "]]>",
                "\"><img src=x onerror=alert(1)>",
                "' onmouseover='alert(1)",
                "&lt;b&gt;",
                "&#x3c;",
                "\u202egnp",
                "\u0000",
                "\u001b]0;title\u0007",
                "\ud800",
                "`",
                "**",
                "## ",
                "- ",
                "\n",
                "\r\n",
                "```\n",
                "javascript:alert(1)",
                "سلام",
                "z\u0300\u0301\u0302");
        Gen<String> markup = pieces.joined(1, 6);
        return Gen.oneOf(markup, markup, markup, Gen.text(200), Gen.text(200));
    }

    @Test
    void untrustedTextNeverBecomesMarkup() {
        Property.tries(150).forAll(hostile(), evil -> {
            Document page = page(ReportSamples.withText(evil));
            assertThat(page.select("script")).hasSize(1);
            assertThat(page.select("style")).hasSize(1);
            for (Element element : page.getAllElements()) {
                assertThat(ELEMENTS).contains(element.tagName());
                for (Attribute attribute : element.attributes()) {
                    assertThat(ATTRIBUTES).contains(attribute.getKey().toLowerCase(Locale.ROOT));
                    if (attribute.getKey().equals("href")) {
                        assertThat(attribute.getValue()).matches("#[a-z]+\\d*");
                    }
                    if (attribute.getKey().equals("class") || attribute.getKey().equals("id")) {
                        assertThat(attribute.getValue()).matches("[a-z0-9 -]+");
                    }
                }
            }
            String clean = Clean.line(evil, 1000);
            assertThat(page.select("#findings .message").stream().map(Element::wholeText))
                    .isNotEmpty()
                    .allMatch(clean::equals);
            assertThat(page.select("#findings ul.code li").stream().map(Element::wholeText))
                    .isNotEmpty()
                    .allMatch(Clean.line(evil, 400)::equals);
            assertThat(page.select("#findings .step").stream().map(Element::wholeText))
                    .isNotEmpty()
                    .allMatch(Clean.block(evil)::equals);
            assertThat(page.select("#findings .waiver bdi").stream().map(Element::wholeText))
                    .isNotEmpty()
                    .allMatch(Clean.line(evil, 300)::equals);
            assertThat(page.select(".silent span:last-child").stream().map(Element::wholeText))
                    .containsExactly(Clean.line(evil, 4000));
        });
    }

    @Test
    void pageIsSelfContained() {
        for (ReportModel reported : List.of(ReportSamples.reported(), ReportSamples.fleet(30, 20))) {
            Document page = page(reported);
            assertThat(page.select("[src], [srcset], [style], link, iframe, object, embed, base, img"))
                    .isEmpty();
            assertThat(page.select("[href]")).allMatch(link -> link.attr("href").startsWith("#"));
            assertThat(page.select("meta[http-equiv=Content-Security-Policy]").attr("content"))
                    .startsWith("default-src 'none'; style-src 'sha256-")
                    .doesNotContain("unsafe", "http:", "https:", "data:");
            assertThat(page.selectFirst("style").data()).doesNotContain("url(", "@import");
            assertThat(page.selectFirst("script").data())
                    .doesNotContain("innerHTML", "outerHTML", "document.write", "eval(", "fetch(", "XMLHttp");
        }
    }

    @Test
    void everyLinkHasTargetAndEveryIdIsUnique() {
        for (ReportModel reported :
                List.of(ReportSamples.reported(), ReportSamples.fleet(40, 60), ReportSamples.clean())) {
            Document page = page(reported);
            List<String> ids = page.select("[id]").eachAttr("id");
            assertThat(ids).doesNotHaveDuplicates();
            assertThat(Set.copyOf(ids))
                    .containsAll(page.select("a[href]").eachAttr("href").stream()
                            .map(href -> href.substring(1))
                            .collect(Collectors.toSet()));
        }
    }

    @Test
    void headerSummarizesRunAndResult() {
        Document page = page(ReportSamples.reported());
        assertThat(page.select("h1").text())
                .isEqualTo(
                        "7 failures on 3 of 4 nodes and 1 cluster (highest severity: critical); 11 unknown results; 1 of 4 nodes could not be checked");
        assertThat(page.select(".alarm").text()).contains("1 failure has an expired waiver");
        assertThat(page.select("header").text())
                .contains(
                        "Friday 20 November 2026, 04:00:12 UTC",
                        "ops on admin.example.com",
                        "inventories/lab.yml",
                        "all nodes",
                        "20261120T040012Z-7b1e",
                        "c0ffeec0ffee…",
                        "8 failures before waivers, 7 after");
        assertThat(page(ReportSamples.clean()).select("h1").text()).isEqualTo("All applicable checks passed");
    }

    @Test
    void driftIsGroupedByKindOrReportedAsNone() {
        assertThat(page(ReportSamples.reported()).select("#changes h3").eachText())
                .containsExactly(
                        "▲ Newly failing: 4",
                        "▲ Changed: 1",
                        "▲ Unreachable: 1",
                        "▲ Now unknown: 2",
                        "▲ New: 1",
                        "▲ Removed: 1",
                        "▼ Newly fixed: 1",
                        "▼ Accepted: 1");
        assertThat(page(ReportSamples.reported()).select("h3:contains(Newly fixed) + ul .severity"))
                .isEmpty();
        assertThat(page(ReportSamples.reported()).select("h3:contains(Newly failing) + ul .severity"))
                .isNotEmpty();
        assertThat(page(ReportSamples.clean()).select("#changes").text()).contains("no changes");
        assertThat(page(ReportSamples.first()).select("#changes").text()).contains("no earlier run to compare");
    }

    @Test
    void mapShowsEveryNodeAndCheckIncludingClusterFindings() {
        Document few = page(ReportSamples.reported());
        assertThat(few.select("#map th.axis").eachText()).containsExactly("pve1", "pve2", "pve3", "backup1");
        Element links = few.select("#map tbody tr").stream()
                .filter(row -> row.text().startsWith("cluster.links"))
                .findFirst()
                .orElseThrow();
        assertThat(links.select("td").stream().map(Element::text)).containsExactly("fail", "fail", "fail", "");
        assertThat(links.select("a[href^=#f]").eachAttr("href").stream().distinct())
                .hasSize(1);
        Document many = page(ReportSamples.fleet(30, 60));
        assertThat(many.select("#map tbody tr")).hasSize(30);
        assertThat(many.select("#map th.axis")).hasSize(60);
        assertThat(many.select("#map tbody td")).hasSize(30 * 60);
        assertThat(many.select("#map .areas th"))
                .allMatch(head -> head.attr("colspan").equals("5"));
    }

    @Test
    void findingShowsEvidenceFixWaiverAndRationale() {
        Document page = page(ReportSamples.reported());
        Element expiry = page.select(".check").stream()
                .filter(check -> check.text().contains("certificate.expiry"))
                .findFirst()
                .orElseThrow();
        assertThat(expiry.select(".waiver.expired").text())
                .isEqualTo(
                        "Waiver expired. It was valid until 2026-10-31 by Noor Haddad <noor@example.com>: the new CA comes in October");
        assertThat(expiry.select(".case").first().text())
                .contains(
                        "pve1",
                        "Expected required state of certificate.expiry",
                        "Actual current state of certificate.expiry",
                        "/etc/holdfast/certificate.expiry:12: Setting yes",
                        "holdfast fix --checks certificate.expiry -i ",
                        "sshd -t && systemctl reload ssh");
        assertThat(expiry.select("pre").first().wholeText())
                .isEqualTo("# Written by holdfast for the check certificate.expiry.\nPermitRootLogin no\n");
        assertThat(expiry.select(".why").text())
                .contains("is what an attacker tries first", "Proxmox VE Administration Guide, Certificate Management");
        assertThat(page.select("#silent li").eachText())
                .containsExactly("? pve3 unreachable (connect phase): no route to host (10.0.0.13:22)");
    }

    @Test
    void failureIsHeadedByProblemAndPassesShareOneTable() {
        Document page = page(ReportSamples.reported());
        assertThat(page.select("article.check h3").eachText())
                .filteredOn(heading -> heading.matches("(critical|high|medium|low) .*"))
                // A check with several kinds of fault has its message, because these samples have no subjects.
                .contains("medium Not so: Every API token expires", "critical the firewall is off: enable is 0");
        assertThat(page.select("table").stream()
                        .filter(table -> !table.select("tbody.check").isEmpty()))
                .hasSize(1);
        assertThat(page.select("tbody.check tr.case").eachAttr("data-status")).containsOnly("pass", "skip");
    }

    @Test
    void pageCanHaveTitleAndOrganization() {
        Document page = page(ReportSamples.reported()
                .withHeading(new Heading(Optional.of("Hardening <Q4>"), Optional.of("Example & Sons"))));
        assertThat(page.title()).startsWith("Hardening <Q4>: ");
        assertThat(page.select("header .title").text()).isEqualTo("Hardening <Q4>");
        assertThat(page.select("header .brand").text()).isEqualTo("Example & Sons");
    }

    @Test
    void waiversReferencesAndTrendAreTables() {
        Document page = page(ReportSamples.reported());
        assertThat(page.select("#waivers tbody th").eachText())
                .containsExactly("✗ expired", "✓ used", "! unneeded", "! unmatched", "? not evaluated");
        Element guide = page.select(".source").first();
        assertThat(guide.select("h3").text()).isEqualTo("Debian Security Handbook");
        assertThat(guide.select("tbody tr").eachText())
                .containsExactly("2.3 time.synchronized 0 2 0 1", "5.1.20 sshd.root-login ✗ 2 0 0 0");
        assertThat(page.select("#trend polyline")).hasSize(5);
        assertThat(page.select("#trend tbody tr")).hasSize(12);
        assertThat(page(ReportSamples.first()).select("#trend")).isEmpty();
    }

    @Test
    void headersRegionsAndHeadingsAreAccessible() {
        for (ReportModel reported : List.of(ReportSamples.reported(), ReportSamples.fleet(30, 20))) {
            Document page = page(reported);
            assertThat(page.select("th:not([scope])")).isEmpty();
            assertThat(page.select("[role=region]:not([aria-label]):not([aria-labelledby])"))
                    .isEmpty();
            assertThat(page.select("input, select"))
                    .allMatch(control -> control.parents().is("label"));
            int last = 0;
            for (Element heading : page.select("h1, h2, h3, h4, h5, h6")) {
                int level = heading.tagName().charAt(1) - '0';
                assertThat(level).isLessThanOrEqualTo(last + 1);
                last = level;
            }
        }
    }

    /** Node output can be arbitrarily long; the page truncates it and marks the truncation. */
    @Test
    void differencesBetweenInventoryAndClustersAreListed() {
        InventoryComparison found = new InventoryComparison(
                1,
                List.of(new InventoryComparison.NotInInventory(
                        "lab", Optional.empty(), "pve9", List.of("192.0.2.9"), List.of("pve1"))),
                List.of(new InventoryComparison.NotInCluster(
                        "pve7", InventoryComparison.Reason.STANDALONE, "lab", "is standalone")),
                List.of(new InventoryComparison.Unknown("pve8", "no response")));

        assertThat(pageOf(ReportSamples.run().withDiscovery(found))
                        .select("#discovery li")
                        .eachText())
                .containsExactly(
                        "pve9: member of cluster lab at 192.0.2.9, but missing from the inventory (reported by pve1)",
                        "pve7: is standalone",
                        "pve8: cluster membership could not be determined: no response");
        InventoryComparison same = new InventoryComparison(1, List.of(), List.of(), List.of());
        assertThat(pageOf(ReportSamples.run().withDiscovery(same))
                        .select("#discovery p")
                        .text())
                .isEqualTo("The inventory includes every member of 1 cluster.");
    }

    @Test
    void largePageOmitsLaterActionsAndEvidence() {
        Run run = ReportSamples.run();
        AppliedChange change =
                new AppliedChange(List.of(), "/etc/a", "write", "<".repeat(20_000), AppliedChange.State.APPLIED, "");
        List<NodeResult> nodes = run.nodes().stream()
                .map(node -> node.withChanges(Collections.nCopies(160, change)))
                .toList();

        Document page = pageOf(run.with(nodes, run.clusters()));

        assertThat(page.select("#applied h3").eachText()).containsExactly("pve1");
        assertThat(page.select("#applied > p").text()).contains("only the JSON report has the actions on pve2, ");
        assertThat(page.select("#findings").text()).contains("Details omitted to limit the file size");
    }

    private static Document pageOf(Run run) {
        return page(new ReportModel(run, Optional.empty(), List.of(), ReportSamples.checks()));
    }

    @Test
    void hugeTextsAreTruncated() {
        String html = ReportFormat.HTML.render(ReportSamples.withText("\u0000<".repeat(500_000)));
        assertThat(html.length()).isLessThan(6_000_000);
        assertThat(Jsoup.parse(html).select("#findings .message").text()).contains("…");
    }

    @Test
    void samplesCoverEveryStatus() {
        assertThat(ReportSamples.run().findings().map(Finding::status).collect(Collectors.toSet()))
                .containsExactlyInAnyOrder(Finding.Status.values());
    }

    private static Run withBasis(Finding.Status status, Basis basis) {
        Finding finding = FrameworkSamples.finding("site.a", status, "found " + basis.subjects());
        Run sample = ReportSamples.reported().run();
        return new Run(
                sample.id(),
                "scan",
                sample.startedAt(),
                sample.finishedAt(),
                sample.context(),
                List.of("site.a"),
                List.of(FrameworkSamples.node("pve1", "13", FrameworkSamples.with(finding, basis))),
                List.of());
    }

    @Test
    void improvementIsNotRed() {
        Run before = withBasis(Finding.Status.FAIL, Basis.of(List.of("ann", "bob"), List.of(), List.of()));
        Run after = withBasis(Finding.Status.FAIL, Basis.of(List.of("ann"), List.of(), List.of()));

        Document page =
                page(new ReportModel(after, Optional.of(Drift.between(before, after, "")), List.of(), Map.of()));

        assertThat(page.select("#changes .better").text()).contains("Improved");
        assertThat(page.select("#changes").text()).contains("no longer: bob");
        assertThat(page.select(page.select(".actions a").attr("href")).text()).contains("site.a");
    }

    @Test
    void passWithNothingToExamineIsNotGreen() {
        Run run =
                withBasis(Finding.Status.PASS, Basis.of(Optional.of(SkipReason.NOTHING_TO_EXAMINE), Optional.empty()));

        Document page = page(new ReportModel(run, Optional.empty(), List.of(), Map.of()));

        assertThat(page.select("#findings .mark.s").text()).contains("nothing to examine");
        assertThat(page.select("#findings .p, .grid .p")).isEmpty();
    }

    @Test
    void decisionHasTheReasonOfEachNode() {
        Finding failure = FrameworkSamples.finding("site.a", Finding.Status.FAIL, "wrong");
        Run run = FrameworkSamples.run(
                FrameworkSamples.node("pve1", "13", failure.refusedInAdvance("<b> is in use", List.of())),
                FrameworkSamples.node("pve2", "13", failure.refusedInAdvance("no quorum", List.of())));

        assertThat(page(new ReportModel(run, Optional.empty(), List.of(), Map.of()))
                        .select("#findings dd")
                        .text())
                .contains("before holdfast can fix it: <b> is in use", "before holdfast can fix it: no quorum");
    }
}
