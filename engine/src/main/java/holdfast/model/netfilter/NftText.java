package holdfast.model.netfilter;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Renders the JSON of an nftables rule in nft syntax, for messages only. */
final class NftText {

    private static final Map<String, String> OPERATORS = Map.of("==", "", "in", "", "!=", "!= ");

    private NftText() {}

    static String of(JsonNode expressions) {
        List<String> words = new ArrayList<>();
        for (JsonNode expression : expressions) {
            String kind = expression.propertyNames().stream().findFirst().orElse("");
            JsonNode body = expression.path(kind);
            switch (kind) {
                case "match" -> {
                    String operator = body.path("op").asString("");
                    words.add(value(body.path("left")) + " " + OPERATORS.getOrDefault(operator, operator + " ")
                            + value(body.path("right")));
                }
                case "jump", "goto" ->
                    words.add(kind + " " + body.path("target").asString(""));
                case "counter" -> {}
                case "vmap" -> words.add(value(body.path("key")) + " vmap " + value(body.path("data")));
                case "dnat", "snat", "redirect", "tproxy" ->
                    words.add(kind
                            + (body.has("addr") || body.has("port") ? " to " : "")
                            + (body.has("addr") ? value(body.path("addr")) : "")
                            + (body.has("port") ? ":" + value(body.path("port")) : ""));
                case "mangle" -> words.add(value(body.path("key")) + " set " + value(body.path("value")));
                default -> words.add(kind);
            }
        }
        return String.join(" ", words);
    }

    static String value(JsonNode node) {
        if (node.isValueNode()) {
            return node.asString("");
        }
        if (node.isArray()) {
            List<String> all = new ArrayList<>();
            node.forEach(one -> all.add(value(one)));
            return String.join(" : ", all);
        }
        if (node.has("concat")) {
            return node.path("concat").valueStream().map(NftText::value).collect(Collectors.joining(" . "));
        }
        String field = NftMatches.field(node);
        if (!field.isEmpty()) {
            return field;
        }
        if (node.has("prefix")) {
            JsonNode prefix = node.path("prefix");
            return prefix.path("addr").asString("") + "/" + prefix.path("len").asString("");
        }
        if (node.has("range")) {
            JsonNode range = node.path("range");
            return value(range.path(0)) + "-" + value(range.path(1));
        }
        List<String> elements = new ArrayList<>();
        node.path("set").forEach(element -> elements.add(value(element)));
        return elements.isEmpty() ? node.toString() : "{ " + String.join(", ", elements) + " }";
    }
}
