package holdfast.output.report;

import java.io.IOException;
import java.io.Writer;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.node.ObjectNode;

/** An array in a JSON tree whose elements are created while it is written, once. A large tree would not fit the heap. */
final class LazyArray extends JacksonSerializable.Base {

    private final Stream<ObjectNode> elements;

    LazyArray(Stream<ObjectNode> elements) {
        this.elements = elements;
    }

    /** Writes a tree with line breaks and a trailing newline. The writer stays open. */
    static void write(ObjectNode document, Writer out) throws IOException {
        try {
            JsonMapper.shared()
                    .writerWithDefaultPrettyPrinter()
                    .without(StreamWriteFeature.AUTO_CLOSE_TARGET)
                    .writeValue(out, document);
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
        out.write('\n');
    }

    @Override
    public void serialize(JsonGenerator out, SerializationContext context) {
        out.writeStartArray();
        elements.forEachOrdered(element -> element.serialize(out, context));
        out.writeEndArray();
    }

    @Override
    public void serializeWithType(JsonGenerator out, SerializationContext context, TypeSerializer types) {
        serialize(out, context);
    }
}
