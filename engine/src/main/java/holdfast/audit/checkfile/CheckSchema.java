package holdfast.audit.checkfile;

import holdfast.audit.check.Severity;
import holdfast.model.fact.Attribute;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Matcher;
import holdfast.model.fact.ValueType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON Schema of check files, for completion in editors. It validates keys and leaves most values to {@link
 * CheckFile}, because any value can be a variable.
 */
public final class CheckSchema {

    private static final String VALUE = "value";
    private static final String VALUES = "values";
    private static final String ITEM = "item";
    private static final String ITEMS = "items";

    private final JsonMapper mapper = JsonMapper.shared();
    private final ObjectNode root = mapper.createObjectNode();
    private final ObjectNode definitions = mapper.createObjectNode();

    private CheckSchema() {}

    /** Returns the schema for these kinds of facts. */
    public static String json(List<Fact<?>> facts) {
        return new CheckSchema().write(facts.stream().map(Fact::schema).toList());
    }

    private String write(List<FactSchema> kinds) {
        root.put("$schema", "http://json-schema.org/draft-07/schema#").put("title", "holdfast check file");
        ArrayNode document = root.putArray("anyOf");
        refer(document.addObject(), "check");
        list(document.addObject(), "check");
        root.set("definitions", definitions);
        check();
        ArrayNode pattern = definitions.putObject("pattern").putArray("anyOf");
        refer(pattern.addObject(), VALUE);
        ObjectNode described = object(pattern.addObject(), "pattern", "meaning");
        key(described, "pattern", VALUE, "A regular expression in RE2 syntax");
        key(described, "meaning", VALUE, "What it finds, for findings: a noun phrase such as 'an absolute path'");
        ObjectNode value = definitions.putObject(VALUE);
        value.putArray("type").add("string").add("number").add("boolean");
        ArrayNode values = definitions.putObject(VALUES).putArray("anyOf");
        refer(values.addObject(), VALUE);
        refer(values.addObject().put("type", "array").putObject(ITEMS), VALUE);
        list(definitions.putObject(ITEMS), ITEM);
        ArrayNode items = definitions.putObject(ITEM).putArray("anyOf");
        ArrayNode given = definitions.putObject("given").putArray("anyOf");
        for (FactSchema kind : kinds) {
            item(worded(items.addObject(), kind.name()), kind);
            given(object(given.addObject(), kind.name()), kind);
        }
        key(worded(items.addObject(), "all"), "all", ITEMS, "Every item must hold");
        key(worded(items.addObject(), "any"), "any", ITEMS, "At least one item must hold");
        ArrayNode negated = key(worded(items.addObject(), "not"), "not", "The item must not hold")
                .putArray("anyOf");
        refer(negated.addObject(), ITEM);
        refer(negated.addObject(), ITEMS);
        steps();
        test();
        return mapper.writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
    }

    private void check() {
        ObjectNode keys = object(definitions.putObject("check"), "id", "title", "severity", "require");
        key(keys, "id", "AREA.NAME, such as site.banner")
                .put("type", "string")
                .put("pattern", "^" + CheckFile.ID + "$");
        key(keys, "title", VALUE, "The wanted state, in one line");
        key(keys, "problem", VALUE, "The fault, in one line");
        choice(
                keys,
                "severity",
                "The severity of a failure",
                Stream.of(Severity.values()).map(Severity::label));
        key(keys, "tags", VALUES, "Words that select the check with --tags");
        key(keys, "why", VALUE, "One or two sentences for the report");
        key(keys, "references", VALUES, "The sources of the requirement");
        key(keys, "advice", VALUES, "The manual steps that a failure shows");
        key(keys, "warning", VALUES, "The consequences of the fix, which the plan shows");
        key(keys, "recognized", ITEMS, "Items without which a pass is unknown");
        ObjectNode deviation =
                object(key(keys, "deviation", "Accepts a failure on nodes that need it"), "reason", "when");
        key(deviation, "reason", VALUE, "Why these nodes need it");
        key(deviation, "when", ITEMS, "Items that identify these nodes");
        ObjectNode applies = object(key(keys, "applies_to", "The check is skipped on other nodes"));
        flag(applies, "proxmox", "Whether Proxmox VE must be installed");
        key(applies, "debian", VALUES, "The major releases, such as [12, 13]");
        key(applies, "when", ITEMS, "Items that must hold for the check to apply");
        choice(keys, "scope", "One result for each node (default) or for each cluster", Stream.of("node", "cluster"));
        flag(keys, RuleReader.SAME, "Compare every fact between the members; requires scope: cluster");
        key(keys, "vars", "Variables and their defaults; the policy's vars override them")
                .put("type", "object");
        key(keys, "require", ITEMS, "Every item must hold");
        ArrayNode fix = key(keys, "fix", "auto, or a list of steps; without it the check only reports")
                .putArray("anyOf");
        fix.addObject().putArray("enum").add("auto");
        list(fix.addObject(), "step");
        list(key(keys, "tests", "Cases for holdfast checks test"), "test");
    }

