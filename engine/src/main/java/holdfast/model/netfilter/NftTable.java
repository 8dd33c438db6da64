package holdfast.model.netfilter;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The named objects of an nftables table: sets, maps, limits and quotas. */
final class NftTable {

    private static final Set<String> SET_FLAGS = Set.of("constant", "interval", "timeout", "dynamic");

    private final String name;
    private final Map<String, JsonNode> objects = new HashMap<>();
    private final Set<String> updated = new HashSet<>();
    private JsonNode flags = MissingNode.getInstance();

    /**
     * Creates an empty table.
     *
     * @param name the family and the table name
     */
    NftTable(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    JsonNode flags() {
        return flags;
    }

    void add(String kind, JsonNode object) {
        if (kind.equals("table")) {
            flags = object.path("flags");
        }
        objects.put(
                (kind.matches("set|map") ? "@" : kind + " ")
                        + object.path("name").asString(""),
                object);
    }

    /**
     * Returns a named object.
     *
     * @param reference such as {@code @admins} or {@code limit ssh}
     */
    JsonNode object(String reference) {
        return objects.getOrDefault(reference, MissingNode.getInstance());
    }

    void noteUpdatedSets(JsonNode statements) {
        statements.forEach(
                statement -> updated.add(statement.path("set").path("set").asString("")));
    }

    /** Whether packets change the contents of the set that this operand names. */
    boolean isUpdated(JsonNode operand) {
        return isReference(operand) && updated.contains(operand.asString(""));
    }

    static boolean isReference(JsonNode operand) {
        return operand.isString() && operand.asString("").startsWith("@");
    }

    /** The elements of a set or the pairs of a map, or a single value; empty if they are not all known. */
    Optional<List<JsonNode>> elements(JsonNode operand) {
        if (!isReference(operand)) {
            return operand.has("set") ? unwrapped(operand.path("set")) : Optional.of(List.of(operand));
        }
        JsonNode set = object(operand.asString(""));
        // A limit or a quota on its elements would make them match only sometimes.
        boolean known = !set.isMissingNode()
                && NftKeys.areKnown("named", set)
                && !set.has("share")
                && SET_FLAGS.containsAll(NftRuleset.words(set.path("flags")))
                && set.path("stmt").valueStream().allMatch(statement -> NftKeys.areKnown("element", statement));
        // An empty set is listed without elements.
        return known ? unwrapped(set.path("elem")) : Optional.empty();
    }

    private static Optional<List<JsonNode>> unwrapped(JsonNode elements) {
        List<JsonNode> values = new ArrayList<>();
        for (JsonNode element : elements) {
            if (!NftKeys.areKnown("element", element.path("elem"))) {
                return Optional.empty();
            }
            values.add(value(element));
        }
        return elements.isValueNode() ? Optional.empty() : Optional.of(values);
    }

    /** An element without its timeout, comment and counter. */
    static JsonNode value(JsonNode element) {
        return element.has("elem") ? element.path("elem").path("val") : element;
    }
}
