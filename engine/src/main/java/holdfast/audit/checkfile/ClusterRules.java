package holdfast.audit.checkfile;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.fact.Attribute;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Evaluates a check with {@code scope: cluster}: its requirements on each member, and the comparison of members. */
final class ClusterRules {

    /** A member that the check applies to. Its rules depend on its own policy. */
    record Participant(String name, Rules rules, Observer observer) {}

    private ClusterRules() {}

    /**
     * Evaluates the members.
     *
     * @param others the results of the members that are not evaluated, by name
     */
    static Verdict evaluate(List<Participant> members, Map<String, Verdict> others) {
        List<RuleResult> results = new ArrayList<>();
        others.forEach((name, verdict) -> results.add(RuleResult.of(
                verdict instanceof Verdict.Unknown ? RuleResult.Status.UNKNOWN : RuleResult.Status.SKIP,
                name + ": " + verdict.because())));
        if (members.isEmpty()) {
            RuleResult result = CheckRule.Group.combine(false, results);
            return result.status() == RuleResult.Status.UNKNOWN
                    ? new Verdict.Unknown(result.messages().getFirst())
                    : Verdict.skip(
                            others.values().iterator().next() instanceof Verdict.NotApplicable first
                                    ? first.reason()
                                    : SkipReason.NOT_APPLICABLE,
                            "%s",
                            result.messages().getFirst());
        }
        members.forEach(member -> results.add(named(member)));
        Map<String, Map<String, Reading<String>>> compared = new LinkedHashMap<>();
        Map<String, String> shown = new LinkedHashMap<>();
        for (Participant member : members) {
            member.rules()
                    .require()
                    .requirements()
                    .filter(requirement -> requirement.terms().isCompared())
                    .forEach(requirement -> {
                        String label = label(requirement, true);
                        shown.put(label, label(requirement, false));
                        compared.computeIfAbsent(label, key -> new LinkedHashMap<>())
                                .put(member.name(), values(requirement, member.observer()));
                    });
        }
        if (!compared.isEmpty() && members.size() == 1) {
            RuleResult alone = CheckRule.Group.combine(false, results);
            return alone.status() == RuleResult.Status.PASS
                    ? Verdict.nothingToExamine(
                            "only %s was evaluated, so there is nothing to compare",
                            members.getFirst().name())
                    : members.getFirst().rules().verdict(alone);
        }
        compared.forEach((label, values) -> results.add(comparison(label, shown.getOrDefault(label, label), values)));
        return members.getFirst().rules().verdict(CheckRule.Group.combine(false, results));
    }

    private static RuleResult named(Participant member) {
        RuleResult result = member.rules().require().evaluate(member.observer());
        return new RuleResult(
                result.status(),
                result.messages().stream()
                        .map(text -> member.name() + ": " + text)
                        .toList(),
                result.faults().stream()
                        .map(fault -> new RuleResult.Fault(
                                fault.expected(),
                                fault.actual(),
                                fault.ids().stream()
                                        .map(id -> FaultId.of(id.key(), member.name(), id.value()))
                                        .toList(),
                                fault.advice(),
                                fault.observed().stream()
                                        .map(text -> member.name() + ": " + text)
                                        .toList()))
                        .toList(),
                Optional::empty,
                result.evidence());
    }

    /** Distinguishes requirements that read different things. */
    private static String label(Requirement<?> requirement, boolean withPatterns) {
        Query query = requirement.query();
        return requirement.fact().schema().name() + " " + query.subject().replace('\n', ' ')
                + new TreeMap<>(query.options())
                        .entrySet().stream()
                                .map(option -> ", " + option.getKey() + " " + option.getValue())
                                .collect(Collectors.joining())
                + requirement.filterText(withPatterns);
    }

    /** Returns the main attribute and the compared ones of all items. Long values are replaced by their digest. */
    private static Reading<String> values(Requirement<?> requirement, Observer observer) {
        FactSchema schema = requirement.fact().schema();
        return requirement.selected(observer).then(items -> {
            // The order of one item's values matters, such as the running one and that after a boot.
            Set<String> lines = new LinkedHashSet<>();
            for (Observation item : items.stream()
                    .sorted(Comparator.comparing(Observation::name))
                    .toList()) {
                for (Attribute attribute : requirement.fact().compared()) {
                    Reading<String> value = requirement.value(item, attribute);
                    if (!(value instanceof Reading.Known<String>(var text))) {
                        return value;
                    }
                    String name = item.name().equals(requirement.query().subject())
                                    || (requirement.fact().takesShell()
                                            && requirement
                                                    .query()
                                                    .option("json")
                                                    .isEmpty())
                            ? ""
                            : item.name() + " ";
                    lines.add(name
                            + (attribute.equals(schema.main()) ? "" : attribute.words() + " ")
                            + ValueTrace.shown(attribute, text));
                }
            }
            return Reading.known(lines.isEmpty() ? "missing" : String.join(", ", lines));
        });
    }

    private static RuleResult comparison(String id, String label, Map<String, Reading<String>> values) {
        Map<String, List<String>> membersByValue = new LinkedHashMap<>();
        RuleResult result = RuleResult.PASS;
        for (Map.Entry<String, Reading<String>> member : values.entrySet()) {
            switch (member.getValue()) {
                case Reading.Known<String>(var value) ->
                    membersByValue
                            .computeIfAbsent(value, key -> new ArrayList<>())
                            .add(member.getKey());
                case Reading.Unknown<String>(var why) ->
                    result = RuleResult.of(
                            RuleResult.Status.UNKNOWN,
                            "%s: %s could not be read: %s".formatted(member.getKey(), label, why));
            }
        }
        if (membersByValue.size() < 2) {
            return result;
        }
        String actual = membersByValue.entrySet().stream()
                .map(group -> Clean.line(group.getKey(), TextSize.VALUE) + " on " + Plural.list(group.getValue(), 5))
                .collect(Collectors.joining("; "));
        List<FaultId> ids = membersByValue.values().stream()
                .map(group -> FaultId.of("differs", id, group))
                .toList();
        return new RuleResult(
                RuleResult.Status.FAIL,
                List.of(label + " differs between members: " + actual),
                List.of(new RuleResult.Fault(label + ": the same on all members", actual, ids, List.of())),
                Optional::empty);
    }
}
