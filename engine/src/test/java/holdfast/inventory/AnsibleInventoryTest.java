package holdfast.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.ProblemsException;
import holdfast.inventory.ansible.AnsibleOracle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the hosts, groups and variables of inventory directories with Ansible's result. */
@Tag("ansible")
final class AnsibleInventoryTest {

    private static final JsonMapper MAPPER = new JsonMapper();
    private static final int INVENTORIES = 50;
    private static final List<String> GROUPS = List.of("lab", "prod", "eu", "db_1", "site");
    /**
     * A host has the same port in every entry, because Ansible uses the port of the first entry, even if that has none.
     */
    private static final List<String> HOSTS = List.of(
            "pve1",
            "pve2.example.com",
            "n-3:2222",
            "web",
            "node[1:3]:2222",
            "r[08:10]x",
            "[a:c].lan",
            "m[1:7:3]",
            "q[:2]",
            "2001:db8::1",
            "192.0.2.1");

    private static final List<String> NAMES = List.of("x", "y", "note", "z", "rack");

    @TempDir
    Path dir;

    private final Random random = new Random(20261218);

    @Test
    void inventoryDirectoriesMatchAnsible() throws IOException, InterruptedException {
        List<Path> sources = new ArrayList<>();
        for (int i = 0; i < INVENTORIES; i++) {
            sources.add(inventory(dir.resolve("fleet" + i)));
        }
        List<String> results = AnsibleOracle.query(
                dir,
                "/inventory/listed.py",
                sources.stream().map(Path::toString).toList(),
                Map.of());
        for (int i = 0; i < INVENTORIES; i++) {
            assertThat(actual(sources.get(i)))
                    .as(written(sources.get(i)))
                    .isEqualTo(expected(MAPPER.readTree(results.get(i))));
        }
    }

