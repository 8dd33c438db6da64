package holdfast.model.fact.linux;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Json;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Value.Sequence;
import holdfast.remote.probe.Reading;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects values in a JSON document by a path of keys, list indexes and {@code *}. The path "." is the document. */
final class JsonPath {

    private static final Reading<String> ABSENT = new Reading.Unknown<>("there is no such value");
    private static final Reading<String> OBJECT = new Reading.Unknown<>("it is an object: add a key or * to the path");
    private static final Reading<String> MISMATCH =
            new Reading.Unknown<>("the path does not fit the structure of the output");

    private JsonPath() {}

    static boolean isValid(String path) {
        return path.equals(".") || (path.length() <= 200 && path.matches("\\.?[^.\\[\\]$]+(\\.[^.\\[\\]]+)*"));
    }

    /**
     * Returns the values by their paths. A list at the end of the path counts as its items.
     *
     * @param comparesValues false if only their existence matters, so that an entry must not stand for an absent value
     */
    static Reading<Map<String, Reading<String>>> find(String json, String path, boolean comparesValues) {
        Problems problems = new Problems();
        Optional<Value> document = Json.read("output", json, problems);
        if (document.isEmpty() || json.isBlank()) {
            // The parser's message would quote the output.
            return Reading.unknown("the output is not valid JSON");
        }
        Map<String, Reading<String>> found = new LinkedHashMap<>();
        List<String> steps =
                Stream.of(path.split("\\.")).filter(step -> !step.isEmpty()).toList();
        walk(document.get(), "", steps, false, found);
        if (comparesValues) {
            return Reading.known(found);
        }
        if (found.values().stream().allMatch(ABSENT::equals)) {
            return Reading.known(Map.of());
        }
        for (Map.Entry<String, Reading<String>> entry : found.entrySet()) {
            if (entry.getValue() instanceof Reading.Unknown<String>(var why) && !OBJECT.equals(entry.getValue())) {
                return Reading.unknown("at %s: %s", entry.getKey(), why);
            }
        }
        return Reading.known(found);
    }

    /**
     * Adds the values below one value.
     *
     * @param isOneOfMany whether a missing value is unknown, because the values of its siblings would hide it
     */
    private static void walk(
            @Nullable Value value,
            String at,
            List<String> steps,
            boolean isOneOfMany,
            Map<String, Reading<String>> found) {
        String place = at.isEmpty() ? "." : at;
        String step = steps.isEmpty() ? "*" : steps.getFirst();
        if (value == null
                || value.isNull()
                || (value instanceof Sequence list && list.items().isEmpty())) {
            if (isOneOfMany) {
                found.put(at, ABSENT);
            }
        } else if (value instanceof Scalar scalar) {
            found.put(place, steps.isEmpty() ? Reading.known(scalar.text()) : MISMATCH);
        } else if (steps.isEmpty() && value instanceof Mapping) {
            found.put(place, OBJECT);
        } else if (value instanceof Sequence && !step.matches("\\*|\\d+")) {
            found.put(place, MISMATCH);
        } else {
            List<String> rest = steps.subList(Math.min(1, steps.size()), steps.size());
            Map<String, Value> children = children(value);
            for (String key : step.equals("*") ? children.keySet() : Set.of(step)) {
                walk(children.get(key), at + "." + key, rest, isOneOfMany || step.equals("*"), found);
            }
        }
    }

    private static Map<String, Value> children(Value value) {
        Map<String, Value> children = new LinkedHashMap<>();
        if (value instanceof Mapping map) {
            map.entries().forEach((key, entry) -> children.put(key, entry.value()));
        } else if (value instanceof Sequence list) {
            list.items().forEach(item -> children.put(Integer.toString(children.size()), item));
        }
        return children;
    }
}
