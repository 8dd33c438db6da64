package holdfast.output.report;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** CSV cells and HTML pages treat any input as plain text. */
final class TablesTest {

    private static final Html TITLE_ONLY =
            new Html("report/title-only.ftlh", List.of("page.css", "access.css"), List.of("access.js"));

    @Test
    void cellIsNeverFormulaAndNeverEscapesQuotes() {
        Property.tries(1000).forAll(Gen.text(), Gen.text(), (one, two) -> {
            String line = new Csv().line(List.of(one, two)).toString();
            Matcher cells = Pattern.compile("\"((?:[^\"]|\"\")*)\",\"((?:[^\"]|\"\")*)\"\r\n")
                    .matcher(line);
            assertThat(cells.matches()).as(line).isTrue();
            for (String cell : List.of(cells.group(1), cells.group(2))) {
                assertThat(cell.strip()).doesNotMatch("(?s)[=+@\\t\\r\uff1d\uff0b\uff0d\uff20-].*");
            }
            assertThat(line.chars().filter(c -> c < ' ')).hasSize(2);
        });
    }

    @Test
    void formulaIsPrefixedAndQuoteIsDoubled() {
        assertThat(new Csv().line(List.of("=1+1", " @ops", "-2", "+3", "a=b", "say \"no\"", "")))
                .hasToString("\"'=1+1\",\"' @ops\",\"'-2\",\"'+3\",\"a=b\",\"say \"\"no\"\"\",\"\"\r\n");
    }

    @Test
    void noTextBecomesMarkup() {
        Property.tries(1000).forAll(Gen.text(), text -> {
            String page = TITLE_ONLY.render(text);
            String inside = page.substring(page.indexOf("<title>") + "<title>".length(), page.indexOf("</title>"));
            assertThat(inside.chars()).noneMatch(Character::isISOControl);
            assertThat(inside).doesNotContain("<", ">", "\"", "'");
            assertThat(inside.replaceAll("&(amp|lt|gt|quot|#39);", "")).doesNotContain("&");
        });
    }

    /** The browser only runs the script and applies the style if these digests match. */
    @Test
    void pageAllowsOnlyItsOwnScriptAndStyle() throws Exception {
        String page = TITLE_ONLY.render("a < b");
        for (String kind : List.of("style", "script")) {
            Matcher body =
                    Pattern.compile("(?s)<%s>(.*?)</%s>".formatted(kind, kind)).matcher(page);
            assertThat(body.find()).isTrue();
            String digest = Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-256")
                            .digest(body.group(1).getBytes(StandardCharsets.UTF_8)));
            assertThat(page).contains(kind + "-src 'sha256-" + digest + "'");
            assertThat(body.find()).as("only one element of each kind").isFalse();
        }
        assertThat(page)
                .contains("default-src 'none'", "<title>a &lt; b</title>")
                .doesNotContain("unsafe-inline", "://");
    }
}