    private void item(ObjectNode keys, FactSchema kind) {
        subject(keys, kind);
        conditions(keys, kind);
        flag(keys, Deviation.EXISTS, "Whether it must exist, or must not");
        choice(
                keys,
                "if_missing",
                "The result if it does not exist (default: fail)",
                Stream.of("pass", "fail", "skip"));
        conditions(object(key(keys, "where", "Consider only the matches that satisfy these conditions")), kind);
        flag(keys, RuleReader.SAME, "Compare it between the members; requires scope: cluster");
    }

    private static void given(ObjectNode keys, FactSchema kind) {
        subject(keys, kind);
        kind.attributes().forEach(attribute -> key(keys, attribute.name(), VALUES, attribute.description()));
        flag(keys, Deviation.EXISTS, "false if it does not exist");
        flag(keys, "unreadable", "true if it cannot be read");
    }

    private static void subject(ObjectNode keys, FactSchema kind) {
        key(keys, kind.name(), VALUES, kind.description());
        kind.options().forEach(option -> key(keys, option.name(), VALUE, option.description()));
    }

    private void conditions(ObjectNode keys, FactSchema kind) {
        matchers(keys, kind.main().type());
        for (Attribute attribute : kind.attributes()) {
            key(keys, attribute.name(), condition(attribute.type()), attribute.description());
        }
        for (Attribute attribute : kind.attributes()) {
            for (String bound : attribute.type().isOrdered() ? List.of("min", "max") : List.<String>of()) {
                if (!keys.has(bound + "_" + attribute.name())) {
                    key(
                            keys,
                            bound + "_" + attribute.name(),
                            VALUE,
                            "The %simum %s".formatted(bound, attribute.words()));
                }
            }
        }
    }

    /** Defines the condition on a value of this type once, and returns the name of that definition. */
    private String condition(ValueType type) {
        String name = type.name().toLowerCase(Locale.ROOT) + "_condition";
        if (!definitions.has(name)) {
            ArrayNode forms = definitions.putObject(name).putArray("anyOf");
            refer(forms.addObject(), type == ValueType.WORDS ? VALUES : VALUE);
            matchers(object(forms.addObject()), type);
        }
        return name;
    }

    private static void matchers(ObjectNode keys, ValueType type) {
        for (Matcher matcher : Matcher.values()) {
            if (matcher.appliesTo(type)) {
                boolean takesList = matcher.takesList() || (type == ValueType.WORDS && !matcher.takesPattern());
                refer(keys.putObject(matcher.key()), matcher.takesPattern() ? "pattern" : takesList ? VALUES : VALUE);
            }
        }
    }

