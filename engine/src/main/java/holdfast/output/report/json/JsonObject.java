package holdfast.output.report.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** A streaming JSON object writer. */
final class JsonObject extends JsonContainer {

    JsonObject(JsonGenerator out) {
        super(out);
    }

    void put(String name, @Nullable String value) {
        next().writeName(name).writeString(value);
    }

    void put(String name, long value) {
        next().writeName(name).writeNumber(value);
    }

    void put(String name, @Nullable Integer value) {
        if (value == null) {
            putNull(name);
        } else {
            put(name, value.longValue());
        }
    }

    void put(String name, @Nullable Boolean value) {
        if (value == null) {
            putNull(name);
        } else {
            next().writeName(name).writeBoolean(value);
        }
    }

    void putNull(String name) {
        next().writeName(name).writeNull();
    }

    JsonObject putObject(String name) {
        next().writeName(name);
        return object();
    }

    JsonArray putArray(String name) {
        next().writeName(name);
        return array();
    }
}
