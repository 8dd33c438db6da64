package holdfast.output.report.json;

import java.io.StringWriter;
import java.io.Writer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultPrettyPrinter;

/**
 * A streaming writer for a JSON object or array. It is closed when its parent receives the next value. Nothing is
 * buffered, and it avoids Jackson's mapper, whose class loading takes a tenth of a single-node scan.
 */
abstract sealed class JsonContainer permits JsonObject, JsonArray {

    private static final JsonFactory FACTORY =
            JsonFactory.builder().disable(StreamWriteFeature.AUTO_CLOSE_TARGET).build();

    private static final ObjectWriteContext ON_ONE_LINE = new ObjectWriteContext.Base() {};

    private static final ObjectWriteContext WITH_LINE_BREAKS = new ObjectWriteContext.Base() {
        @Override
        public PrettyPrinter getPrettyPrinter() {
            return new DefaultPrettyPrinter();
        }
    };

    private final JsonGenerator out;
    private @Nullable JsonContainer last;
    private boolean ended;

    JsonContainer(JsonGenerator out) {
        this.out = out;
    }

    /** Writes one object. The writer is flushed but not closed. */
    static void write(Writer out, boolean lineBreaks, Consumer<JsonObject> filler) {
        try (JsonGenerator json = FACTORY.createGenerator(lineBreaks ? WITH_LINE_BREAKS : ON_ONE_LINE, out)) {
            json.writeStartObject();
            JsonObject root = new JsonObject(json);
            filler.accept(root);
            root.end();
        }
    }

    /** Renders an object on one line. */
    static String text(Consumer<JsonObject> filler) {
        StringWriter text = new StringWriter();
        write(text, false, filler);
        return text.toString();
    }

    /** Closes the open child, if any, and returns the generator for the next value. */
    final JsonGenerator next() {
        if (ended) {
            throw new IllegalStateException("the JSON container is already closed");
        }
        if (last != null) {
            last.end();
            last = null;
        }
        return out;
    }

    final JsonObject object() {
        out.writeStartObject();
        JsonObject begun = new JsonObject(out);
        last = begun;
        return begun;
    }

    final JsonArray array() {
        out.writeStartArray();
        JsonArray begun = new JsonArray(out);
        last = begun;
        return begun;
    }

    final void end() {
        JsonGenerator at = next();
        ended = true;
        if (this instanceof JsonObject) {
            at.writeEndObject();
        } else {
            at.writeEndArray();
        }
    }
}
