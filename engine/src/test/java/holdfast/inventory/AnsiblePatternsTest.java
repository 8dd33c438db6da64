package holdfast.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.ProblemsException;
import holdfast.inventory.ansible.AnsibleOracle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares host patterns with Ansible's result, on inventories with overlapping names. */
@Tag("ansible")
final class AnsiblePatternsTest {

    private static final JsonMapper MAPPER = new JsonMapper();
    private static final int INVENTORIES = 60;
    private static final int PATTERNS = 40;
    /** Hosts and groups share names, and some names can be confused with a glob or a subscript. */
    private static final List<String> NAMES =
            List.of("pve", "pve1", "pve2", "pve12", "web", "a", "a1", "b.c", "all1", "db-1", "un", "p", "1");

    @TempDir
    Path dir;

    private final Random random = new Random(20261217);

    @Test
    void patternsSelectWhatAnsibleSelects() throws IOException, InterruptedException {
        List<Path> files = new ArrayList<>();
        List<List<String>> patterns = new ArrayList<>();
        List<String> queries = new ArrayList<>();
        for (int i = 0; i < INVENTORIES; i++) {
            Path file = Files.writeString(dir.resolve("fleet" + i + ".yml"), inventory());
            List<String> generated =
                    Stream.generate(this::pattern).limit(PATTERNS).toList();
            files.add(file);
            patterns.add(generated);
            queries.add(MAPPER.createObjectNode()
                    .put("file", file.toString())
                    .set("patterns", MAPPER.valueToTree(generated))
                    .toString());
        }
        List<String> results = AnsibleOracle.query(dir, "/inventory/selected.py", queries, Map.of());
        int selected = 0;
        for (int i = 0; i < INVENTORIES; i++) {
            Inventory inventory = Inventory.load(List.of(files.get(i).toString()));
            JsonNode expected = MAPPER.readTree(results.get(i));
            for (int j = 0; j < PATTERNS; j++) {
                selected += compare(inventory, patterns.get(i).get(j), expected.get(j), files.get(i));
            }
        }
        assertThat(selected).as("patterns that selected a host").isGreaterThan(INVENTORIES * PATTERNS / 3);
    }

    /** Returns 1 if hosts were selected, otherwise 0. */
    private static int compare(Inventory inventory, String pattern, JsonNode expected, Path file) throws IOException {
        String what = "-l '" + pattern + "' of\n" + Files.readString(file);
        try {
            List<String> hosts =
                    inventory.select(pattern).stream().map(Host::name).toList();
            assertThat(expected.isArray()).as("%s\nAnsible: %s", what, expected).isTrue();
            assertThat(hosts)
                    .as(what)
                    .containsExactlyInAnyOrderElementsOf(
                            expected.valueStream().map(JsonNode::asString).toList());
            return 1;
        } catch (ProblemsException e) {
            // holdfast rejects a term that matches nothing, whereas Ansible continues with the other terms.
            boolean emptyPart = String.valueOf(e.getMessage()).matches("(?s).*(is out of range|has no hosts).*");
            assertThat(expected.isString() || expected.isEmpty() || emptyPart)
                    .as("%s\nAnsible: %s\nhere: %s", what, expected, e.getMessage())
                    .isTrue();
            return 0;
        }
    }

    /**
     * Nests groups two deep, and three in one branch. Beyond that, Ansible's order varies, and subscripts depend on it.
     */
    private String inventory() {
        List<String> groups = new ArrayList<>(NAMES);
        Collections.shuffle(groups, random);
        // An ungrouped host must not have a group's name: Ansible then wrongly puts that group into ungrouped.
        StringBuilder text =
                new StringBuilder("all:\n  hosts: {'").append(groups.get(5)).append("': , lonely: }\n  children:\n");
        for (String group : groups.subList(0, 3)) {
            text.append("    '")
                    .append(group)
                    .append("':\n      hosts: {")
                    .append(hosts())
                    .append("}\n");
        }
        return text.append("      children:\n        '")
                .append(groups.get(3))
                .append("':\n          hosts: {")
                .append(hosts())
                .append("}\n          children: {'")
                .append(groups.get(4))
                .append("': {hosts: {")
                .append(hosts())
                .append("}}}\n")
                .toString();
    }

    private String hosts() {
        return random.ints(1 + random.nextInt(4), 0, NAMES.size())
                .distinct()
                .mapToObj(i -> "'" + NAMES.get(i) + "': ")
                .reduce((one, other) -> one + ", " + other)
                .orElseThrow();
    }

    private String pattern() {
        int terms = 1 + random.nextInt(3);
        String separator = random.nextInt(3) == 0 ? "," : ":";
        return Stream.generate(() -> of("", "", "", "!", "&") + term())
                .limit(terms)
                .reduce((one, other) -> one + separator + other)
                .orElseThrow();
    }

    private String term() {
        String name = random.nextInt(6) == 0 ? of("all", "ungrouped") : NAMES.get(random.nextInt(NAMES.size()));
        return switch (random.nextInt(8)) {
            case 0 -> name + "*";
            case 1 -> name.charAt(0) + "*" + subscript();
            case 2 -> "~" + name.charAt(0) + ".";
            case 3 -> name.substring(0, name.length() - 1) + "[12ae]";
            case 4, 5 -> name + subscript();
            default -> name;
        };
    }

    private String subscript() {
        return of("[0]", "[1]", "[-1]", "[0:1]", "[1:]", "[1:0]", "[0-2]", "[2]", "[12]");
    }

    private String of(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
