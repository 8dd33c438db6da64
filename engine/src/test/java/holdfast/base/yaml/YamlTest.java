package holdfast.base.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.yaml.Value.Kind;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** YAML parsing is bounded, records the location of each value, and never throws. */
final class YamlTest {

    @Test
    void everyValueHasLocation() {
        Mapping map = (Mapping) read("a: 1\nb:\n  c: yes\n");

        assertThat(map.get("a")).contains(new Scalar(new SourceLocation("f", 1, 4), "1", Kind.INT));
        assertThat(((Mapping) map.get("b").orElseThrow()).get("c"))
                .contains(new Scalar(new SourceLocation("f", 3, 6), "yes", Kind.BOOL));
    }

    @Test
    void mergeKeysAreAppliedAndOwnKeysWin() {
        Mapping map = (Mapping) read("base: &b {x: 1, y: 2}\nmore:\n  <<: *b\n  y: 3\n");

        Mapping more = (Mapping) map.get("more").orElseThrow();
        assertThat(text(more, "x")).isEqualTo("1");
        assertThat(text(more, "y")).isEqualTo("3");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`a:\\n\\tb: 1` | `f:2:1: tabs are not allowed here: YAML requires spaces`",
                "`a: 1\\na: 2` | `f:2:1: duplicate key \"a\": first defined on line 1`",
                "`a: b: c` | `f:1:5: unexpected second \": \" on this line: quote the value, start a new line, or reduce the indentation`",
                "`a: !!python/object:os.system x` | `f:1:4: the tag !!python/object:os.system is not supported: remove it`",
                "`a: !!javax.script.ScriptEngineManager [1]` | `f:1:4: the tag !!javax.script.ScriptEngineManager is not supported: remove it`",
                "`--- 1\\n--- 2` | `f:2:1: only one YAML document is allowed: remove the \"---\" that starts a second one`",
                "`&a [*a]` | `f:1:1: recursive aliases are not allowed`",
                "`a: *nobody` | `f:1:4: undefined alias nobody`",
                "`? [1]\\n: 2` | `f:1:3: a key must be plain text, not a list or map`",
                "`<<: 1` | `f:1:5: \"<<\" can only merge maps, not an integer`",
                "`a: \\0` | `f:1:4: the character U+0000 is not allowed in YAML`",
            })
    void syntaxErrorHasOneClearMessage(String yaml, String message) {
        assertThat(problems(yaml.replace("\\n", "\n").replace("\\t", "\t").replace("\\0", "\0")))
                .isEqualTo(message);
    }

    @Test
    void aliasBombIsRejectedWithOneMessage() {
        StringBuilder bomb = new StringBuilder("a0: &a0 [x,x,x,x,x,x,x,x,x]\n");
        for (int i = 1; i < 12; i++) {
            bomb.append("a%d: &a%d [%s]\n"
                    .formatted(
                            i,
                            i,
                            String.join(
                                    ",",
                                    List.of(("*a" + (i - 1) + ",").repeat(9).split(",")))));
        }

        assertThat(problems(bomb.toString()))
                .isEqualTo(
                        "f: the aliases in this document expand to more than 200000 values: replace them with explicit values");
    }

    @Test
    void depthAndLengthAreBounded() {
        assertThat(problems("[".repeat(5000))).isEqualTo("f: nested deeper than 40 levels");
        assertThat(problems("#".repeat(Yaml.MAX_LENGTH + 1))).startsWith("f: longer than 1048576 characters");
    }

    @Test
    void syntaxErrorShowsANoBreakSpace() {
        Problems found = new Problems();
        Yaml.read("f", "a:\n  x:\u00a01\n  y: 2\n", found);

        assertThat(found.list()).singleElement().asString().contains("f:3:", "has the character \\xa0");
    }

    @Test
    void onlyTextFilesWithinLimitAreRead(@TempDir Path dir) throws Exception {
        Path large = Files.writeString(dir.resolve("large"), "#".repeat(Yaml.MAX_LENGTH + 1));
        Path binary = Files.write(dir.resolve("binary"), new byte[] {(byte) 0xff, (byte) 0xfe, 0});

        assertThat(file(large)).endsWith("large: larger than 1048576 bytes: split the file");
        assertThat(file(binary)).endsWith("binary:1:1: invalid UTF-16LE at byte value 00; save the file as UTF-8");
        assertThat(file(dir.resolve("missing"))).endsWith("missing: no such file");
        assertThat(file(dir)).endsWith(": not a regular file");
        assertThat(file(Path.of("/dev/zero"))).isEqualTo("/dev/zero: not a regular file");
    }

    @Test
    void ansibleTagsAreKeptAsText() {
        Mapping map = (Mapping) read("a: !vault |\n  $ANSIBLE_VAULT;1.1\nb: !unsafe '{{ x }}'\n");

        assertThat(map.get("a").orElseThrow().what()).isEqualTo("an encrypted value (!vault)");
        assertThat(text(map, "b")).isEqualTo("{{ x }}");
    }

    @Test
    void jsonHasLocationsAndErrors() {
        Problems problems = new Problems();

        assertThat(Json.read("j", "{\"a\": [1, true, null, \"x\"]}", problems)).hasValueSatisfying(value -> {
            Value list = ((Mapping) value).get("a").orElseThrow();
            assertThat(list.where()).isEqualTo(new SourceLocation("j", 1, 7));
        });
        assertThat(problems.list()).isEmpty();
        assertThat(Json.read("j", "{\"a\": 1, \"a\": 2}", problems)).isEmpty();
        assertThat(Json.read("j", "{\"a\": ", problems)).isEmpty();
        assertThat(Json.read("j", "[".repeat(100), problems)).isEmpty();
        assertThat(problems.list()).hasSize(3);
        assertThat(problems.list().getFirst()).hasToString("j:1:10: duplicate key \"a\"");
    }

    @Test
    void arbitraryTextNeverThrows() {
        Property.tries(2000).forAll(yamlish(), text -> {
            Problems problems = new Problems();
            assertThatCode(() -> {
                        Optional<Value> value = Yaml.read("f", text, problems);
                        assertThat(value.isPresent()).isEqualTo(problems.isEmpty());
                    })
                    .doesNotThrowAnyException();
            assertThatCode(() -> Json.read("f", text, new Problems())).doesNotThrowAnyException();
        });
    }

    private static Gen<String> yamlish() {
        Gen<String> pieces = Gen.of(
                "a",
                "b: ",
                "- ",
                "\n",
                "  ",
                "{",
                "}",
                "[",
                "]",
                ",",
                "&x ",
                "*x",
                "!!str ",
                "!vault ",
                "'",
                "\"",
                "|\n",
                "\t",
                "? ",
                ": ",
                "#",
                "%YAML 9.9999999999\n",
                "---\n",
                "...\n",
                "<<: ",
                "\\x",
                "\\U00110000",
                "\u0000",
                "\ud800",
                "\uFEFF",
                "~",
                "1",
                "é");
        return Gen.oneOf(pieces.joined(0, 40), Gen.text(60));
    }

    private static String text(Mapping map, String key) {
        return ((Scalar) map.get(key).orElseThrow()).text();
    }

    private static Value read(String text) {
        Problems problems = new Problems();
        Optional<Value> value = Yaml.read("f", text, problems);
        assertThat(problems.list()).isEmpty();
        return value.orElseThrow();
    }

    private static String problems(String text) {
        Problems problems = new Problems();
        assertThat(Yaml.read("f", text, problems)).isEmpty();
        return shown(problems);
    }

    private static String file(Path path) {
        Problems problems = new Problems();
        assertThat(TextFile.read(path, problems)).isEmpty();
        return shown(problems);
    }

    private static String shown(Problems problems) {
        return problems.list().stream().map(Problem::toString).collect(Collectors.joining("\n"));
    }

    @Test
    void mergeConflictIsReportedAtItsFirstMarker() {
        Problems found = new Problems();
        Yaml.read("p", "a: 1\n<<<<<<< HEAD\nb: 2\n=======\nb: 3\n>>>>>>> main\n", found);
        assertThatThrownBy(found::throwIfAny).hasMessageContaining("p:2:1: unresolved merge conflict");
    }
}
