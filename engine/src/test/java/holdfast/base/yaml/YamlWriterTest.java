package holdfast.base.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Value.Sequence;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Written YAML is read back unchanged, even with malicious text. */
final class YamlWriterTest {

    @Test
    void documentRoundTrips() {
        Property.tries(200).forAll(documents(), document -> {
            assertThat(plain(read(YamlWriter.write(document)))).isEqualTo(document);
        });
    }

    @Test
    void stringRoundTripsOnOneLine() {
        Property.tries(1000).forAll(texts(), text -> {
            String written = YamlWriter.write(Map.of("k", text));
            assertThat(written.lines()).hasSize(1);
            assertThat(written.codePoints().filter(point -> point != '\n').mapToObj(Character::toString))
                    .allMatch(point -> holdfast.base.text.Clean.line(point).equals(point));
            assertThat(plain(read(written))).isEqualTo(Map.of("k", text));
        });
    }

    @Test
    void mapsOfScalarsAreWrittenOnOneLine() {
        Map<String, Object> user = new LinkedHashMap<>();
        user.put("id", "ci@pve!deploy");
        user.put("expires", "2026-12-31");
        user.put("enabled", false);
        user.put("scope", List.of("/", "/vms/100", "@ops"));
        assertThat(YamlWriter.write(Map.of("access", Map.of("lists", List.of(Map.of("users", List.of(user)))))))
                .isEqualTo("""
                        access:
                          lists:
                            - users:
                                - { id: ci@pve!deploy, expires: 2026-12-31, enabled: false, scope: [/, /vms/100, "@ops"] }
                        """);
    }

    @Test
    void ambiguousStringsAreQuoted() {
        for (String text : List.of(
                "",
                " ",
                "yes",
                "No",
                "~",
                "null",
                "1",
                "0x1f",
                "1.5",
                "- a",
                "a: b",
                "#",
                "*x",
                "&x",
                "!!str x",
                "<<",
                "=",
                "2026-12-31 x",
                "a\nb",
                "\u0000",
                "\u001b[2J",
                "\u202e",
                "\ud83d\ude00",
                "\"",
                "\\",
                "'",
                "{",
                "%TAG",
                "---",
                "on",
                "\ufeff",
                "\u0085",
                "\u2028")) {
            assertThat(plain(read(YamlWriter.write(Map.of("k", List.of(text, text))))))
                    .as(text)
                    .isEqualTo(Map.of("k", List.of(text, text)));
        }
    }

    @Test
    void unsupportedValuesAreRejected() {
        assertThatThrownBy(() -> YamlWriter.write(Map.of("k", 1.5))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> YamlWriter.write(Map.of("k".repeat(101), 1)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static Gen<String> texts() {
        return Gen.oneOf(
                Gen.text(30).filter(YamlWriterTest::wellFormed),
                Gen.chars('\0', '\u007f').joined(0, 30),
                Gen.of("=HYPERLINK(1)", "yes", "- x", "{}", "]", "a: b", "\r\n", "@x", "`", "0o17", "1_000", "1:30"));
    }

    /** A decoder never produces an unpaired surrogate. */
    private static boolean wellFormed(String text) {
        return text.codePoints().noneMatch(point -> point >= 0xd800 && point <= 0xdfff);
    }

    private static Gen<Map<String, Object>> documents() {
        return maps(values(3));
    }

    private static Gen<Object> scalars() {
        return Gen.oneOf(
                texts().map(text -> (Object) text),
                Gen.ints().map(number -> (Object) number),
                Gen.booleans().map(flag -> (Object) flag));
    }

    private static Gen<Object> values(int depth) {
        if (depth == 0) {
            return scalars();
        }
        Gen<Object> deeper = values(depth - 1);
        return Gen.oneOf(
                scalars(),
                deeper.list(0, 3).map(list -> (Object) list),
                maps(deeper).map(map -> (Object) map));
    }

    private static Gen<Map<String, Object>> maps(Gen<Object> values) {
        return texts().list(0, 3).flatMap(keys -> random -> {
            Map<String, Object> map = new LinkedHashMap<>();
            keys.forEach(key -> map.put(key, values.next(random)));
            return map;
        });
    }

    private static Value read(String text) {
        Problems problems = new Problems();
        Value value = Yaml.read("f", text, problems).orElse(null);
        assertThat(problems.list()).as(text).isEmpty();
        return java.util.Objects.requireNonNull(value);
    }

    private static Object plain(Value value) {
        return switch (value) {
            case Mapping map -> {
                Map<String, Object> plain = new LinkedHashMap<>();
                map.entries().forEach((key, entry) -> plain.put(key, plain(entry.value())));
                yield plain;
            }
            case Sequence list -> {
                List<Object> plain = new ArrayList<>();
                list.items().forEach(item -> plain.add(plain(item)));
                yield plain;
            }
            case Scalar scalar ->
                switch (scalar.kind()) {
                    case BOOL -> Boolean.valueOf(scalar.text());
                    case INT -> Integer.valueOf(scalar.text());
                    case STRING -> scalar.text();
                    default -> throw new AssertionError(scalar);
                };
        };
    }
}
