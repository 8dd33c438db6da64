package holdfast.model.proxmox;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Json;
import holdfast.base.yaml.Value;

/** The JSON files of {@code /etc/pve}: an object each. */
final class PmxcfsJson {

    private PmxcfsJson() {}

    /**
     * Parses a file.
     *
     * @throws IllegalArgumentException if the text is not one complete JSON object
     */
    static Value.Mapping object(String file, String text) {
        Problems problems = new Problems();
        if (Json.read(file, text, problems).orElse(null) instanceof Value.Mapping object) {
            return object;
        }
        throw new IllegalArgumentException(file + " is not a JSON object");
    }

    /** Returns a string or number member; empty if it is missing, null or of another type. */
    static String text(Value.Mapping object, String key) {
        return object.get(key)
                .filter(value -> !value.isNull())
                .map(value -> value instanceof Value.Scalar scalar ? scalar.text() : "")
                .orElse("");
    }

    /** Returns a nested object; an empty one if it is missing. */
    static Value.Mapping inner(Value.Mapping object, String key) {
        return object.get(key).orElse(null) instanceof Value.Mapping inner
                ? inner
                : new Value.Mapping(object.where(), java.util.Map.of());
    }
}
