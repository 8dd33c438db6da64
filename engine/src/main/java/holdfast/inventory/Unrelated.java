package holdfast.inventory;

import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Value.Sequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes files in an inventory directory that are not inventories, such as a README, reports and playbooks. A
 * broken inventory does not count as unrelated, since skipping it would lose hosts.
 */
final class Unrelated {

    private static final Pattern NAMES = Pattern.compile(
            "(README|LICENSE|LICENCE|COPYING|NOTICE|CHANGELOG|CHANGES|AUTHORS|VERSION|CODEOWNERS|TODO|[Mm]akefile|Dockerfile|Vagrantfile|Jenkinsfile)(\\..*)?");
    private static final Pattern INVENTORY = Pattern.compile("(hosts|inventory)([._-].*)?");
    private static final Set<String> PARTS = Set.of("hosts", "children", "vars");
    private static final Set<String> TOP = Set.of(InventoryDraft.ALL, InventoryDraft.UNGROUPED);
    /** Keys that reveal an inventory even if it is not valid YAML or JSON. */
    private static final Pattern INVENTORY_KEYS =
            Pattern.compile("(?m)^[ \\t{]*+[\"']?(all|ungrouped|hosts|children|vars|plugin)[\"']?\\s*:");

    private static final Pattern SECTION = Pattern.compile("\\[[^:\\]\\s]+(:\\w+)?]\\s*([#;].*)?");
    private static final Pattern SETTING = Pattern.compile("[^\\s=\\[]+\\s*=.*");
    private static final Pattern HOST =
            Pattern.compile("[\\p{L}\\p{N}_:.%-]*(\\[[\\w:.]*][\\p{L}\\p{N}_:.%-]*){0,20}(\\s+[^\\s=]+=.*)?(\\s*#.*)?");
    private static final Pattern CONNECTION = Pattern.compile("\\sansible_\\w+=");

    private Unrelated() {}

    /** Classifies a file by its name alone. */
    static Optional<String> byName(String name) {
        return NAMES.matcher(name).matches()
                ? Optional.of("the file name is commonly used for other purposes")
                : Optional.empty();
    }

    /**
     * Classifies a YAML or JSON file.
     *
     * @param found the errors of a document that could not be parsed
     */
    static Optional<String> document(Optional<Value> document, String text, Problems found) {
        if (document.isEmpty()) {
            return INVENTORY_KEYS.matcher(text).find()
                    ? Optional.empty()
                    : found.list().stream().findFirst().map(Unrelated::describe);
        }
        return switch (document.get()) {
            case Sequence list -> Optional.of("the file contains a list, like a playbook or a requirements file");
            case Scalar scalar -> scalar.isNull() ? Optional.empty() : Optional.of("the file contains plain text");
            case Mapping map -> map(map);
        };
    }

    private static Optional<String> map(Mapping map) {
        if (map.entries().containsKey("_meta")) {
            return Optional.of(
                    "the file contains the output of an inventory script, which Ansible reads only from the script itself");
        }
        boolean related = map.entries().isEmpty()
                || map.get("plugin").filter(Scalar.class::isInstance).isPresent()
                || map.entries().entrySet().stream()
                        .anyMatch(entry -> TOP.contains(entry.getKey())
                                || (entry.getValue().value() instanceof Mapping group
                                        && group.entries().keySet().stream().anyMatch(PARTS::contains)));
        return related ? Optional.empty() : Optional.of("the file has no group with a hosts, children or vars key");
    }

    /** Classifies a file that is neither YAML nor JSON. */
    static Optional<String> lines(String name, String text) {
        List<String> lines = text.lines().map(String::strip).toList();
        boolean sections = false;
        boolean variables = false;
        List<String> hosts = new ArrayList<>();
        String state = "";
        Optional<String> invalidLine = Optional.empty();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            Matcher section = SECTION.matcher(line);
            if (line.isEmpty() || line.startsWith("#") || line.startsWith(";")) {
                continue;
            }
            if (section.matches()) {
                sections = true;
                state = section.group(1) == null ? "" : section.group(1);
                variables |= !state.isEmpty();
            } else if (state.isEmpty()) {
                hosts.add(line);
                if (invalidLine.isEmpty() && !HOST.matcher(line).matches()) {
                    invalidLine = Optional.of("line %d is not a host entry".formatted(i + 1));
                }
            }
        }
        if (sections) {
            boolean settings = !variables
                    && !hosts.isEmpty()
                    && hosts.stream().allMatch(line -> SETTING.matcher(line).matches() && !line.contains("ansible_"));
            return settings ? Optional.of("the file contains settings but no hosts") : Optional.empty();
        }
        boolean intended = INVENTORY.matcher(name).matches()
                || hosts.stream().anyMatch(line -> CONNECTION.matcher(line).find());
        return intended ? Optional.empty() : invalidLine;
    }

    /** Whether a failing program looks like an inventory script. */
    static boolean isInventoryProgram(String text) {
        return text.contains("--list") || text.contains("hostvars");
    }

    static String describe(Problem problem) {
        return (problem.where().line() > 0 ? "line " + problem.where().line() + ": " : "") + problem.message();
    }
}
