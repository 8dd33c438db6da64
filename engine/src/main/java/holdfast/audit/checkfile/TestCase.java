package holdfast.audit.checkfile;

import holdfast.audit.check.Verdict;
import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Sequence;
import holdfast.model.fact.Attribute;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.ValueType;
import holdfast.model.policy.PolicyVariables;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A case under {@code tests:}: facts in place of a node, and the expected result.
 *
 * @param members the given facts by member; one member for a node check
 */
record TestCase(SourceLocation where, String name, Rules rules, Map<String, Observer> members, String then) {

    private static final String UNREADABLE = "unreadable";

    /**
     * An item under {@code given:}.
     *
     * @param item empty if it does not exist
     */
    private record Given(Fact<?> fact, Query query, Optional<Observation> item, boolean isUnreadable) {

        boolean covers(Requirement<?> requirement) {
            return fact.equals(requirement.fact())
                    && query.subject().equals(requirement.query().subject())
                    && requirement
                            .query()
                            .options()
                            .entrySet()
                            .containsAll(query.options().entrySet());
        }
    }

    static Optional<TestCase> read(
            Mapping map,
            int number,
            Mapping check,
            Map<String, Fact<?>> facts,
            Fields.Variables defaults,
            Problems problems) {
        Fields plain = new Fields(defaults, problems);
        plain.allowOnly(map, List.of("name", "vars", "given", "then"), "a test");
        Optional<Mapping> vars = map.get("vars").flatMap(value -> plain.map(value, "vars"));
        vars.ifPresent(own -> plain.allowOnly(own, defaults.declared(), "the test's vars"));
        Fields fields = new Fields(
                defaults.overriddenBy(
                        vars.map(own -> PolicyVariables.read(own, problems)).orElse(Map.of())),
                problems);
        Rules rules = Rules.read(check, facts, fields);
        Map<String, Observer> members = new LinkedHashMap<>();
        RuleReader reader = new RuleReader(facts, fields, false);
        fields.required(map, "given").ifPresent(given -> {
            if (!DataCheck.isForCluster(check)) {
                members.put("", observer(given, rules, reader, fields));
            } else if (given instanceof Mapping byMember && !byMember.entries().isEmpty()) {
                byMember.entries()
                        .forEach((name, entry) -> members.put(name, observer(entry.value(), rules, reader, fields)));
            } else {
                problems.add(
                        given.where(),
                        "with 'scope: cluster', given must be a map from member names to lists of facts");
            }
        });
        String name =
                map.get("name").flatMap(value -> fields.literal(value, "name")).orElse("case " + number);
        return fields.required(map, "then")
                .flatMap(value -> fields.choice(value, "then", List.of("pass", "fail", "skip", "unknown")))
                .map(then -> new TestCase(map.where(), name, rules, members, then));
    }

    private static Observer observer(Value list, Rules rules, RuleReader reader, Fields fields) {
        List<Given> all = new ArrayList<>();
        for (Value item : list instanceof Sequence some ? some.items() : fields.items(list, "given")) {
            fields.map(item, "a given fact")
                    .ifPresent(map -> reader.kind(map).ifPresent(fact -> {
                        for (Given given : given(fact, map, reader, fields)) {
                            all.add(given);
                            if (rules.unset().isEmpty() && rules.requirements().noneMatch(given::covers)) {
                                fields.problems.add(
                                        map.where(),
                                        "the check does not read %s %s: write it exactly as under 'require'"
                                                .formatted(
                                                        fact.schema().name(),
                                                        given.query().subject()));
                            }
                        }
                    }));
        }
        return requirement -> observe(requirement, all);
    }

    private static List<Given> given(Fact<?> fact, Mapping map, RuleReader reader, Fields fields) {
        FactSchema schema = fact.schema();
        List<String> keys = new ArrayList<>(List.of(schema.name()));
        Map<String, String> values = new HashMap<>();
        for (Attribute attribute : schema.attributes()) {
            keys.add(attribute.name());
            map.get(attribute.name())
                    .flatMap(value -> attribute.type() == ValueType.WORDS
                            ? fields.texts(value, attribute.name()).map(words -> String.join(" ", words))
                            : fields.typed(value, attribute.name(), attribute.type()))
                    .ifPresent(value -> values.put(attribute.name(), value));
        }
        schema.options().forEach(option -> keys.add(option.name()));
        keys.addAll(List.of(Deviation.EXISTS, UNREADABLE));
        fields.allowOnly(map, keys, "a given '" + schema.name() + "'");
        boolean exists = map.get(Deviation.EXISTS)
                .flatMap(value -> fields.flag(value, Deviation.EXISTS))
                .orElse(true);
        boolean isUnreadable = map.get(UNREADABLE)
                .flatMap(value -> fields.flag(value, UNREADABLE))
                .orElse(false);
        Map<String, String> options = reader.options(fact, map);
        return reader.subjects(fact, map).orElse(List.of()).stream()
                .map(subject -> new Given(
                        fact,
                        new Query(subject, options, Set.of()),
                        exists ? Optional.of(Observation.of(subject, values)) : Optional.empty(),
                        isUnreadable))
                .toList();
    }

    private static Reading<List<Observation>> observe(Requirement<?> requirement, List<Given> all) {
        List<Given> own =
                all.stream().filter(given -> given.covers(requirement)).toList();
        if (own.isEmpty() || own.stream().anyMatch(Given::isUnreadable)) {
            return new Reading.Unknown<>(
                    own.isEmpty() ? "it is not listed under 'given'" : "it is given as unreadable");
        }
        List<Observation> items = new ArrayList<>();
        for (Observation item :
                own.stream().flatMap(given -> given.item().stream()).toList()) {
            Reading<List<Observation>> reading = requirement.fact().given(requirement.query(), item);
            if (!(reading instanceof Reading.Known<List<Observation>>(var known))) {
                return reading;
            }
            items.addAll(known);
        }
        return Reading.known(items);
    }

    CaseResult run() {
        Verdict verdict = members.containsKey("") ? onNode(members.get("")) : onCluster();
        String actual = switch (verdict) {
            case Verdict.Pass pass -> "pass";
            case Verdict.Fail fail -> "fail";
            case Verdict.NotApplicable skip -> "skip";
            case Verdict.Unknown unknown -> "unknown";
        };
        return new CaseResult(where, name, then, actual, Clean.line(verdict.because(), TextSize.MESSAGE));
    }

    private Verdict onNode(Observer node) {
        return rules.inapplicable(node).orElseGet(() -> rules.evaluate(node));
    }

    private Verdict onCluster() {
        List<ClusterRules.Participant> participants = new ArrayList<>();
        Map<String, Verdict> others = new LinkedHashMap<>();
        members.forEach((member, observer) -> rules.inapplicable(observer)
                .ifPresentOrElse(
                        verdict -> others.put(member, verdict),
                        () -> participants.add(new ClusterRules.Participant(member, rules, observer))));
        return ClusterRules.evaluate(participants, others);
    }
}
