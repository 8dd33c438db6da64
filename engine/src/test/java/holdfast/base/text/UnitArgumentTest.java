package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** systemd parses any quoted value back into exactly that one argument. */
final class UnitArgumentTest {

    private static Gen<String> arguments() {
        return Gen.chars(" \"'\\%$;#{}=/@,.:-_~*?!&|<>()abcdnhs019é日")
                .joined(0, 40)
                .filter(text -> !text.equals(";"));
    }

    @Test
    void argumentRoundTrips() {
        Property.tries(1000).forAll(arguments(), value -> {
            assertThat(read(new UnitArgument(value).text())).isEqualTo(value);
        });
    }

    @Test
    void onlyCredentialSpecifierIsExpanded() {
        Property.tries(1000).forAll(arguments(), value -> {
            String text = new UnitArgument(value, Optional.of("ssh-key")).text();
            assertThat(read(text)).isEqualTo(value + "/run/credentials/x/ssh-key");
        });
    }

    /**
     * Parses as described in systemd.service(5) and systemd.unit(5): quotes and backslashes, then specifiers, then
     * variables, each in one pass.
     */
    private static String read(String text) {
        StringBuilder unquoted = new StringBuilder();
        if (text.startsWith("\"")) {
            assertThat(text).endsWith("\"").hasSizeGreaterThan(1);
            int at = 1;
            while (at < text.length() - 1) {
                assertThat(text.charAt(at)).isNotEqualTo('"');
                if (text.charAt(at) == '\\') {
                    at++;
                    assertThat(text.charAt(at)).isIn('\\', '"');
                }
                unquoted.append(text.charAt(at));
                at++;
            }
        } else {
            assertThat(text).doesNotContain(" ", "\"", "'", "\\", ";", "#").isNotEmpty();
            unquoted.append(text);
        }
        String expanded = pairs(unquoted.toString(), '%', 'd', "/run/credentials/x");
        return pairs(expanded, '$', '\0', "");
    }

    private static String pairs(String text, char sign, char specifier, String value) {
        StringBuilder read = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            if (text.charAt(at) != sign) {
                read.append(text.charAt(at));
                at++;
                continue;
            }
            assertThat(at + 1).isLessThan(text.length());
            if (text.charAt(at + 1) == specifier) {
                read.append(value);
            } else {
                assertThat(text.charAt(at + 1)).isEqualTo(sign);
                read.append(sign);
            }
            at += 2;
        }
        return read.toString();
    }
}
