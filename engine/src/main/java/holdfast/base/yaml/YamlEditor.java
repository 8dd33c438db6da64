package holdfast.base.yaml;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Edits the entries and list items in the text of a YAML document. Comments and layout are preserved. */
public final class YamlEditor {

    private static final Pattern DOCUMENT_END = Pattern.compile("(?m)^[.]{3}(?=\\s)");

    private YamlEditor() {}

    /** Returns the value below these keys. */
    public static Optional<Value> find(String text, List<String> path) {
        return parse(text).flatMap(document -> find(document, path));
    }

    public static Optional<Value> find(Value document, List<String> path) {
        Optional<Value> value = Optional.of(document);
        for (String key : path) {
            value = value.flatMap(parent -> parent instanceof Value.Mapping map ? map.get(key) : Optional.empty());
        }
        return value;
    }

    /**
     * Adds to the value below these keys, which are created if they are missing.
     *
     * @param text a document with LF line endings
     * @param addition a map or a list in YAML, or a scalar if the value is still empty
     * @return empty if the edit would have any other effect, as with anchors
     */
    public static Optional<String> add(String text, List<String> path, String addition) {
        return add(text, path, addition, /* isFirst= */ false);
    }

    private static Optional<String> add(String text, List<String> path, String addition, boolean isFirst) {
        String complete = text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
        String added = nested(path, addition);
        return parse(added)
                .flatMap(valid -> parse(complete))
                .map(document -> insert(complete, document, path, addition, isFirst))
                .filter(edited -> parse(edited).isPresent() && allLeaves(edited).equals(allLeaves(complete, added)));
    }

    /** Like {@link #add(String, List, String)}, before the present items. */
    public static Optional<String> addFirst(String text, List<String> path, String addition) {
        return add(text, path, addition, /* isFirst= */ true);
    }

    /**
     * Replaces the value below these keys, or adds it.
     *
     * @param value a scalar or a list in YAML
     * @return empty if the edit would have any other effect
     */
    public static Optional<String> set(String text, List<String> path, String value) {
        Value old = find(text, path).orElse(null);
        if (old instanceof Value.Sequence list && parse(value).orElse(null) instanceof Value.Sequence wanted) {
            return setItems(text, path, items(list), items(wanted));
        }
        if (!(old instanceof Value.Scalar scalar) || scalar.isNull()) {
            return add(text, path, value);
        }
        List<Leaf> expected = new ArrayList<>(leaves(nested(path, value)));
        leaves(text).stream().filter(leaf -> !leaf.path().equals(path)).forEach(expected::add);
        return Optional.of(replace(text, scalar, value)).filter(edited -> hasExactly(edited, expected));
    }

    /** The items that stay keep their place and their comments. */
    private static Optional<String> setItems(String text, List<String> path, List<String> old, List<String> wanted) {
        List<String> added = wanted.stream().filter(item -> !old.contains(item)).toList();
        Optional<String> edited =
                added.isEmpty() ? Optional.of(text) : add(text, path, "[" + String.join(", ", added) + "]");
        for (String item : old) {
            if (!wanted.contains(item)) {
                edited = edited.flatMap(present -> removeItem(
                        present, path, items(find(present, path).orElseThrow()).indexOf(item)));
            }
        }
        return edited;
    }

    /** Replaces a scalar of the parsed text with another one in YAML. The caller must verify the result. */
    public static String replace(String text, Value.Scalar old, String value) {
        int start = YamlSpans.start(text, old.where());
        // Keeping the quotes keeps a JSON file valid.
        boolean lacksQuotes =
                text.stripLeading().startsWith("{") && text.startsWith("\"", start) && !value.startsWith("\"");
        return text.substring(0, start)
                + (lacksQuotes ? '"' + value + '"' : value)
                + text.substring(YamlSpans.end(text, old));
    }

    /** Removes an item of the list below these keys; empty if the edit would have any other effect. */
    public static Optional<String> removeItem(String text, List<String> path, int index) {
        if (!(find(text, path).orElse(null) instanceof Value.Sequence list)) {
            return Optional.empty();
        }
        Value item = list.items().get(index);
        String edited = cut(text, list, item.where(), item);
        if (find(edited, path).orElse(null) instanceof Value.Scalar nothing && nothing.isNull()) {
            int at = YamlSpans.start(edited, nothing.where());
            edited = edited.substring(0, at) + " []" + edited.substring(at);
        }
        List<Leaf> expected = new ArrayList<>(leaves(text));
        expected.remove(new Leaf(path, flow(item), /* isItem= */ true));
        return Optional.of(edited).filter(result -> hasExactly(result, expected));
    }

