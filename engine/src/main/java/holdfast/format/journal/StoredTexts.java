package holdfast.format.journal;

import java.util.List;
import tools.jackson.databind.JsonNode;

/** Reads the lists of strings in which version 1 stores most values. */
final class StoredTexts {

    private StoredTexts() {}

    /** Returns no texts for a missing field. */
    static List<String> of(JsonNode array) {
        return array.valueStream().map(value -> value.asString("")).toList();
    }
}
