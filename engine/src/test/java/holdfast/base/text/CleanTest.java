package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class CleanTest {

    private static void isHarmless(String text) {
        assertThat(text.replaceAll("(?<=[^\\x00-\\u058f])[\\u200c\\u200d](?=[^\\x00-\\u058f])", "")
                        .codePoints())
                .allMatch(point -> !Character.isISOControl(point)
                        && Character.getType(point) != Character.FORMAT
                        && Character.getType(point) != Character.SURROGATE
                        && Character.getType(point) != Character.LINE_SEPARATOR
                        && Character.getType(point) != Character.PARAGRAPH_SEPARATOR);
    }

    @Test
    void terminalEscapesBecomeVisible() {
        assertThat(Clean.line("\033[31mred\033]0;title\007\r\n")).isEqualTo("\\x1b[31mred\\x1b]0;title\\x07\\x0d\\x0a");
        assertThat(Clean.line("\u009b31m\u202eback\u200b")).isEqualTo("\\x9b31m\\u{202e}back\\u{200b}");
        assertThat(Clean.line("\ud800")).isEqualTo("\\u{d800}");
    }

    @Test
    void tabbedLinePreservesOnlyTabs() {
        assertThat(Clean.tabbedLine("+\ta\n\r\033")).isEqualTo("+\ta\\x0a\\x0d\\x1b");
    }

    @Test
    void plainTextInAnyLanguageIsUnchanged() {
        assertThat(Clean.line("Zürich 東京 – 100 % ✓ 😀")).isEqualTo("Zürich 東京 – 100 % ✓ 😀");
    }

    @Test
    void joinersAreKeptWhereSpellingRequiresThem() {
        String spelled = "می\u200cشود क्\u200dष 👨\u200d🔧 ❤\ufe0f\u200d🔥";
        assertThat(Clean.line(spelled)).isEqualTo(spelled);
        assertThat(Clean.line("pve\u200c1 \u200dа\u200cb\u200d"))
                .isEqualTo("pve\\u{200c}1 \\u{200d}а\\u{200c}b\\u{200d}");
        assertThat(Clean.line("م\u200c\u200c\u202eم")).isEqualTo("م\\u{200c}\\u{200c}\\u{202e}م");
    }

    @Test
    void blockKeepsLineBreaks() {
        assertThat(Clean.block("a\n\tb\r\n")).isEqualTo("a\n\tb\\x0d\n");
    }

    @Test
    void truncationIsMarkedAndNeverSplitsCharacter() {
        assertThat(Clean.line("abcdef", 4)).isEqualTo("abc…");
        assertThat(Clean.line("abcd", 4)).isEqualTo("abcd");
        assertThat(Clean.line("ab😀😀", 4)).isEqualTo("ab…");
    }

    @Test
    void nothingHarmfulSurvives() {
        Property.tries(1000).forAll(Gen.text(), text -> {
            isHarmless(Clean.line(text));
            isHarmless(Clean.block(text).replace("\n", "").replace("\t", ""));
        });
    }

    @Test
    void nothingHarmfulSurvivesAmongControls() {
        Property.tries(1000).forAll(Gen.chars('\0', '\u00ff').joined(0, 255), text -> {
            isHarmless(Clean.line(text));
        });
    }

    @Test
    void lengthLimitIsEnforced() {
        Property.tries(1000).forAll(Gen.text(), Gen.ints(1, 60), (text, limit) -> {
            String line = Clean.line(text, limit);
            assertThat(line.length()).isLessThanOrEqualTo(limit);
            isHarmless(line);
            assertThat(new String(line.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8))
                    .isEqualTo(line);
        });
    }

    @Test
    void cleaningIsIdempotent() {
        Property.tries(1000).forAll(Gen.text(), text -> {
            assertThat(Clean.line(Clean.line(text))).isEqualTo(Clean.line(text));
        });
    }
}
