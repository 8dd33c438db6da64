package holdfast.output.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests the HTML report in a real browser. {@code -Dshots=DIRECTORY} saves screenshots for review. */
@Tag("chromium")
@Timeout(120)
class HtmlReportBrowserTest {

    // Chromium's last processes may still be writing after the tests end.
    @TempDir(cleanup = CleanupMode.NEVER)
    static Path home;

    private static Chromium chromium;

    @BeforeAll
    static void start() throws Exception {
        chromium = Chromium.started(home);
    }

    @AfterAll
    static void stop() {
        if (chromium != null) {
            chromium.close();
        }
    }

    @BeforeEach
    void resetBrowser() throws Exception {
        chromium.size(1280, 900);
        chromium.colorScheme("light");
        chromium.scripts(true);
    }

    @AfterEach
    void assertNoErrorsOrNetworkRequests() {
        assertThat(chromium.errors()).isEmpty();
        assertThat(chromium.requests()).allMatch(address -> address.startsWith("file:"));
    }

    private static URI file(ReportModel reported, String name) throws Exception {
        Path file = home.resolve(name + ".html");
        Files.writeString(file, ReportFormat.HTML.render(reported));
        return file.toUri();
    }

    private static void shot(String name, boolean fullPage) throws Exception {
        String directory = System.getProperty("shots", "");
        if (!directory.isEmpty()) {
            Files.write(Path.of(directory, name + ".png"), chromium.screenshot(fullPage));
        }
    }

    private static List<String> texts(String selector) throws Exception {
        return chromium.evaluate("Array.from(document.querySelectorAll(%s)).map(e => e.textContent)"
                        .formatted(Chromium.quoted(selector)))
                .valueStream()
                .map(text -> text.asString(""))
                .toList();
    }

    private static long visible(String selector) throws Exception {
        return chromium.evaluate("Array.from(document.querySelectorAll(%s)).filter(e => e.checkVisibility()).length"
                        .formatted(Chromium.quoted(selector)))
                .asLong();
    }

    @Test
    void pageShowsSummaryMapAndFindings() throws Exception {
        chromium.open(file(ReportSamples.reported(), "sample"));
        assertThat(texts("h1").get(0)).contains("failures").contains("critical");
        assertThat(visible("#map td > a")).isEqualTo(4 * 9 + 3 * 3);
        assertThat(visible(".check")).as("passed checks are collapsed").isEqualTo(9);
        assertThat(visible("#filter")).isEqualTo(1);
        shot("desktop-light", true);
    }

    @Test
    void cellLeadsToItsFindingByKeyboard() throws Exception {
        chromium.open(file(ReportSamples.reported(), "sample"));
        chromium.tabTo("#map td > a");
        String first = chromium.evaluate("document.activeElement.title").asString("");
        // The most severe failure comes first.
        assertThat(first).matches("pve1: \\S+ \\(critical\\).*: fail");
        String check = first.replaceFirst("pve1: (\\S+) .*", "$1");
        chromium.press("ArrowRight");
        chromium.press("ArrowDown");
        assertThat(chromium.evaluate("document.activeElement.title").asString(""))
                .startsWith("pve2: ")
                .doesNotContain(check);
        chromium.press("Home");
        chromium.press("ArrowUp");
        chromium.press("Enter");
        chromium.await("location.hash.startsWith('#f') && document.activeElement.id === location.hash.slice(1)");
        assertThat(chromium.evaluate("document.activeElement.closest('.check').textContent")
                        .asString(""))
                .contains(check);
        // The map is a single tab stop, so the next Tab leaves it.
        chromium.tabTo("summary");
    }

    @Test
    void cellLeadsToItsFindingWhenNodesAreRows() throws Exception {
        chromium.open(file(ReportSamples.fleet(30, 60), "fleet30"));
        chromium.evaluate("document.querySelector('#map td.p').click(); true");
        chromium.await("location.hash.startsWith('#f') && document.activeElement.id === location.hash.slice(1)");
        assertThat(visible(".quiet .case")).isPositive();
        chromium.evaluate("document.querySelector('#map td > a').focus(); true");
        chromium.press("ArrowDown");
        assertThat(chromium.evaluate("document.activeElement.title").asString(""))
                .matches("pve00.*: (fail|unknown|waived)");
    }