    private void steps() {
        ArrayNode steps = definitions.putObject("step").putArray("anyOf");
        steps.addObject().putArray("enum").add("auto");
        ObjectNode onlyIf = object(steps.addObject(), "only_if", "problem", "advice");
        key(onlyIf, "only_if", VALUE, "A command that must succeed while the plan is made, and changes nothing");
        key(onlyIf, "problem", VALUE, "Why the fix is refused otherwise");
        key(onlyIf, "advice", VALUE, "What to do about it");
        ObjectNode unlessUsed = object(steps.addObject(), "unless_used", "problem", "advice");
        key(unlessUsed, "unless_used", VALUE, "A command that prints the users that the fix would harm, one per line");
        key(unlessUsed, "problem", VALUE, "Why the fix is refused if there is one; the users follow this text");
        key(unlessUsed, "advice", VALUE, "What lets the fix proceed");
        ObjectNode ends = object(steps.addObject(), "ends", "for");
        key(ends, "ends", VALUE, "The access that the fix ends on purpose");
        key(ends, "for", VALUE, "A command that prints the users that lose it, one per line");
        ObjectNode write = object(steps.addObject(), "write", "template");
        key(write, "write", VALUE, "The file to write");
        key(write, "template", VALUE, "Its content, as a FreeMarker template");
        key(write, "mode", VALUE, "The mode of a new file. An existing file must have it already");
        ObjectNode line = object(steps.addObject(), "line", "in");
        key(line, "line", VALUE, "The line to set");
        key(line, "in", VALUE, "The file that must contain the line");
        key(line, "replaces", VALUE, "A pattern for the lines that it replaces");
        key(line, "mode", VALUE, "The mode of a new file. An existing file must have it already");
        key(object(steps.addObject(), "validate"), "validate", VALUE, "A command that must accept the written files");
        ObjectNode run = object(steps.addObject(), "run", "undo");
        key(run, "run", VALUE, "A command that changes the node");
        key(run, "undo", VALUE, "The command that reverses it");
        key(run, "name", VALUE, "What the command does, for the plan");
        key(run, "timeout", VALUE, "The time limit (default: 30s)");
        ObjectNode reload = object(steps.addObject(), "reload");
        key(reload, "reload", VALUE, "A command that activates the files, also after an undo");
        for (ObjectNode step : List.of(run, reload)) {
            flag(step, "keeps_vote", "Whether the step cannot cost a cluster member its vote");
            ObjectNode changes = object(key(step, "changes", "What the step changes, so that it is no drift"));
            key(changes, "files", VALUES, "The files that it writes");
            key(changes, "packages", VALUES, "The packages that it installs or removes");
            key(changes, "units", VALUES, "The units that it enables, disables or masks");
        }
    }

    private void test() {
        ObjectNode keys = object(definitions.putObject("test"), "given", "then");
        key(keys, "name", VALUE, "The name in the output");
        key(keys, "vars", "Values for the check's variables").put("type", "object");
        ArrayNode given = key(keys, "given", "The facts; with scope: cluster, a list for each member")
                .putArray("anyOf");
        refer(given.addObject().put("type", "array").putObject(ITEMS), "given");
        ObjectNode ofMember = given.addObject().put("type", "object").putObject("additionalProperties");
        refer(ofMember.put("type", "array").putObject(ITEMS), "given");
        choice(keys, "then", "The expected result", Stream.of("pass", "fail", "skip", "unknown"));
    }

    /** Returns the keys of an item, which can have its own message. */
    private static ObjectNode worded(ObjectNode node, String required) {
        ObjectNode keys = object(node, required);
        key(keys, RuleReader.FAILURE, VALUE, "The message if this item fails. What was observed moves to the evidence");
        return keys;
    }

    /** Makes the node a map that has only known keys, and returns the place for them. */
    private static ObjectNode object(ObjectNode node, String... required) {
        node.put("type", "object").put("additionalProperties", false);
        if (required.length > 0) {
            Stream.of(required).forEach(node.putArray("required")::add);
        }
        return node.putObject("properties");
    }

    private static ObjectNode key(ObjectNode keys, String name, String description) {
        return keys.putObject(name).put("description", description);
    }

    private static void key(ObjectNode keys, String name, String definition, String description) {
        refer(key(keys, name, description), definition);
    }

    private static void flag(ObjectNode keys, String name, String description) {
        key(keys, name, description).putArray("type").add("boolean").add("string");
    }

    private static void choice(ObjectNode keys, String name, String description, Stream<String> words) {
        words.forEach(key(keys, name, description).putArray("enum")::add);
    }

    private static void list(ObjectNode node, String definition) {
        refer(node.put("type", "array").put("minItems", 1).putObject(ITEMS), definition);
    }

    private static void refer(ObjectNode node, String definition) {
        node.put("$ref", "#/definitions/" + definition);
    }
}
