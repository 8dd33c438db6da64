package holdfast.operation.journal;

import holdfast.base.text.Digests;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Reads journal lines as another version would have written them. */
public final class StoredLines {

    private StoredLines() {}

    /** Adds the time and the digests to these fields, and reads them as a line. */
    public static Entry read(Map<String, ?> fields) {
        String json = JsonMapper.shared().writeValueAsString(fields);
        String open = "%s,\"at\":\"2026-12-17T20:11:09Z\",\"previous\":\"%s\""
                .formatted(json.substring(0, json.length() - 1), LineCodec.INITIAL_DIGEST);
        String line = "%s,\"digest\":\"%s\"}".formatted(open, Digests.sha256(open));
        try {
            return LineCodec.read(line.getBytes(StandardCharsets.UTF_8), LineCodec.INITIAL_DIGEST);
        } catch (LineCodec.CorruptLineException e) {
            throw new IllegalArgumentException(e.why(), e);
        }
    }
}
