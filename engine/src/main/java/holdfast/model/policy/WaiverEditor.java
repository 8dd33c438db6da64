package holdfast.model.policy;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Yaml;
import holdfast.base.yaml.YamlWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Adds a waiver to the text of a policy file. It only inserts text, so comments and layout are preserved. */
public final class WaiverEditor {

    private static final String KEY = "waivers";

    private WaiverEditor() {}

    /** Returns the waiver as the YAML of a policy that has nothing else. */
    public static String yaml(Waiver waiver) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("check", waiver.check());
        fields.put("nodes", waiver.nodes());
        fields.put("reason", waiver.reason());
        fields.put("owner", waiver.owner());
        fields.put("expires", waiver.expires().toString());
        return YamlWriter.write(Map.of(KEY, List.of(fields)));
    }

    /** Whether the policy text sets the list of waivers. */
    public static boolean hasWaivers(String text) {
        return parse(text).flatMap(WaiverEditor::entry).isPresent();
    }

    /** Returns the waivers in the policy text. */
    public static List<Waiver> waivers(String text) {
        return parse(text)
                .map(document -> Policies.of(document, new Problems()).base().waivers())
                .orElse(List.of());
    }

    /**
     * Returns the text with the waiver at the start of its list, or empty if the layout is not supported.
     *
     * @param text a valid policy, with LF line endings
     */
    public static Optional<String> add(String text, Waiver waiver) {
        Optional<Value> before = parse(text);
        return before.flatMap(document -> insert(text, document, waiver))
                .filter(edited -> parse(edited)
                        .filter(after -> differsOnlyBy(waiver, before.orElseThrow(), after))
                        .isPresent());
    }

    private static Optional<String> insert(String text, Value document, Waiver waiver) {
        String complete = text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
        Optional<Value.Entry> entry = entry(document);
        if (entry.isEmpty()) {
            return Optional.of(complete + (text.isBlank() ? "" : "\n") + yaml(waiver));
        }
        SourceLocation key = entry.get().where();
        Value list = entry.get().value();
        List<String> lines = new ArrayList<>(List.of(complete.split("\n", -1)));
        boolean isEmpty =
                !(list instanceof Value.Sequence sequence) || sequence.items().isEmpty();
        if (isEmpty) {
            lines.set(key.line() - 1, lines.get(key.line() - 1).replaceFirst(":\\s*(\\[\\s*]|~|null)", ":"));
        }
        String indent = " ".repeat(isEmpty ? key.column() + 1 : list.where().column() - 1);
        lines.addAll(
                key.line(),
                yaml(waiver)
                        .lines()
                        .skip(1)
                        .map(line -> indent + line.substring(2))
                        .toList());
        return Optional.of(String.join("\n", lines));
    }

    private static boolean differsOnlyBy(Waiver waiver, Value before, Value after) {
        Problems problems = new Problems();
        Policy old = Policies.of(before, problems).base();
        Policy edited = Policies.of(after, problems).base();
        List<Waiver> expected = new ArrayList<>(old.waivers());
        expected.addFirst(waiver);
        return edited.waivers().equals(expected) && otherKeys(edited).equals(otherKeys(old));
    }

    private static List<String> otherKeys(Policy policy) {
        return Policies.canonical(policy).stream()
                .filter(line -> !line.startsWith(KEY + ":"))
                .toList();
    }

    private static Optional<Value.Entry> entry(Value document) {
        return document instanceof Value.Mapping map
                ? Optional.ofNullable(map.entries().get(KEY))
                : Optional.empty();
    }

    private static Optional<Value> parse(String text) {
        Problems problems = new Problems();
        return Yaml.read("policy", text, problems).filter(document -> problems.isEmpty());
    }
}
