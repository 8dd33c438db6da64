package holdfast.output.report.json;

import tools.jackson.core.JsonGenerator;

/** A streaming JSON array writer. */
final class JsonArray extends JsonContainer {

    JsonArray(JsonGenerator out) {
        super(out);
    }

    void add(String value) {
        next().writeString(value);
    }

    JsonObject addObject() {
        next();
        return object();
    }
}