    /** Removes the entry below these keys, and each map above it that this leaves empty; empty if the edit would have any other effect. */
    public static Optional<String> remove(String text, List<String> path) {
        List<String> above = path.subList(0, path.size() - 1);
        if (!(find(text, above).orElse(null) instanceof Value.Mapping map)
                || map.get(path.getLast()).isEmpty()) {
            return Optional.of(text);
        }
        Value.Entry entry = Objects.requireNonNull(map.entries().get(path.getLast()));
        List<Leaf> expected = leaves(text).stream()
                .filter(leaf -> Collections.indexOfSubList(leaf.path(), path) != 0)
                .toList();
        return Optional.of(cut(text, map, entry.where(), entry.value()))
                .filter(edited ->
                        hasExactly(edited, expected) && find(edited, path).isEmpty())
                .map(edited -> removeIfEmpty(edited, above));
    }

    /**
     * Replaces a map in the list below these keys with one that differs only in the values of its own lists. The item is
     * edited in place if possible, and otherwise written again at the end.
     *
     * @return empty if the edit would have any other effect
     */
    public static Optional<String> replaceItem(String text, List<String> path, int index, Value.Mapping wanted) {
        String edited = text;
        for (Map.Entry<String, Value.Entry> field : wanted.entries().entrySet()) {
            edited = withValues(
                    edited, path, index, field.getKey(), items(field.getValue().value()));
        }
        List<Leaf> expected = new ArrayList<>(leaves(text));
        itemAt(text, path, index).ifPresent(old -> expected.remove(new Leaf(path, flow(old), /* isItem= */ true)));
        expected.add(new Leaf(path, flow(wanted), /* isItem= */ true));
        return hasExactly(edited, expected)
                ? Optional.of(edited)
                : add(text, path, "- " + flow(wanted))
                        .flatMap(longer -> removeItem(
                                longer,
                                path,
                                positionOf(
                                        longer, path, itemAt(text, path, index).orElseThrow())));
    }

    /** Returns the index of an equal item in the list below these keys. */
    public static int positionOf(String text, List<String> path, Value item) {
        return items(find(text, path).orElseThrow()).indexOf(flow(item));
    }

    private static Optional<Value> itemAt(String text, List<String> path, int index) {
        return find(text, path).orElse(null) instanceof Value.Sequence list
                ? list.items().stream().skip(index).findFirst()
                : Optional.empty();
    }

    /** Edits one list within an item. The caller must verify the result. */
    private static String withValues(String text, List<String> path, int index, String field, List<String> wanted) {
        Value item = itemAt(text, path, index).orElse(null);
        if (item == null || !(find(item, List.of(field)).orElse(null) instanceof Value.Sequence list)) {
            return text;
        }
        String edited = text;
        // From the end, so that the places of the earlier values stay valid.
        for (Value value : list.items().reversed()) {
            if (!wanted.contains(flow(value))) {
                edited = cut(edited, list, value.where(), value);
            }
        }
        List<String> added =
                wanted.stream().filter(value -> !items(list).contains(value)).toList();
        if (added.isEmpty() || !edited.equals(text)) {
            return edited;
        }
        if (!YamlSpans.isFlow(text, list)) {
            return insert(text, item, List.of(field), "[" + String.join(", ", added) + "]", /* isFirst= */ false);
        }
        int end = list.items().isEmpty()
                ? YamlSpans.start(text, list.where()) + 1
                : YamlSpans.end(text, list.items().getLast());
        return text.substring(0, end)
                + (list.items().isEmpty() ? "" : ", ")
                + String.join(", ", added)
                + text.substring(end);
    }

    /** Removes the entry below these keys if it has no value, and then each map above it that this leaves empty. */
    public static String removeIfEmpty(String text, List<String> path) {
        List<String> above = path.subList(0, Math.max(0, path.size() - 1));
        if (path.isEmpty() || !(find(text, above).orElse(null) instanceof Value.Mapping map)) {
            return text;
        }
        Value.Entry entry = map.entries().get(path.getLast());
        if (entry == null || !(entry.value().isNull() || flow(entry.value()).matches("[\\[{] *[\\]}]"))) {
            return text;
        }
        String edited = cut(text, map, entry.where(), entry.value());
        return hasExactly(edited, leaves(text)) ? removeIfEmpty(edited, above) : text;
    }