    /** Returns hosts with their variables and groups with their members, one per line, sorted by name. */
    private static String actual(Path source) {
        try {
            JsonNode listed =
                    MAPPER.readTree(Inventory.load(List.of(source.toString())).toAnsibleJson());
            Map<String, JsonNode> groups = new LinkedHashMap<>();
            listed.propertyStream()
                    .filter(group -> !group.getKey().equals("_meta"))
                    .forEach(group -> groups.put(group.getKey(), group.getValue()));
            return lines(listed.at("/_meta/hostvars"), groups);
        } catch (ProblemsException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static String expected(JsonNode output) {
        Map<String, JsonNode> groups = new LinkedHashMap<>();
        output.get("groups").propertyStream().forEach(group -> groups.put(group.getKey(), group.getValue()));
        return lines(output.get("hosts"), groups);
    }

    private static String lines(JsonNode hosts, Map<String, JsonNode> groups) {
        List<String> lines = new ArrayList<>();
        hosts.propertyStream().forEach(host -> {
            Map<String, String> vars = new TreeMap<>();
            host.getValue()
                    .propertyStream()
                    .forEach(one -> vars.put(one.getKey(), one.getValue().toString()));
            lines.add(host.getKey() + " " + vars);
        });
        groups.forEach((name, group) ->
                lines.add("@%s %s %s".formatted(name, names(group, "hosts"), names(group, "children"))));
        Collections.sort(lines);
        return String.join("\n", lines);
    }

    private static Set<String> names(JsonNode group, String part) {
        return group.path(part).valueStream().map(JsonNode::asString).collect(Collectors.toCollection(TreeSet::new));
    }

    private static String written(Path source) throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                text.append("--- ").append(source.relativize(file)).append('\n').append(Files.readString(file));
            }
        }
        return text.toString();
    }

    private Path inventory(Path source) throws IOException {
        Files.createDirectories(source);
        Files.writeString(source.resolve("hosts"), "lonely\n");
        int files = 1 + random.nextInt(3);
        for (int i = 0; i < files; i++) {
            switch (random.nextInt(7)) {
                case 0, 1 -> Files.writeString(source.resolve(i + "-fleet"), ini());
                case 2 -> Files.writeString(source.resolve(i + "-fleet.yml"), yaml());
                case 3 -> Files.writeString(source.resolve(i + "-fleet.json"), json());
                case 4 -> Files.writeString(source.resolve(i + "-site.yml"), "- hosts: all\n  tasks: []\n");
                case 5 -> {
                    Files.createDirectories(source.resolve(i + "-more"));
                    Files.writeString(source.resolve(i + "-more/fleet"), ini());
                }
                default ->
                    Files.setPosixFilePermissions(
                            Files.writeString(source.resolve(i + "-cloud"), program()),
                            PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        }
        for (String group : some(
                Stream.concat(GROUPS.stream(), Stream.of("all", "ungrouped")).toList())) {
            variables(source.resolve("group_vars"), group);
        }
        for (String host : some(List.of("pve1", "pve2.example.com", "node2", "r09x"))) {
            variables(source.resolve("host_vars"), host);
        }
        return source;
    }

    /** Writes variables as a file, a directory, or both, in which case one hides the other. */
    private void variables(Path directory, String name) throws IOException {
        List<String> places = List.of(
                "", ".yml", ".yaml", ".json", "/main.yml", "/sub/a", "/v1.old/b.yml", "/.c.yml", "/d.yml~", "/e.txt");
        boolean single = random.nextInt(3) > 0;
        for (String place : some(single ? places.subList(1, 4) : places.subList(4, places.size()))) {
            Path file = directory.resolve(name + place);
            Files.createDirectories(file.getParent());
            Files.writeString(file, MAPPER.writeValueAsString(values()));
        }
    }

    private String ini() {
        StringBuilder text = new StringBuilder(of("", "# the fleet\n", "; the fleet\n\n"));
        some(HOSTS).forEach(host -> text.append(iniHost(host)));
        List<String> groups = groups();
        for (String group : groups) {
            text.append('[').append(group).append(of("]\n", "]   # a comment\n"));
            some(HOSTS).forEach(host -> text.append(iniHost(host)));
        }
        for (int i = 0; i + 1 < groups.size(); i++) {
            if (random.nextInt(3) == 0) {
                text.append("[%s:children]\n%s\n".formatted(groups.get(i), groups.get(i + 1)));
            }
        }
        for (String group : groups) {
            if (random.nextBoolean()) {
                text.append('[').append(group).append(":vars]\n");
                some(NAMES)
                        .forEach(name -> text.append(name)
                                .append(of("=", " = "))
                                .append(iniValue())
                                .append('\n'));
                text.append(of("", "", "ansible_group_priority=5\n"));
            }
        }
        return text.toString();
    }

    private String iniHost(String host) {
        StringBuilder line = new StringBuilder(host);
        some(NAMES).forEach(name -> line.append(' ').append(name).append('=').append(word(iniValue())));
        return line.append(of("", "", "  # a comment")).append('\n').toString();
    }

    /** Quotes a value for a line that is split into words. */
    private static String word(String value) {
        return value.matches("[\\w.:@/+-]*") ? value : "'" + value.replace("'", "'\\''") + "'";
    }

    private String iniValue() {
        return of(
                "ops",
                "1",
                "-5",
                "007",
                "1.50",
                "True",
                "true",
                "no",
                "None",
                "a b",
                "\"quoted\"",
                "'it is'",
                "[1, 2]",
                "{'a':1}",
                "a=b",
                "10.0.0.1",
                "1_000",
                "''",
                "\"a\\tb\"",
                "~/x",
                "é");
    }

    private String yaml() {
        StringBuilder text = new StringBuilder("all:\n");
        if (random.nextBoolean()) {
            text.append("  vars: ").append(MAPPER.writeValueAsString(values())).append('\n');
        }
        text.append("  hosts:\n");
        Stream.concat(Stream.of("lonely"), some(HOSTS).stream())
                .forEach(host -> text.append("    '%s': {%s}\n".formatted(host, yamlValues())));
        text.append("  children:\n    top: {}\n");
        String indent = "    ";
        for (String group : groups()) {
            text.append(indent).append(group).append(":\n").append(indent).append("  hosts:\n");
            for (String host : some(HOSTS)) {
                text.append(indent).append("    '%s': {%s}\n".formatted(host, yamlValues()));
            }
            text.append(indent).append("  vars: {").append(yamlValues()).append("}\n");
            if (random.nextInt(3) == 0) {
                text.append(indent).append("  children:\n");
                indent += "    ";
            }
        }
        return text.toString();
    }

    private String yamlValues() {
        return some(NAMES).stream()
                .map(name -> name + ": "
                        + of(
                                "ops",
                                "1",
                                "yes",
                                "No",
                                "~",
                                "'1'",
                                "1.5",
                                "\"a b\"",
                                "[1, x]",
                                "{a: b}",
                                "2027-03-31",
                                "on",
                                "1e3",
                                "''",
                                "é",
                                "+3",
                                "0.50"))
                .collect(Collectors.joining(", "));
    }

    private String json() {
        Map<String, Object> groups = new LinkedHashMap<>();
        for (String group : some(GROUPS)) {
            Map<String, Object> hosts = new LinkedHashMap<>();
            some(HOSTS).forEach(host -> hosts.put(host, values()));
            groups.put(group, Map.of("hosts", hosts, "vars", values()));
        }
        groups.put("all", Map.of("hosts", Map.of("lonely", values())));
        return MAPPER.writeValueAsString(groups);
    }

    /** Returns an inventory script. It lists each host individually, because scripts do not output ranges. */
    private String program() {
        List<String> hosts = List.of("pve1", "web", "cloud-1", "cloud-2");
        Map<String, Object> output = new LinkedHashMap<>();
        for (String group : some(GROUPS)) {
            output.put(group, random.nextBoolean() ? some(hosts) : Map.of("hosts", some(hosts), "vars", values()));
        }
        output.put("alone", Map.of("x", random.nextInt(9)));
        Map<String, Object> hostvars = new LinkedHashMap<>();
        some(hosts).forEach(host -> hostvars.put(host, values()));
        output.put("_meta", random.nextInt(4) == 0 ? Map.of() : Map.of("hostvars", hostvars));
        return """
            #!/bin/sh
            [ "$1" = --list ] || exec echo '{"asked": "'"$2"'"}'
            cat <<'EOF'
            %s
            EOF
            """.formatted(MAPPER.writeValueAsString(output));
    }

    private Map<String, Object> values() {
        Map<String, Object> values = new LinkedHashMap<>();
        some(NAMES)
                .forEach(name -> values.put(
                        name,
                        List.of(1, true, "ops", "yes", 1.5, List.of("a", 2), Map.of("k", "v"))
                                .get(random.nextInt(7))));
        return values;
    }

    /** Returns groups in an order that cannot form a cycle. */
    private List<String> groups() {
        return some(GROUPS).stream().sorted().toList();
    }

    private List<String> some(List<String> choices) {
        List<String> shuffled = new ArrayList<>(choices);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, random.nextInt(Math.min(4, choices.size() + 1)));
    }

    private String of(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
