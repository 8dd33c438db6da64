package holdfast.audit.checkfile;

import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Sequence;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Query;
import holdfast.model.fact.linux.FileFact;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the items under {@code require:} and {@code when:}. */
final class RuleReader {

    static final String SAME = "same_on_all_members";

    static final String FAILURE = "failure";

    private static final List<String> GROUPS = List.of("all", "any", "not");
    private static final List<String> COMMON = List.of(Deviation.EXISTS, "if_missing", "where", SAME, FAILURE);

    private final Map<String, Fact<?>> facts;
    private final Fields fields;
    private final boolean comparesAll;

    /**
     * Creates a reader.
     *
     * @param comparesAll whether the check itself has {@code same_on_all_members}
     */
    RuleReader(Map<String, Fact<?>> facts, Fields fields, boolean comparesAll) {
        this.facts = facts;
        this.fields = fields;
        this.comparesAll = comparesAll;
    }

    /** Returns the rules. They are incomplete if there are errors or unset variables. */
    CheckRule.Group read(Value list, String key) {
        return group(list, key, false, false);
    }

    private CheckRule.Group group(Value list, String key, boolean isNegated, boolean isNested) {
        return new CheckRule.Group(
                key.equals("any") != isNegated,
                fields.items(list, key).stream()
                        .flatMap(item -> rule(item, isNegated, isNested).stream())
                        .toList());
    }

    private Optional<CheckRule> rule(Value item, boolean isNegated, boolean isNested) {
        Optional<String> failure = (item instanceof Mapping map ? map.get(FAILURE) : Optional.<Value>empty())
                .flatMap(value -> fields.text(value, FAILURE));
        if (failure.isPresent() && (isNegated || failure.get().isBlank())) {
            return fields.error(
                    item.where(),
                    isNegated
                            ? "'failure' cannot be used under 'not': put it beside 'not'"
                            : "'failure' needs a message");
        }
        return withoutMessage(item, isNegated, isNested)
                .map(rule -> failure.isEmpty()
                        ? rule
                        : new CheckRule.Group(
                                false, List.of(rule), failure.map(text -> Clean.line(text.strip(), TextSize.VALUE))));
    }

    private Optional<CheckRule> withoutMessage(Value item, boolean isNegated, boolean isNested) {
        return fields.map(item, "a requirement").flatMap(map -> {
            Optional<String> group =
                    GROUPS.stream().filter(map.entries()::containsKey).findFirst();
            if (group.isEmpty()) {
                return kind(map).flatMap(fact -> requirements(fact, map, isNegated, isNested));
            }
            String key = group.get();
            Value inner = map.get(key).orElseThrow();
            Optional<String> other = map.entries().keySet().stream()
                    .filter(name -> !name.equals(key) && !name.equals(FAILURE))
                    .findFirst();
            if (other.isPresent()) {
                return fields.error(
                        map.where(),
                        "'%s' cannot be combined with '%s': move '%2$s' into each item below '%1$s', or remove it"
                                .formatted(key, other.get()));
            }
            if (!key.equals("not")) {
                return Optional.of(group(inner, key, isNegated, isNested || key.equals("any")));
            }
            if (inner instanceof Sequence list) {
                return list.items().size() == 1
                        ? rule(list.items().getFirst(), !isNegated, true)
                        : fields.error(inner.where(), "'not' takes one item: put several under 'any:' or 'all:'");
            }
            return rule(inner, !isNegated, true);
        });
    }

    /** Returns the kind of fact of an item. A kind's name can also be an attribute of another, so the first one counts. */
    Optional<Fact<?>> kind(Mapping map) {
        for (String key : map.entries().keySet()) {
            if (facts.containsKey(key)) {
                return Optional.of(facts.get(key));
            }
        }
        String first = map.entries().keySet().stream().findFirst().orElse("");
        List<String> known =
                Stream.concat(facts.keySet().stream().sorted(), GROUPS.stream()).toList();
        return fields.error(
                map.where(),
                "unknown kind of fact '%s' (valid: %s)%s"
                        .formatted(first, String.join(", ", known), Problems.hint(first, known)));
    }

    Optional<List<String>> subjects(Fact<?> fact, Mapping map) {
        String kind = fact.schema().name();
        Value subject = map.get(kind).orElseThrow();
        return fact.takesShell() ? fields.shell(subject, kind).map(List::of) : fields.texts(subject, kind);
    }