    private static String cut(String text, Value parent, SourceLocation from, Value last) {
        int start = YamlSpans.start(text, from);
        int end = Math.max(start, YamlSpans.end(text, last));
        return YamlSpans.isFlow(text, parent)
                ? YamlSpans.cutInFlow(text, start, end)
                : YamlSpans.cutInBlock(text, start, end);
    }

    private static boolean hasExactly(String text, List<Leaf> expected) {
        return parse(text).isPresent()
                && allLeaves(text)
                        .equals(expected.stream().collect(Collectors.groupingBy(leaf -> leaf, Collectors.counting())));
    }

    /** Returns a document in flow style; empty if it is invalid. */
    public static Optional<String> oneLine(String yaml) {
        return parse(yaml).map(YamlEditor::flow);
    }

    /** A scalar or a list item in flow style, and the keys above it. */
    public record Leaf(List<String> path, String value, boolean isItem) {}

    /** Returns the values of a document; none if it is invalid. */
    public static List<Leaf> leaves(String text) {
        return parse(text).stream()
                .flatMap(value -> leavesBelow(List.of(), value))
                .toList();
    }

    /**
     * Moves an entry with its comments below further keys.
     *
     * @param path the entry's keys, at least two
     * @return empty if there is no such entry, or the edit would have any other effect
     */
    public static Optional<String> move(String text, List<String> path, List<String> prefix) {
        List<String> parent = path.subList(0, path.size() - 1);
        if (!(find(text, parent).orElse(null) instanceof Value.Mapping map)
                || map.get(path.getLast()).isEmpty()) {
            return Optional.empty();
        }
        Value.Entry entry = Objects.requireNonNull(map.entries().get(path.getLast()));
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        String moved = path.getLast() + ": " + flow(entry.value());
        if (YamlSpans.isFlow(text, map)) {
            lines = List.of(cut(text, map, entry.where(), entry.value()));
        } else {
            int start = entry.where().line() - 1;
            while (lines.get(start - 1).strip().startsWith("#")) {
                start--;
            }
            List<String> own = lines.subList(start, end(lines, entry.where()));
            moved = String.join("\n", own).indent(1 - entry.where().column());
            own.clear();
            if (map.entries().size() == 1 && lines.get(start - 1).strip().equals(parent.getLast() + ":")) {
                lines.remove(start - 1);
            }
        }
        String remaining = String.join("\n", lines);
        return allLeaves(remaining, nested(parent, moved)).equals(allLeaves(text))
                ? add(remaining, Stream.concat(prefix.stream(), parent.stream()).toList(), moved)
                : Optional.empty();
    }

    /** Returns the text with another key for an entry of a map; empty if the edit would have any other effect. */
    public static Optional<String> rename(String text, List<String> parent, String key, String renamed) {
        if (!(find(text, parent).orElse(null) instanceof Value.Mapping map)
                || map.get(key).isEmpty()
                || map.get(renamed).isPresent()) {
            return Optional.empty();
        }
        SourceLocation at = Objects.requireNonNull(map.entries().get(key)).where();
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        lines.set(
                at.line() - 1,
                lines.get(at.line() - 1)
                        .replaceFirst(
                                "^(.{%d})([\"']?)%s\\2".formatted(at.column() - 1, Pattern.quote(key)),
                                "$1" + Matcher.quoteReplacement(YamlWriter.line(renamed))));
        List<Leaf> expected = new ArrayList<>();
        for (Leaf leaf : leaves(text)) {
            List<String> path = new ArrayList<>(leaf.path());
            if (path.size() > parent.size()
                    && path.subList(0, parent.size()).equals(parent)
                    && path.get(parent.size()).equals(key)) {
                path.set(parent.size(), renamed);
            }
            expected.add(new Leaf(path, leaf.value(), leaf.isItem()));
        }
        return Optional.of(String.join("\n", lines))
                .filter(edited -> leaves(edited).equals(expected));
    }

    private static Map<Leaf, Long> allLeaves(String... documents) {
        return Stream.of(documents)
                .flatMap(text -> leaves(text).stream())
                .collect(Collectors.groupingBy(leaf -> leaf, Collectors.counting()));
    }

