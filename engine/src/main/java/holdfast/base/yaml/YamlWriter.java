package holdfast.base.yaml;

import holdfast.base.text.Clean;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Writes maps, lists, strings, booleans and integers as YAML that {@link Yaml} reads back unchanged. Any string stays
 * one value on one line. A map that contains only scalars and lists of scalars is written on one line.
 */
public final class YamlWriter {

    /** The parser limits keys to 1024 characters, and an escape takes at most ten. */
    private static final int MAX_KEY_LENGTH = 100;

    /** Strings that need no quotes: never a number, a boolean, null or a YAML indicator. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z/][A-Za-z0-9/._@!-]*|\\d{4}-\\d{2}-\\d{2}");

    private static final Pattern RESERVED_WORDS =
            Pattern.compile("true|false|yes|no|on|off|null|y|n", Pattern.CASE_INSENSITIVE);

    private final StringBuilder out = new StringBuilder();

    private final boolean writesFlatMapsOnOneLine;

    private YamlWriter(boolean writesFlatMapsOnOneLine) {
        this.writesFlatMapsOnOneLine = writesFlatMapsOnOneLine;
    }

    /** Returns a map or a list in block style, with each key of a map on its own line. */
    public static String block(Object value) {
        YamlWriter writer = new YamlWriter(/* writesFlatMapsOnOneLine= */ false);
        switch (value) {
            case Map<?, ?> map -> writer.entries(map, "");
            case List<?> list -> list.forEach(item -> writer.item(item, ""));
            default -> throw new IllegalArgumentException("cannot write as a YAML block: " + value.getClass());
        }
        return writer.out.toString();
    }

    /**
     * Returns the document with a trailing newline.
     *
     * @throws IllegalArgumentException for an unsupported type or a key longer than 100 characters
     */
    public static String write(Map<String, ?> document) {
        YamlWriter writer = new YamlWriter(/* writesFlatMapsOnOneLine= */ true);
        if (document.isEmpty()) {
            return "{}\n";
        }
        writer.entries(document, "");
        return writer.out.toString();
    }

    private void entries(Map<?, ?> map, String indent) {
        String before = "";
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            out.append(before).append(key(entry.getKey())).append(':');
            below(entry.getValue(), indent);
            before = indent;
        }
    }

    /** Writes a value after its key or indented below it. */
    private void below(Object value, String indent) {
        switch (value) {
            case Map<?, ?> map
            when !map.isEmpty() && !isFlat(map) -> {
                out.append('\n').append(indent).append("  ");
                entries(map, indent + "  ");
            }
            case List<?> list
            when !list.isEmpty() && !isFlat(list) -> {
                out.append('\n');
                list.forEach(item -> item(item, indent + "  "));
            }
            default -> out.append(' ').append(line(value)).append('\n');
        }
    }

    private void item(Object item, String indent) {
        out.append(indent).append("- ");
        if (item instanceof Map<?, ?> map && !map.isEmpty() && !isFlat(map)) {
            entries(map, indent + "  ");
        } else {
            // Nested lists of maps do not occur in practice, and flow style is still correct for them.
            out.append(line(item)).append('\n');
        }
    }

    private boolean isFlat(Map<?, ?> map) {
        return writesFlatMapsOnOneLine
                && map.values().stream()
                        .allMatch(
                                value -> !(value instanceof Map) && (!(value instanceof List<?> list) || isFlat(list)));
    }

    private static boolean isFlat(List<?> list) {
        return list.stream().noneMatch(item -> item instanceof Map || item instanceof List);
    }

    /** Returns a value on one line. */
    public static String line(Object value) {
        return switch (value) {
            case String text -> text(text);
            case Boolean flag -> flag.toString();
            case Integer number -> number.toString();
            case List<?> list ->
                list.stream().map(YamlWriter::line).collect(java.util.stream.Collectors.joining(", ", "[", "]"));
            case Map<?, ?> map when map.isEmpty() -> "{}";
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .map(entry -> key(entry.getKey()) + ": " + line(entry.getValue()))
                        .collect(java.util.stream.Collectors.joining(", ", "{ ", " }"));
            default -> throw new IllegalArgumentException("cannot write as YAML: " + value.getClass());
        };
    }

    private static String key(Object key) {
        if (!(key instanceof String text) || text.length() > MAX_KEY_LENGTH) {
            throw new IllegalArgumentException(
                    "a key must be a string of at most %d characters".formatted(MAX_KEY_LENGTH));
        }
        return text(text);
    }

    private static String text(String text) {
        if (PLAIN.matcher(text).matches() && !RESERVED_WORDS.matcher(text).matches()) {
            return text;
        }
        StringBuilder quoted = new StringBuilder("\"");
        text.codePoints().forEach(point -> {
            String itself = Character.toString(point);
            if (point == '"' || point == '\\') {
                quoted.append('\\').append(itself);
            } else if (Clean.line(itself).equals(itself)) {
                quoted.append(itself);
            } else if (point < 0x100) {
                quoted.append("\\x%02x".formatted(point));
            } else if (point < 0x10000) {
                quoted.append("\\u%04x".formatted(point));
            } else {
                quoted.append("\\U%08x".formatted(point));
            }
        });
        return quoted.append('"').toString();
    }
}