    Map<String, String> options(Fact<?> fact, Mapping map) {
        Map<String, String> options = new HashMap<>();
        for (FactSchema.Option option : fact.schema().options()) {
            map.get(option.name())
                    .flatMap(value -> option.name().equals(FileFact.TEMPLATE)
                            ? fields.template(value)
                            : fields.text(value, option.name()))
                    .ifPresent(text -> options.put(option.name(), text));
        }
        return options;
    }

    /** A list of subjects is short for one requirement for each, also under {@code not:}. */
    private <S> Optional<CheckRule> requirements(Fact<S> fact, Mapping map, boolean isNegated, boolean isNested) {
        FactSchema schema = fact.schema();
        ConditionReader conditions = new ConditionReader(fact, fields);
        int before = fields.problems.size();
        List<String> keys = new ArrayList<>(List.of(schema.name()));
        keys.addAll(conditions.keys());
        schema.options().forEach(option -> keys.add(option.name()));
        keys.addAll(COMMON);
        fields.allowOnly(map, keys, "'" + schema.name() + "'");
        Optional<Mapping> where = map.get("where").flatMap(value -> fields.map(value, "where"));
        where.ifPresent(filter -> fields.allowOnly(filter, conditions.keys(), "'where'"));

        boolean isCompared =
                map.get(SAME).flatMap(value -> fields.flag(value, SAME)).orElse(comparesAll && !isNested);
        if (isCompared && isNested) {
            fields.problems.add(map.where(), SAME + " cannot be used under 'any' or 'not'");
        }
        Requirement.Presence presence = presence(map);
        boolean hasConditions = conditions.keys().stream().anyMatch(map.entries()::containsKey);
        if (hasConditions && presence == Requirement.Presence.FORBIDDEN) {
            fields.problems.add(
                    map.where(), "'exists: false' cannot be combined with other conditions: move them under 'where:'");
        }
        if (fields.problems.size() == before
                && !hasConditions
                && !isCompared
                && map.get(Deviation.EXISTS).isEmpty()) {
            fields.problems.add(
                    map.where(), "nothing is required here: add a condition such as 'equals:' or 'exists: true'");
        }
        Map<String, String> options = options(fact, map);
        Set<String> attributes = new HashSet<>(conditions.attributes(map));
        where.ifPresent(filter -> attributes.addAll(conditions.attributes(filter)));
        if (isCompared) {
            fact.compared().forEach(attribute -> attributes.add(attribute.name()));
        }

        List<CheckRule> rules = new ArrayList<>();
        Optional<List<String>> subjects = subjects(fact, map);
        for (String subject : subjects.orElse(List.of())) {
            Query query = new Query(subject, options, attributes);
            if (fields.unset().isEmpty()) {
                fact.problem(query)
                        .ifPresent(why -> fields.problems.add(
                                map.get(schema.name()).orElseThrow().where(), why));
            }
            rules.add(new Requirement<>(
                    fact,
                    query,
                    new Requirement.Terms(
                            where.map(filter -> conditions.read(filter, query)).orElse(List.of()),
                            conditions.read(map, query),
                            presence,
                            isNegated,
                            isCompared)));
        }
        if (subjects.filter(List::isEmpty).isPresent()) {
            return fields.error(
                    map.where(), "the list for '%s' is empty: give at least one item".formatted(schema.name()));
        }
        return Optional.of(rules.size() == 1 ? rules.getFirst() : new CheckRule.Group(false, rules));
    }

    private Requirement.Presence presence(Mapping map) {
        Optional<Value> ifMissing = map.get("if_missing");
        if (ifMissing.isPresent() && map.get(Deviation.EXISTS).isPresent()) {
            fields.problems.add(ifMissing.get().where(), "use either 'exists' or 'if_missing', not both");
        }
        return map.get(Deviation.EXISTS)
                .flatMap(value -> fields.flag(value, Deviation.EXISTS))
                .map(exists -> exists ? Requirement.Presence.REQUIRED : Requirement.Presence.FORBIDDEN)
                .or(() -> ifMissing
                        .flatMap(value -> fields.choice(value, "if_missing", List.of("pass", "fail", "skip")))
                        .map(word -> Requirement.Presence.valueOf(word.toUpperCase(Locale.ROOT))))
                .orElse(Requirement.Presence.FAIL);
    }
}