    @Test
    void searchFiltersFindingsAndMapAndShowsCount() throws Exception {
        chromium.open(file(ReportSamples.reported(), "sample"));
        chromium.tabTo("#q");
        chromium.type("one link");
        chromium.await("location.hash === '#q=one+link'");
        assertThat(texts(".check:not([hidden]) > h3 + p code")).containsExactly("cluster.links");
        assertThat(texts("#count").get(0)).startsWith("1 of ").contains("3 of 4 nodes");
        assertThat(visible("#map tbody tr:not(.area)")).isEqualTo(1);
        assertThat(chromium.evaluate("document.getElementById('count').getAttribute('aria-live')")
                        .asString(""))
                .isEqualTo("polite");
    }

    @Test
    void filtersAreOperableByKeyboard() throws Exception {
        chromium.open(file(ReportSamples.reported(), "sample"));
        chromium.tabTo("#node");
        chromium.type("pve1");
        chromium.tabTo("#area");
        chromium.type("");
        chromium.evaluate("document.getElementById('area').value = 'sshd';"
                + "document.getElementById('area').dispatchEvent(new Event('input', { bubbles: true })); true");
        chromium.tabTo("input[name=status][value=pass]");
        chromium.press("Space");
        chromium.await("location.hash.includes('status=')");
        assertThat(chromium.evaluate("location.hash").asString(""))
                .isEqualTo("#node=pve1&area=sshd&status=fail%2Cunknown%2Cwaived%2Cskip");
        assertThat(visible("#map th.axis")).isEqualTo(1);
        assertThat(visible("#map tbody tr:not(.area)")).isEqualTo(1);
        assertThat(texts(".check:not([hidden]) > h3 + p code")).containsExactly("sshd.root-login");
        chromium.tabTo("button[type=reset]");
        chromium.press("Enter");
        chromium.await("location.hash === ''");
        assertThat(visible(".check")).as("passed checks are collapsed").isEqualTo(9);
        assertThat(visible("#map th.axis")).isEqualTo(4);
    }

    @Test
    void urlRestoresFilter() throws Exception {
        URI page = file(ReportSamples.reported(), "sample");
        chromium.open(URI.create(page + "#q=grafana&severity=medium"));
        assertThat(texts(".check:not([hidden]) > h3 + p code")).containsExactly("access.token-expiry");
        assertThat(chromium.evaluate("document.getElementById('q').value").asString(""))
                .isEqualTo("grafana");
        assertThat(chromium.evaluate("document.querySelector('input[value=high]').checked")
                        .asBoolean(true))
                .isFalse();
    }

    @Test
    void urlOfCollapsedFindingExpandsIt() throws Exception {
        URI page = file(ReportSamples.reported(), "sample");
        chromium.open(page);
        String id =
                chromium.evaluate("document.querySelector('.quiet .case').id").asString("");
        assertThat(visible("#" + id)).isZero();
        chromium.open(URI.create(page + "#" + id));
        assertThat(visible("#" + id)).isEqualTo(1);
    }

    /** On a phone, each table row is a card whose cells are labeled with their column name. */
    @Test
    void noColumnIsHiddenOnPhone() throws Exception {
        chromium.size(360, 740);
        chromium.open(file(ReportSamples.reported(), "sample"));
        chromium.evaluate("document.querySelectorAll('details').forEach(d => { d.open = true; }); true");
        assertThat(chromium.evaluate("Array.from(document.querySelectorAll('.scroll:not(.map)'))"
                                + ".filter(box => box.scrollWidth > box.clientWidth + 1).length")
                        .asInt())
                .isZero();
        assertThat(chromium.evaluate("getComputedStyle(document.querySelector('#waivers td'), '::before').content")
                        .asString(""))
                .contains("Check");
    }

