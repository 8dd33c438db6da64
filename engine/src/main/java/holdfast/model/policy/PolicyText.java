package holdfast.model.policy;

import holdfast.base.yaml.YamlWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The effective policies of a run, for people to read. The first YAML document has every key, for the largest group of
 * nodes. Each further one has the keys in which other nodes differ from it.
 */
public final class PolicyText {

    /** A command can contain credentials, and a variable can be misused for one. */
    private static final String SECRET =
            "(?i)logging\\.verify_command|\\w*(password|passwd|passphrase|secret|token|_key|apikey)";

    private PolicyText() {}

    public static String of(Map<String, Policy> byNode) {
        IdentityHashMap<Policy, List<String>> rendered = new IdentityHashMap<>();
        Map<List<String>, List<String>> nodes = new LinkedHashMap<>();
        new TreeMap<>(byNode)
                .forEach((node, policy) -> nodes.computeIfAbsent(
                                rendered.computeIfAbsent(policy, PolicyText::settings), first -> new ArrayList<>())
                        .add(node));
        List<Map.Entry<List<String>, List<String>>> groups = new ArrayList<>(nodes.entrySet());
        groups.sort(Comparator.comparingInt(group -> -group.getValue().size()));
        StringBuilder text = new StringBuilder();
        for (Map.Entry<List<String>, List<String>> group : groups) {
            List<String> shared = text.isEmpty() ? List.of() : groups.getFirst().getKey();
            text.append(text.isEmpty() ? "" : "--- # These nodes differ from the first group only in these keys.\n");
            text.append(setting("nodes", group.getValue()));
            group.getKey().stream().filter(one -> !shared.contains(one)).forEach(text::append);
        }
        return text.toString();
    }

    /** Returns the keys whose values differ between two such texts. */
    public static List<String> changedKeys(String before, String after) {
        Map<String, List<String>> old = byKey(before);
        Map<String, List<String>> now = byKey(after);
        return Stream.concat(now.keySet().stream(), old.keySet().stream())
                .distinct()
                .filter(key -> !old.getOrDefault(key, List.of()).equals(now.get(key)))
                .toList();
    }

    private static Map<String, List<String>> byKey(String text) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        for (String setting : text.split("\n(?! )", -1)) {
            if (setting.contains(":")) {
                values.computeIfAbsent(setting.substring(0, setting.indexOf(':')), key -> new ArrayList<>())
                        .add(setting);
            }
        }
        return values;
    }

    /** Returns the value of a key or of one variable, with one line for each item of a list. */
    public static List<String> lines(String key, PolicyKey<?> definition, Policy policy) {
        Object value = value(definition.path(), definition.plain(policy));
        if (value instanceof Map<?, ?> variables && !key.equals(definition.path())) {
            Object variable = variables.get(key.substring(definition.path().length() + 1));
            value = variable == null ? List.of() : variable;
        }
        List<?> items = value instanceof List<?> list ? list : List.of(value);
        return items.stream().map(PolicyText::line).toList();
    }

    /** Returns a map, or a list of maps, as lines of block YAML. Returns no lines for any other value. */
    public static List<String> block(PolicyKey<?> definition, Policy policy) {
        Object value = value(definition.path(), definition.plain(policy));
        boolean hasMaps = value instanceof Map<?, ?>
                || (value instanceof List<?> list && list.stream().anyMatch(Map.class::isInstance));
        return hasMaps ? YamlWriter.block(value).lines().toList() : List.of();
    }

    /** Returns a value as {@code holdfast policy} takes it. */
    static String line(Object value) {
        return value instanceof Map<?, ?> ? YamlWriter.line(plain(value)) : value.toString();
    }

    private static List<String> settings(Policy policy) {
        return PolicyKeys.all().stream()
                .map(key -> setting(key.path(), key.plain(policy)))
                .toList();
    }

    private static String setting(String key, Object value) {
        return YamlWriter.write(Map.of(key, value(key, value)));
    }

    private static Object value(String key, Object value) {
        return key.matches(SECRET) && !"".equals(value) ? "(withheld)" : plain(value);
    }

    private static Object plain(Object value) {
        return switch (value) {
            case Collection<?> items -> items.stream().map(PolicyText::plain).toList();
            case Map<?, ?> map -> {
                Map<String, Object> fields = new TreeMap<>();
                map.forEach((key, field) -> fields.put(key.toString(), value(key.toString(), field)));
                yield fields;
            }
            default -> value instanceof Boolean || value instanceof Integer ? value : value.toString();
        };
    }
}
