package holdfast.model.netfilter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

final class JsonTreeTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                " ",
                "null",
                "{\"a\": [1, -2, 4294967295, 18446744073709551615, 0.5, true, false, null, \"x\\n\", {}, []]}",
                "{\"a\": 1, \"a\": {\"b\": 2}}"
            })
    void treeEqualsThatOfTheMapper(String text) {
        assertThat((Object) JsonTree.parse(text)).isEqualTo(JsonMapper.shared().readTree(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{", "[1,", "[1", "{\"a\"", "{\"a\":", "{\"a\": 1", "[}", "{} {}", "{} x", "\"a"})
    void invalidTextIsRejected(String text) {
        assertThatThrownBy(() -> JsonTree.parse(text)).isInstanceOf(JacksonException.class);
    }

    @Test
    void deepNestingIsRejected() {
        assertThatThrownBy(() -> JsonTree.parse("[".repeat(100_000))).isInstanceOf(JacksonException.class);
    }
}