    private static String insert(String text, Value document, List<String> path, String addition, boolean isFirst) {
        Value.Entry entry = new Value.Entry(document.where(), document);
        int depth = 0;
        while (depth < path.size()
                && entry.value() instanceof Value.Mapping map
                && map.entries().containsKey(path.get(depth))) {
            entry = map.entries().getOrDefault(path.get(depth), entry);
            depth++;
        }
        String rest = nested(path.subList(depth, path.size()), addition);
        Value added = parse(rest).orElseThrow();
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        SourceLocation at = entry.value().where();
        String line = lines.get(Math.min(at.line(), lines.size()) - 1);
        String head = line.substring(0, Math.min(line.length(), at.column() - 1));
        String tail = line.substring(head.length());
        Matcher empty = Pattern.compile("(?:\\[ *]|\\{ *}|\"\"|'{2}|~|null)?(\\s+#.*|\\s*)")
                .matcher(tail);
        if (depth > 0 && at.line() == entry.where().line() && empty.matches()) {
            lines.set(at.line() - 1, head.stripTrailing() + (isInline(rest) ? " " + rest : "") + empty.group(1));
            if (!isInline(rest)) {
                lines.add(at.line(), indented(rest, entry.where().column() + 1));
            }
        } else if (tail.startsWith("[") || tail.startsWith("{")) {
            String separator = items(entry.value()).isEmpty() || items(added).isEmpty() ? "" : ", ";
            lines.set(
                    at.line() - 1,
                    head
                            + tail.charAt(0)
                            + String.join(", ", items(added))
                            + separator
                            + tail.substring(1).stripLeading());
        } else if (depth == 0) {
            // A new section belongs before the marker that ends the document.
            int end = DOCUMENT_END
                    .matcher(text)
                    .results()
                    .mapToInt(MatchResult::start)
                    .findFirst()
                    .orElse(text.length());
            String body = text.substring(0, end);
            return body + (body.isBlank() ? "" : "\n") + indented(rest, head.length()) + "\n" + text.substring(end);
        } else {
            String block =
                    isInline(rest) ? items(added).stream().map("- "::concat).collect(Collectors.joining("\n")) : rest;
            lines.add(isFirst ? entry.where().line() : end(lines, entry.where()), indented(block, head.length()));
        }
        return String.join("\n", lines);
    }

    /** Returns the number of the last line of a key's value. A list can have the indentation of its key. */
    private static int end(List<String> lines, SourceLocation key) {
        int last = key.line();
        for (int i = last; i < lines.size(); i++) {
            if (lines.get(i).matches(" {%d}(?: +\\S|- ).*".formatted(key.column() - 1))) {
                last = i + 1;
            } else if (!lines.get(i).matches("\\s*(?:#.*)?")) {
                break;
            }
        }
        return last;
    }

    /** Returns a document that has only this value. */
    public static String nested(List<String> path, String value) {
        String text = value.stripTrailing();
        for (String key : path.reversed()) {
            text = YamlWriter.line(key) + (isInline(text) ? ": " + text : ":\n" + indented(text, 2));
        }
        return text;
    }

    private static boolean isInline(String yaml) {
        return yaml.startsWith("[")
                || parse(yaml).filter(Value.Scalar.class::isInstance).isPresent();
    }

    private static String indented(String text, int spaces) {
        return text.indent(spaces).stripTrailing();
    }

    /** Returns the items or entries in flow style. */
    private static List<String> items(Value value) {
        return switch (value) {
            case Value.Sequence list ->
                list.items().stream().map(YamlEditor::flow).toList();
            case Value.Mapping map ->
                map.entries().entrySet().stream()
                        .map(entry -> YamlWriter.line(entry.getKey()) + ": "
                                + flow(entry.getValue().value()))
                        .toList();
            case Value.Scalar scalar -> List.of();
        };
    }

    /** Returns a value on one line. */
    public static String flow(Value value) {
        return value instanceof Value.Scalar scalar
                ? scalar.kind() == Value.Kind.STRING ? YamlWriter.line(scalar.text()) : scalar.text()
                : (value instanceof Value.Sequence ? "[%s]" : "{ %s }").formatted(String.join(", ", items(value)));
    }

    private static Stream<Leaf> leavesBelow(List<String> path, Value value) {
        return switch (value) {
            case Value.Mapping map ->
                map.entries().entrySet().stream()
                        .flatMap(entry -> leavesBelow(
                                Stream.concat(path.stream(), Stream.of(entry.getKey()))
                                        .toList(),
                                entry.getValue().value()));
            case Value.Sequence list -> items(list).stream().map(item -> new Leaf(path, item, /* isItem= */ true));
            case Value.Scalar scalar ->
                scalar.isNull() || scalar.text().isEmpty()
                        ? Stream.empty()
                        : Stream.of(new Leaf(path, flow(scalar), /* isItem= */ false));
        };
    }

    private static Optional<Value> parse(String text) {
        return Yaml.read("text", text, new Problems());
    }
}
