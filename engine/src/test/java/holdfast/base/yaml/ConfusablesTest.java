package holdfast.base.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Look-alike characters copied from a web page are reported instead of being misinterpreted. */
final class ConfusablesTest {

    private final Problems problems = new Problems();

    private String messages() {
        return problems.list().stream().map(Problem::toString).collect(Collectors.joining("\n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`a:\\n  pve1:_\\n    x: 1` | `f:2:8: a no-break space after the colon`",
                "`a:\\n  pve1:\\n    x:_1` | `f:3:7: a no-break space after the colon`",
                "`a:\\n  pve1:\\n    x:_1\\n    y: 2` | `f:3:7: a no-break space after the colon`",
                "`a:\\n__b: 1` | `f:2:1: a no-break space at the start of the line`",
                "`a: 1\\nb_: 2` | `f:2:2: a no-break space after the name`",
                "`a: {b:_1}` | `f:1:7: a no-break space after the colon`",
                "`a:\\n  - b:_1` | `f:2:7: a no-break space after the colon`",
                "`a: “b: c”` | `f:1:4: the typographic quote “ does not start a string: use \" or '`",
            })
    void lookAlikeSpaceOrQuoteIsReported(String text, String message) {
        assertThat(Yaml.read("f", text.replace("\\n", "\n").replace('_', '\u00a0'), problems))
                .isEmpty();
        assertThat(messages()).startsWith(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`a: Attention_!` | Attention_!",
                "`a: Note:_rien` | Note:_rien",
                "`a: ops_` | ops",
                "`a: _ops` | ops",
                "`a: \"b:_c\"` | `b:_c`",
                "`a: “b”` | “b”",
            })
    void lookAlikesInValueAreOrdinaryText(String text, String value) {
        Value.Mapping map = (Value.Mapping)
                Yaml.read("f", text.replace('_', '\u00a0'), problems).orElseThrow(() -> new AssertionError(messages()));
        assertThat(((Value.Scalar) map.get("a").orElseThrow()).text()).isEqualTo(value.replace('_', '\u00a0'));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`_pve1` | 0 | at the start of the line",
                "`pve1_ansible_user=ops` | 4 | after the name",
                "`pve1 a=1_b=2` | 8 | between two words",
                "`a_= 1` | 1 | after the name",
                "`a =_1` | 3 | after the =",
                "`[pve]_` | 5 | after the name",
            })
    void lookAlikesInIniFileAreReported(String line, int column, String message) {
        assertThat(Confusables.inIni(line.replace('_', '\u00a0')))
                .hasValueSatisfying(found -> assertThat(found.column()).isEqualTo(column))
                .hasValueSatisfying(found -> assertThat(found.message()).contains("no-break space", message));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {"a=Achtung:_heiß", "`pve1 a=\"x_b=1\"`", "`pve1 a=b # c_d=e`"})
    void iniValueCanContainLookAlikes(String line) {
        assertThat(Confusables.inIni(line.replace('_', '\u00a0'))).isEmpty();
    }
}
