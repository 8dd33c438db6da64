package holdfast.format.history;

import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Decodes a text of the chain for a migration. */
final class StoredJson {

    private StoredJson() {}

    /** A damaged text gives a missing node. It must not stop the migration, and {@code history verify} reports it. */
    static JsonNode read(byte[] body, byte @Nullable [] delta) {
        try (Patch patch = new Patch()) {
            return JsonMapper.shared().readTree(delta == null ? body : patch.apply(body, delta));
        } catch (DataFormatException | JacksonException e) {
            return MissingNode.getInstance();
        }
    }
}