    /** A large fleet initially shows only the problems; one click shows the rest. */
    @Test
    void largeFleetInitiallyShowsOnlyProblems() throws Exception {
        chromium.open(file(ReportSamples.fleet(60, 60), "fleet60"));
        long narrow = visible("#map th.axis");
        assertThat(texts("#count").get(0)).contains(" of ");
        assertThat(visible(".passing")).isZero();
        chromium.tabTo("input[name=status][value=pass]");
        chromium.press("Space");
        chromium.await("location.hash.includes('status=')");
        assertThat(visible("#map th.axis")).isGreaterThanOrEqualTo(narrow);
        assertThat(visible(".quiet")).isPositive();
    }

    @Test
    void pageDoesNotScrollHorizontallyOnPhone() throws Exception {
        for (ReportModel reported : List.of(
                ReportSamples.reported(),
                ReportSamples.fleet(30, 60),
                ReportSamples.withText("x".repeat(3_000)),
                ReportSamples.withText("W W ".repeat(700)))) {
            chromium.size(320, 640);
            chromium.open(file(reported, "phone"));
            // Expand everything, because collapsed content has no width.
            chromium.evaluate("document.querySelectorAll('details').forEach(d => { d.open = true; }); true");
            assertThat(chromium.evaluate("document.documentElement.scrollWidth").asInt())
                    .isEqualTo(320);
        }
        chromium.open(file(ReportSamples.reported(), "sample"));
        shot("phone", true);
        chromium.open(file(ReportSamples.fleet(30, 60), "fleet30"));
        shot("phone-30", false);
    }

    @Test
    void darkModeIsDark() throws Exception {
        String background = "getComputedStyle(document.body).backgroundColor";
        chromium.open(file(ReportSamples.reported(), "sample"));
        String light = chromium.evaluate(background).asString("");
        chromium.colorScheme("dark");
        String dark = chromium.evaluate(background).asString("");
        assertThat(light).isEqualTo("rgb(255, 255, 255)");
        assertThat(dark).isEqualTo("rgb(15, 19, 24)");
        shot("desktop-dark", true);
    }

    @Test
    void textHasSufficientContrastInBothModes() throws Exception {
        chromium.open(file(ReportSamples.reported(), "sample"));
        for (String scheme : List.of("light", "dark")) {
            chromium.colorScheme(scheme);
            // WCAG 2.2, 1.4.3: 4.5 to 1.
            assertThat(chromium.evaluate(CONTRAST).valueStream().map(Object::toString))
                    .isEmpty();
        }
    }

    /** Finds text whose contrast with its background is below 4.5 (WCAG 2.2, relative luminance). */
    private static final String CONTRAST = """
            (() => {
              const parse = c => { const m = c.match(/[\\d.]+/g).map(Number); return m.length === 4 ? m : [...m, 1]; };
              const lum = c => { const f = c.slice(0, 3).map(v => { v /= 255; return v <= .04045 ? v / 12.92 : ((v + .055) / 1.055) ** 2.4; });
                return .2126 * f[0] + .7152 * f[1] + .0722 * f[2]; };
              const ground = e => { for (; e; e = e.parentElement) { const c = parse(getComputedStyle(e).backgroundColor); if (c[3] === 1) return c; } return [255, 255, 255, 1]; };
              const bad = [];
              document.querySelectorAll('details').forEach(d => { d.open = true; });
              document.querySelectorAll('main *, header *').forEach(e => {
                if (!Array.from(e.childNodes).some(n => n.nodeType === 3 && n.data.trim())) return;
                if (!e.getClientRects().length || e.closest('svg')) return;
                const a = lum(parse(getComputedStyle(e).color)), b = lum(ground(e));
                const ratio = (Math.max(a, b) + .05) / (Math.min(a, b) + .05);
                if (ratio < 4.5) bad.push(e.tagName + '.' + e.className + ' ' + ratio.toFixed(2));
              });
              return Array.from(new Set(bad));
            })()""";

