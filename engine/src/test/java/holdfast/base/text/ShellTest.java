package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShellTest {

    private static String echoed(String value) throws IOException, InterruptedException {
        return echoed(Shell.quote(value), StandardCharsets.UTF_8);
    }

    private static String echoed(String word, Charset charset) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("/bin/sh", "-c", "printf %s " + word)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), charset);
        assertThat(process.waitFor()).isZero();
        return output;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'", "''", "a'b", "\\", "$(id)", "`id`", "\n", "-n", "%s", "*", "~", "!", "é\u202e"})
    void quotedValueIsLiteral(String value) throws IOException, InterruptedException {
        assertThat(echoed(value)).isEqualTo(value);
    }

    private static Gen<String> awkward() {
        Gen<String> special = Gen.chars("'\"\\$`(){}[]<>|&;*?~!# \t\n-%=").joined(0, 30);
        return Gen.oneOf(
                special, special, special, Gen.chars('\u0001', '\ud7ff').joined(0, 30));
    }

    @Test
    void anyQuotedValueIsLiteral() {
        Property.tries(150).forAll(awkward(), value -> {
            assertThat(echoed(value)).isEqualTo(value);
        });
    }

    private static Gen<String> latin1() {
        return Gen.oneOf(Gen.chars("'\"\\$`% \n-"), Gen.chars('\u0001', '\u00ff'))
                .joined(0, 30);
    }

    @Test
    void latin1ValueRoundTrips() {
        Property.tries(100).forAll(latin1(), value -> {
            assertThat(echoed(Shell.quoteLatin1(value), StandardCharsets.ISO_8859_1))
                    .isEqualTo(value);
        });
    }

    @Test
    void invisibleCharactersAreGeneratedByShell() throws IOException, InterruptedException {
        String name = "stra\u00c3\u009f, \u00c3\u00a0, \u00c3\u00ad, \u00c3\u00b8";
        String word = "'" + Shell.visible(name) + "'";
        assertThat(word).isEqualTo(Clean.line(word)).contains("\u00c3\u00b8");
        assertThat(echoed(word, StandardCharsets.UTF_8)).isEqualTo(name);
    }

    @Test
    void nonLatin1ValueStaysUtf8() throws IOException, InterruptedException {
        assertThat(echoed(Shell.quoteLatin1("\u0142\u00fc"), StandardCharsets.UTF_8))
                .isEqualTo("\u0142\u00fc");
    }

    @Test
    void multipleWordsStaySeparate() throws IOException, InterruptedException {
        List<String> values = List.of("a b", "'", "$x");
        Process process = new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        "printf '%s|' "
                                + values.stream().map(Shell::quote).collect(java.util.stream.Collectors.joining(" ")))
                .start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo("a b|'|$x|");
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void nulIsRejected() {
        assertThatThrownBy(() -> Shell.quote("a\0b")).isInstanceOf(IllegalArgumentException.class);
    }
}
