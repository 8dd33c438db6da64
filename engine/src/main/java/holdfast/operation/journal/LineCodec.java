package holdfast.operation.journal;

import holdfast.base.text.Digests;
import holdfast.base.yaml.Json;
import holdfast.format.StoredFormat;
import holdfast.format.journal.JournalUpgrade;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Encodes an entry as one line of JSON. Each line ends with two digests: {@code previous} covers the entire previous
 * line, and {@code digest} covers the line's own bytes up to that point, because no later line protects the last one.
 */
final class LineCodec {

    /** The value of {@code previous} in the first line. */
    static final String INITIAL_DIGEST = "0".repeat(64);

    private static final String TAIL = ",\"digest\":\"";
    private static final int TAIL_LENGTH = TAIL.length() + 64 + "\"}".length();

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            // A newer version may write additional fields.
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    private LineCodec() {}

    /** Encodes an entry, without the newline. */
    static byte[] write(Entry entry, String previous) {
        ObjectNode json = MAPPER.createObjectNode();
        json.put("type", type(entry));
        json.put(JournalUpgrade.VERSION, StoredFormat.JOURNAL.version());
        json.setAll((ObjectNode) MAPPER.<JsonNode>valueToTree(entry));
        if (entry instanceof Entry.Finished finished) {
            json.put("state", finished.state().label());
        }
        json.put("previous", previous);
        String text = MAPPER.writeValueAsString(json);
        String open = text.substring(0, text.length() - 1);
        return (open + TAIL + Digests.sha256(open.getBytes(StandardCharsets.UTF_8)) + "\"}")
                .getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Decodes a line without its newline.
     *
     * @throws CorruptLineException if the line was modified or does not follow the line with this digest
     */
    static Entry read(byte[] line, String previous) throws CorruptLineException {
        if (!isIntact(line)) {
            throw new CorruptLineException("the line was modified after it was written (digest mismatch)");
        }
        JsonNode json;
        try {
            json = MAPPER.readTree(line);
        } catch (JacksonException e) {
            throw new CorruptLineException("invalid JSON: " + Json.explain(e));
        }
        if (!json.path("previous").asString("").equals(previous)) {
            throw new CorruptLineException(
                    "the hash chain is broken here: an earlier line was removed, modified or moved");
        }
        String type = json.path("type").asString("");
        Optional<String> refusal = StoredFormat.JOURNAL.refusal(JournalUpgrade.versionOf(json));
        if (refusal.isPresent()) {
            throw new NewerLineException(refusal.get());
        }
        try {
            JournalUpgrade.upgradeLine((ObjectNode) json);
            return switch (type) {
                case "started" -> MAPPER.treeToValue(json, Entry.Started.class);
                case "planned" -> MAPPER.treeToValue(json, Entry.Planned.class);
                case "step" -> MAPPER.treeToValue(json, Entry.Step.class);
                case "written" -> MAPPER.treeToValue(json, Entry.Written.class);
                case "checkpoint" -> MAPPER.treeToValue(json, Entry.Checkpoint.class);
                case "finished" -> MAPPER.treeToValue(withConstant((ObjectNode) json), Entry.Finished.class);
                case "ended" -> MAPPER.treeToValue(json, Entry.Ended.class);
                default -> new Entry.Other(at(json), type, new String(line, StandardCharsets.UTF_8));
            };
        } catch (JacksonException e) {
            throw new CorruptLineException("not a valid '%s' entry: %s".formatted(type, e.getOriginalMessage()));
        } catch (RuntimeException e) {
            throw new CorruptLineException("not a valid '%s' entry: %s".formatted(type, e));
        }
    }

    private static boolean isIntact(byte[] line) {
        int end = line.length - TAIL_LENGTH;
        if (end < 1) {
            return false;
        }
        byte[] open = new byte[end];
        System.arraycopy(line, 0, open, 0, end);
        String tail = new String(line, end, TAIL_LENGTH, StandardCharsets.ISO_8859_1);
        return tail.equals(TAIL + Digests.sha256(open) + "\"}");
    }

    private static ObjectNode withConstant(ObjectNode json) {
        json.put(
                "state",
                json.path("state").asString("").toUpperCase(Locale.ROOT).replace('-', '_'));
        return json;
    }

    private static Instant at(JsonNode json) {
        try {
            return Optional.of(json.path("at").asString(""))
                    .filter(text -> !text.isEmpty())
                    .map(Instant::parse)
                    .orElse(Instant.EPOCH);
        } catch (DateTimeParseException e) {
            return Instant.EPOCH;
        }
    }

    private static String type(Entry entry) {
        return switch (entry) {
            case Entry.Started started -> "started";
            case Entry.Planned planned -> "planned";
            case Entry.Step step -> "step";
            case Entry.Written _ -> "written";
            case Entry.Checkpoint checkpoint -> "checkpoint";
            case Entry.Finished finished -> "finished";
            case Entry.Ended ended -> "ended";
            case Entry.Other other ->
                throw new IllegalArgumentException("an entry of type " + other.type() + " cannot be written");
        };
    }

    /** Thrown if a line is intact, but has the format of a newer version. */
    static final class NewerLineException extends CorruptLineException {

        private static final long serialVersionUID = 1L;

        NewerLineException(String why) {
            super(why);
        }
    }

    /** Thrown if a line cannot be read. */
    static class CorruptLineException extends Exception {

        private static final long serialVersionUID = 1L;

        private final String why;

        CorruptLineException(String why) {
            super(why);
            this.why = why;
        }

        String why() {
            return why;
        }
    }
}
