package holdfast.inventory;

import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Entry;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Value.Sequence;
import holdfast.inventory.ansible.Jinja;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Renders the inventory in Ansible's output formats. */
final class InventoryView {

    private static final JsonMapper MAPPER =
            JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();
    private static final Pattern INTEGER = Pattern.compile("[-+]?(0|[1-9]\\d{0,100})");
    private static final Pattern DECIMAL = Pattern.compile("[-+]?\\d{1,50}\\.\\d{0,50}([eE][-+]?\\d{1,3})?");
    private static final int MAX_LINES = 100_000;

    private final Inventory inventory;
    private final Set<String> withheld = new TreeSet<>();

    private InventoryView(Inventory inventory) {
        this.inventory = inventory;
    }

    static String json(Inventory inventory, List<Host> listed) {
        Map<String, Object> hostvars = new LinkedHashMap<>();
        InventoryView view = new InventoryView(inventory);
        listed.forEach(host -> hostvars.put(host.name(), view.plain(host.vars())));
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("_meta", Map.of("hostvars", hostvars));
        inventory.groups().forEach((name, group) -> {
            Map<String, Object> parts = new LinkedHashMap<>();
            // A group without any of these keys would be treated as a host (ansible, plugins/inventory/script.py).
            List<String> hosts =
                    group.hosts().stream().filter(hostvars::containsKey).toList();
            if (!hosts.isEmpty() || group.children().isEmpty()) {
                parts.put("hosts", hosts);
            }
            if (!group.children().isEmpty()) {
                parts.put("children", group.children());
            }
            root.put(name, parts);
        });
        return MAPPER.writeValueAsString(root) + "\n";
    }

    static List<String> withheld(Inventory inventory) {
        InventoryView view = new InventoryView(inventory);
        inventory.hosts().forEach(host -> view.plain(host.vars()));
        return List.copyOf(view.withheld);
    }

    private Map<String, Object> plain(Map<String, Value> vars) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        vars.forEach((name, value) -> {
            // The policy's keys are known, and none of them is a secret.
            if (name.equals(Variables.HOLDFAST)) {
                map.put(name, plain(value, true));
            } else {
                put(map, name, value, false);
            }
        });
        return map;
    }

    private void put(Map<String, @Nullable Object> map, String name, Value value, boolean policy) {
        if (!policy
                && (inventory.isEncrypted(value)
                        || Variables.isSecret(name)
                        || (InventoryPlugins.isOutput(value.where()) && !Variables.isDisplayed(name)))) {
            withheld.add(name);
        } else {
            map.put(name, plain(value, policy));
        }
    }

    private @Nullable Object plain(Value value, boolean policy) {
        return switch (value) {
            case Mapping map -> {
                Map<String, @Nullable Object> fields = new LinkedHashMap<>();
                map.entries().forEach((String name, Entry entry) -> put(fields, name, entry.value(), policy));
                yield fields;
            }
            case Sequence list -> {
                List<@Nullable Object> items = new ArrayList<>();
                list.items().forEach(item -> items.add(plain(item, policy)));
                yield items;
            }
            case Scalar scalar -> plain(scalar);
        };
    }

    private static @Nullable Object plain(Scalar scalar) {
        String text = scalar.text();
        return switch (scalar.kind()) {
            case STRING -> text;
            // As ansible-inventory writes it; otherwise Ansible would evaluate a value marked as unsafe.
            case UNSAFE -> Jinja.isTemplate(text) ? Map.of("__ansible_unsafe", text) : text;
            case VAULT, NULL -> null;
            case BOOL -> List.of("true", "yes", "on", "y").contains(text.toLowerCase(Locale.ROOT));
            case INT -> INTEGER.matcher(text).matches() ? new BigInteger(text) : text;
            case FLOAT -> DECIMAL.matcher(text).matches() ? new BigDecimal(text) : text;
        };
    }

    static String graph(Inventory inventory) {
        List<String> lines = new ArrayList<>();
        draw(inventory, InventoryDraft.ALL, 0, lines);
        return String.join("\n", lines) + "\n";
    }

    private static void draw(Inventory inventory, String name, int depth, List<String> lines) {
        Inventory.Group group = inventory.groups().get(name);
        if (group == null || lines.size() >= MAX_LINES) {
            return;
        }
        lines.add(branch(depth) + "@" + name + ":");
        group.children().forEach(child -> draw(inventory, child, depth + 1, lines));
        if (!name.equals(InventoryDraft.ALL)) {
            group.hosts().forEach(host -> lines.add(branch(depth + 1) + host));
        }
    }

    private static String branch(int depth) {
        return depth == 0 ? "" : "  |".repeat(depth) + "--";
    }
}
