package holdfast.base.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class YamlEditorTest {

    private static final List<String> PATH = List.of("a", "b");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '# c'                         | '# c;;a:;  b: [x];'
            'a:  # c;z: 1'                | 'a:  # c;  b: [x];z: 1;'
            'a:;    c: 1;;# c;z: 1'       | 'a:;    c: 1;    b: [x];;# c;z: 1;'
            'a:;  b:;  - w # c;  c: 1'    | 'a:;  b:;  - w # c;  - x;  c: 1;'
            'a:;  b: [] # c'              | 'a:;  b: [x] # c;'
            'a:;  b: [w] # c'             | 'a:;  b: [x, w] # c;'
            'a: {c: 1}'                   | 'a: {b: [x], c: 1};'
            '---;{z: 1}'                  | '---;{a: { b: [x] }, z: 1};'
            """)
    void additionKeepsLayoutAndComments(String before, String after) {
        assertThat(YamlEditor.add(before.replace(';', '\n'), PATH, "[x]")).contains(after.replace(';', '\n'));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"z: &list [w]\na:\n  b: *list", "z: &map\n  b: [w]\na: *map", "a: text", "a:\n  b: 1", "a: ["})
    void editWithAnotherEffectIsRefused(String before) {
        assertThat(YamlEditor.add(before, PATH, "[x]")).isEmpty();
    }

    @Test
    void movedEntryKeepsItsComments() {
        assertThat(YamlEditor.move("a:\n  b: 1\n", PATH, List.of("z"))).contains("z:\n  a:\n    b: 1\n");
        assertThat(YamlEditor.move("a:\n  # why\n  b:\n  - x # who\n  c: 1\n", PATH, List.of("z")))
                .contains("a:\n  c: 1\n\nz:\n  a:\n    # why\n    b:\n    - x # who\n");
        assertThat(YamlEditor.move("a: {b: [x], c: 1} # why\n", PATH, List.of("z")))
                .contains("a: {c: 1} # why\n\nz:\n  a:\n    b: [x]\n");
        assertThat(YamlEditor.move("a:\n  b: &list [x]\n  c: *list\n", PATH, List.of("z")))
                .isEmpty();
    }

    @Test
    void onlyEmptyScalarIsReplaced() {
        assertThat(YamlEditor.add("a:\n  b: \"\"\n", PATH, "x")).contains("a:\n  b: x\n");
        assertThat(YamlEditor.add("a:\n  b: w\n", PATH, "x")).isEmpty();
    }
}
