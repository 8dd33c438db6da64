package holdfast.audit.checkfile;

import holdfast.audit.check.CheckDefinition;
import holdfast.audit.check.Severity;
import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.TextFile;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Sequence;
import holdfast.base.yaml.Yaml;
import holdfast.model.fact.Fact;
import holdfast.model.policy.PolicyVariables;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads a file with one check, or with a list of checks. */
public final class CheckFile {

    /** A longer one-line value is an error. */
    private static final int MAX_LINE_LENGTH = 200;

    public static final String ID = "[a-z][a-z0-9-]*\\.[a-z0-9][a-z0-9.-]*";

    private static final List<String> KEYS = List.of(
            "id",
            "title",
            "problem",
            "severity",
            "tags",
            "why",
            "references",
            "advice",
            "warning",
            "deviation",
            "applies_to",
            "scope",
            RuleReader.SAME,
            "vars",
            "require",
            "recognized",
            "fix",
            "tests");

    private final Map<String, Fact<?>> facts = new HashMap<>();
    private final String digest;

    private CheckFile(List<Fact<?>> kinds, String text) {
        kinds.forEach(fact -> facts.put(fact.schema().name(), fact));
        digest = Digests.sha256(text);
    }

    /** Returns the valid checks of a file, and adds the errors of the others to {@code problems}. */
    public static List<DataCheck> read(Path file, List<Fact<?>> facts, Problems problems) {
        return TextFile.read(file, problems)
                .map(text -> parse(file.toString(), text, facts, problems))
                .orElse(List.of());
    }

    /** Like {@link #read}, for text. */
    public static List<DataCheck> parse(String name, String text, List<Fact<?>> facts, Problems problems) {
        Optional<Value> document = Yaml.read(name, text, problems);
        if (document.isEmpty()) {
            return List.of();
        }
        List<Value> items = document.get() instanceof Sequence list ? list.items() : List.of(document.get());
        if (items.isEmpty() || document.get().isNull()) {
            problems.add(
                    document.get().where(),
                    "the file defines no check: remove it, or start with 'holdfast checks new'");
            return List.of();
        }
        CheckFile file = new CheckFile(facts, text);
        List<DataCheck> checks = new ArrayList<>();
        for (Value item : items) {
            // Collected separately: a full list of problems must not make an invalid check look valid.
            Problems own = new Problems();
            Fields fields = new Fields(Fields.Variables.NONE, own);
            fields.map(item, "a check").flatMap(map -> file.check(map, fields)).ifPresent(checks::add);
            problems.addAll(own);
        }
        return checks;
    }

    private Optional<DataCheck> check(Mapping map, Fields fields) {
        Problems problems = fields.problems;
        fields.allowOnly(map, KEYS, "a check");
        Platform platform = map.get("applies_to")
                .flatMap(value -> fields.map(value, "applies_to"))
                .map(applies -> Platform.read(applies, fields))
                .orElse(Platform.ANY);
        CheckDefinition definition = definition(map, platform, fields);
        String why =
                map.get("why").flatMap(value -> fields.literal(value, "why")).orElse("");
        Fields.Variables variables = map.get("vars")
                .flatMap(value -> fields.map(value, "vars"))
                .map(vars -> variables(vars, problems))
                .orElse(Fields.Variables.NONE);
        Rules rules = Rules.read(map, facts, new Fields(variables, problems));
        scope(map, rules, fields);

        List<TestCase> cases = new ArrayList<>();
        if (problems.isEmpty() && map.get("tests").isPresent()) {
            for (Value item : fields.items(map.get("tests").get(), "tests")) {
                fields.map(item, "a test")
                        .flatMap(test -> TestCase.read(test, cases.size() + 1, map, facts, variables, problems))
                        .ifPresent(cases::add);
            }
        }
        DataCheck.Header header =
                new DataCheck.Header(definition, digest, Clean.block(why.strip()), platform, variables);
        return problems.isEmpty() ? Optional.of(new DataCheck(header, map, facts, rules, cases)) : Optional.empty();
    }

    private static CheckDefinition definition(Mapping map, Platform platform, Fields fields) {
        Optional<String> id = fields.required(map, "id").flatMap(value -> fields.literal(value, "id"));
        if (id.filter(text -> text.length() > 80 || !text.matches(ID)).isPresent()) {
            fields.problems.add(
                    map.get("id").orElseThrow().where(),
                    "invalid id '%s': use AREA.NAME with up to 80 lowercase letters, digits and hyphens, such as site.banner"
                            .formatted(id.get()));
        }
        String title = fields.required(map, "title")
                .flatMap(value -> line(value, "title", fields))
                .orElse("");
        List<String> tags =
                map.get("tags").map(value -> fields.literals(value, "tags")).orElse(List.of());
        if (!tags.stream().allMatch(tag -> tag.matches("[a-z0-9][a-z0-9._-]{0,39}") && !tag.equals("all"))) {
            fields.problems.add(
                    map.get("tags").orElseThrow().where(),
                    "a tag must be a word of lowercase letters, digits and hyphens, other than 'all'");
        }
        return new CheckDefinition(
                id.orElse(""),
                title,
                map.get("problem")
                        .flatMap(value -> line(value, "problem", fields))
                        .orElse("Not met: " + title),
                List.of(),
                fields.required(map, "severity")
                        .flatMap(value -> fields.choice(
                                value,
                                "severity",
                                Stream.of(Severity.values())
                                        .map(Severity::label)
                                        .toList()))
                        .map(label -> Severity.valueOf(label.toUpperCase(Locale.ROOT)))
                        .orElse(Severity.LOW),
                tags,
                map.get("references").map(value -> fields.literals(value, "references")).orElse(List.of()).stream()
                        .map(reference -> Clean.line(reference, TextSize.VALUE))
                        .toList(),
                platform.proxmox().orElse(false),
                /* since= */ 1);
    }

    private static Optional<String> line(Value value, String key, Fields fields) {
        return fields.literal(value, key)
                .map(String::strip)
                .flatMap(text -> text.isEmpty() || !text.equals(Clean.line(text, MAX_LINE_LENGTH))
                        ? fields.error(value.where(), key + " must be one line of up to 200 printable characters")
                        : Optional.of(text));
    }

    private static Fields.Variables variables(Mapping vars, Problems problems) {
        Set<String> names = Set.copyOf(vars.entries().keySet());
        return new Fields.Variables(
                names,
                names.stream()
                        .filter(name -> vars.get(name).orElse(null) instanceof Sequence)
                        .collect(Collectors.toSet()),
                PolicyVariables.read(vars, problems));
    }

    private static void scope(Mapping map, Rules rules, Fields fields) {
        map.get("scope").ifPresent(value -> fields.choice(value, "scope", List.of("node", "cluster")));
        if (DataCheck.isForCluster(map)) {
            for (String key : List.of("deviation", "recognized")) {
                map.get(key)
                        .ifPresent(
                                value -> fields.problems.add(value.where(), "'%s' needs 'scope: node'".formatted(key)));
            }
            map.get("fix")
                    .ifPresent(fix -> fields.problems.add(
                            fix.where(),
                            "a check with 'scope: cluster' cannot have a fix: put it into a check for each node"));
        } else if (rules.requirements()
                .anyMatch(requirement -> requirement.terms().isCompared())) {
            fields.problems.add(map.where(), RuleReader.SAME + " needs 'scope: cluster'");
        }
    }
}