    @Test
    void maliciousInputIsRenderedAsText() throws Exception {
        String evil = "<script>document.title='owned'</script><img src=x onerror=\"document.title='owned'\">"
                + "</style></title></svg>\"' onfocus='document.title=1' \u0000\u001b[31m\u202egnp.exe";
        chromium.open(file(ReportSamples.withText(evil), "hostile"));
        chromium.evaluate("document.querySelectorAll('details').forEach(d => { d.open = true; }); true");
        assertThat(chromium.evaluate("document.title").asString("")).startsWith("holdfast: ");
        assertThat(visible("img, iframe, object, embed")).isZero();
        assertThat(chromium.evaluate("document.scripts.length").asInt()).isEqualTo(1);
        assertThat(texts("#findings .message").get(0))
                .contains("<script>document.title='owned'</script>")
                .contains("\\x00\\x1b[31m\\u{202e}gnp.exe");
        chromium.tabTo("#q");
        chromium.type("<script>");
        chromium.await("location.hash.startsWith('#q=')");
        assertThat(visible(".case")).isPositive();
        shot("hostile", false);
    }

    @Test
    void allContentIsVisibleWithoutJavaScript() throws Exception {
        URI page = file(ReportSamples.reported(), "sample");
        chromium.scripts(false);
        chromium.open(page);
        // The page's own scripts are disabled; DevTools can still evaluate expressions.
        assertThat(visible("#filter")).isZero();
        assertThat(visible(".quiet .case")).isPositive();
        assertThat(visible(".why p")).isPositive();
        assertThat(chromium.evaluate("document.querySelector('#map td > a').tabIndex")
                        .asInt())
                .isZero();
    }

    @Test
    void printShowsMapAndDetailsButNoControls() throws Exception {
        chromium.colorScheme("dark");
        chromium.open(file(ReportSamples.reported(), "sample"));
        byte[] pdf = chromium.pdf();
        assertThat(new String(pdf, 0, 5, StandardCharsets.US_ASCII)).isEqualTo("%PDF-");
        String directory = System.getProperty("shots", "");
        if (!directory.isEmpty()) {
            Files.write(Path.of(directory, "print.pdf"), pdf);
            chromium.open(file(ReportSamples.fleet(60, 60), "fleet60"));
            Files.write(Path.of(directory, "print60.pdf"), chromium.pdf());
        }
        assertThat(pdf.length).isGreaterThan(50_000);
        chromium.open(file(ReportSamples.reported(), "sample"));
        assertThat(visible(".why p")).isZero();
        chromium.emulatePrint();
        assertThat(visible("#filter, nav")).isZero();
        assertThat(visible("#map td > a")).isEqualTo(4 * 9 + 3 * 3);
        assertThat(visible("#findings .message")).isPositive();
        assertThat(visible(".why p")).isZero();
        assertThat(chromium.evaluate("getComputedStyle(document.body).color").asString(""))
                .isEqualTo("rgb(0, 0, 0)");
    }

    @Test
    @Tag("exhaustive")
    void thousandNodesLoadAndCanBeFiltered() throws Exception {
        ReportModel reported = ReportSamples.fleet(1_000, 60);
        String html = ReportFormat.HTML.render(reported);
        Path file = home.resolve("thousand.html");
        Files.writeString(file, html);
        chromium.open(file.toUri());
        assertThat(visible("#map tbody tr")).isEqualTo(1_000);
        shot("thousand", false);
        chromium.tabTo("#node");
        chromium.type("pve0017");
        chromium.await("location.hash === '#node=pve0017'");
        assertThat(visible("#map tbody tr")).isEqualTo(1);
        assertThat(html.length()).isLessThan(15_000_000);
        chromium.evaluate("document.getElementById('map').scrollIntoView(); true");
        shot("thousand-filtered", false);
    }
}
