package holdfast.audit.checkfile;

import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Sequence;
import holdfast.model.fact.Attribute;
import holdfast.model.fact.Condition;
import holdfast.model.fact.Fact;
import holdfast.model.fact.Matcher;
import holdfast.model.fact.Query;
import holdfast.model.fact.ValueType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the conditions in an item, in all their forms. */
final class ConditionReader {

    /** What a key means. An attribute's own key takes a value to equal, or a map of matchers. */
    private record Meaning(Attribute attribute, Optional<Matcher> matcher) {}

    private final Fact<?> fact;
    private final Fields fields;
    private final Map<String, Meaning> meanings = new LinkedHashMap<>();

    ConditionReader(Fact<?> fact, Fields fields) {
        this.fact = fact;
        this.fields = fields;
        Attribute main = fact.schema().main();
        matchers(main).forEach((key, matcher) -> meanings.put(key, new Meaning(main, Optional.of(matcher))));
        for (Attribute attribute : fact.schema().attributes()) {
            meanings.put(attribute.name(), new Meaning(attribute, Optional.empty()));
            if (attribute.type().isOrdered()) {
                meanings.putIfAbsent("min_" + attribute.name(), new Meaning(attribute, Optional.of(Matcher.AT_LEAST)));
                meanings.putIfAbsent("max_" + attribute.name(), new Meaning(attribute, Optional.of(Matcher.AT_MOST)));
            }
        }
    }

    private static Map<String, Matcher> matchers(Attribute attribute) {
        Map<String, Matcher> matchers = new LinkedHashMap<>();
        for (Matcher matcher : Matcher.values()) {
            if (matcher.appliesTo(attribute.type())) {
                matchers.put(matcher.key(), matcher);
            }
        }
        return matchers;
    }

    Set<String> keys() {
        return meanings.keySet();
    }

    /** Returns the names of the attributes that the map compares. */
    List<String> attributes(Mapping map) {
        return map.entries().keySet().stream()
                .flatMap(key -> Stream.ofNullable(meanings.get(key)))
                .map(meaning -> meaning.attribute().name())
                .toList();
    }

    List<Condition> read(Mapping map, Query query) {
        List<Condition> conditions = new ArrayList<>();
        map.entries().forEach((key, entry) -> {
            Meaning meaning = meanings.get(key);
            if (meaning == null) {
                return;
            }
            Attribute attribute = meaning.attribute();
            if (meaning.matcher().isPresent() || !(entry.value() instanceof Mapping inner)) {
                Matcher matcher = meaning.matcher().orElse(Matcher.EQUALS);
                condition(query, key, attribute, matcher, entry.value()).ifPresent(conditions::add);
                return;
            }
            Map<String, Matcher> matchers = matchers(attribute);
            fields.allowOnly(inner, matchers.keySet(), "'" + key + "'");
            if (inner.entries().isEmpty()) {
                fields.problems.add(inner.where(), key + " needs a value or a matcher such as 'one_of'");
            }
            matchers.forEach((name, matcher) -> inner.get(name)
                    .flatMap(value -> condition(query, name, attribute, matcher, value))
                    .ifPresent(conditions::add));
        });
        return conditions;
    }

    private Optional<Condition> condition(Query query, String key, Attribute attribute, Matcher matcher, Value value) {
        Optional<List<String>> written;
        Optional<String> meaning = Optional.empty();
        if (matcher.takesPattern() && value instanceof Mapping map) {
            fields.allowOnly(map, List.of("pattern", "meaning"), "'" + key + "'");
            meaning = fields.required(map, "meaning").flatMap(text -> fields.text(text, "meaning"));
            written = fields.required(map, "pattern")
                    .flatMap(pattern -> fields.pattern(pattern, "pattern"))
                    .map(List::of);
        } else if (matcher.takesPattern()) {
            written = fields.pattern(value, key).map(List::of);
        } else if (matcher.takesList()) {
            written = fields.texts(value, key);
        } else if (attribute.type() == ValueType.WORDS) {
            written = fields.texts(value, key).map(words -> List.of(String.join(" ", words)));
        } else if (value instanceof Sequence) {
            return fields.error(value.where(), "%s takes one value: use 'one_of' for a list".formatted(key));
        } else {
            written = fields.text(value, key).map(List::of);
        }
        if (written.filter(List::isEmpty).isPresent()) {
            return fields.error(value.where(), "the list for '%s' is empty: give at least one item".formatted(key));
        }
        boolean isPart = matcher.takesPattern() || matcher == Matcher.CONTAINS || matcher == Matcher.NOT_CONTAINS;
        List<String> values = new ArrayList<>();
        for (String given : written.orElse(List.of())) {
            String text = isPart ? given : Fields.spelled(given, attribute.choices());
            Optional<String> parsed = isPart
                    ? Optional.of(text)
                    : fields.parsed(
                            value.where(), key, attribute.type(), fact.canonical(query, attribute.name(), text));
            if (parsed.isEmpty()) {
                return Optional.empty();
            }
            if (!isPart
                    && !attribute.choices().isEmpty()
                    && !attribute.choices().contains(parsed.get())) {
                return fields.error(
                        value.where(),
                        "%s must be one of %s, not '%s'".formatted(attribute.name(), attribute.description(), text));
            }
            values.add(parsed.get());
        }
        try {
            return written.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Condition(attribute, matcher, values, meaning.orElse("")));
        } catch (IllegalArgumentException e) {
            return fields.error(value.where(), String.valueOf(e.getMessage()));
        }
    }
}
