package holdfast.audit.checkfile;

import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.fact.Attribute;
import holdfast.model.fact.Condition;
import holdfast.model.fact.Observation;
import holdfast.model.fact.ValueOrigin;
import holdfast.model.fact.ValueType;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Describes what a requirement that holds has observed, so that a reader can confirm it on the node. */
final class PassEvidence {

    private static final int LINES = 6;
    private static final int NAMES = 5;
    private static final int LENGTH = 195;

    private PassEvidence() {}

    /** Items with the same values share a line. */
    static Verdict.Pass add(Verdict.Pass pass, Requirement<?> requirement, List<Observation> items) {
        String source = Clean.line(requirement.fact().shownBy(requirement.query()), TextSize.VALUE);
        if (items.isEmpty()) {
            return pass.evidence(
                    requirement.terms().filter().isEmpty()
                            ? requirement.fact().describeMissing(requirement.query())
                            : "nothing was found for " + requirement.subject() + requirement.filterText(false),
                    source);
        }
        Map<String, List<Observation>> byValues = new LinkedHashMap<>();
        items.forEach(item -> byValues.computeIfAbsent(values(requirement, item), key -> new ArrayList<>())
                .add(item));
        Verdict.Pass shown = pass;
        for (Map.Entry<String, List<Observation>> same :
                byValues.entrySet().stream().limit(LINES).toList()) {
            // A context, such as one kind of SSH client, matters only if the value depends on it.
            List<String> names = same.getValue().stream()
                    .map(item -> byValues.size() > 1 ? item.label() : item.name())
                    .distinct()
                    .toList();
            List<String> origins = same.getValue().stream()
                    .map(Observation::origin)
                    .filter(origin -> origin.kind() != ValueOrigin.Kind.OTHER)
                    .map(ValueOrigin::text)
                    .distinct()
                    .toList();
            shown = shown.evidence(
                    line(requirement, names, same.getKey(), byValues.size() == 1),
                    origins.isEmpty() ? source : source + "; " + Plural.list(origins, 2));
        }
        return byValues.size() > LINES ? shown.evidence("further items with other values", source) : shown;
    }

    /** The values come last, so the names are left out if the line would be cut. */
    private static String line(Requirement<?> requirement, List<String> names, String values, boolean areAll) {
        if (requirement.fact().takesShell()) {
            // The names of its items are keys from the output.
            String path = requirement.query().option("json").map(" at "::concat).orElse("");
            return "the command%s: %s".formatted(path, values);
        }
        String subject = requirement.query().subject();
        if (names.size() == 1
                && names.getFirst().endsWith(subject)
                && !values.contains(" ")
                && isSetting(requirement)) {
            return subject + " " + values;
        }
        // The number and the names of many items, such as log files, change between scans.
        String listed = String.join(", ", names);
        boolean fits = names.size() == 1 || (names.size() <= NAMES && listed.length() + values.length() <= LENGTH);
        if (fits) {
            return listed + ": " + values;
        }
        return (areAll ? "every item of " : "some items of ") + requirement.subject() + requirement.filterText(false)
                + ": " + values;
    }

    private static boolean isSetting(Requirement<?> requirement) {
        return requirement.fact().schema().main().name().equals("value");
    }

    private static String values(Requirement<?> requirement, Observation item) {
        Requirement.Terms terms = requirement.terms();
        // An item's name is already shown, so the values that selected it say more.
        List<Condition> compared = terms.conditions().stream()
                .filter(condition -> !condition.attribute().name().equals("name"))
                .toList();
        List<Condition> conditions = compared.isEmpty() ? terms.filter() : compared;
        if (conditions.isEmpty()) {
            return terms.isCompared() ? "the same on all members" : "present";
        }
        return conditions.stream()
                .map(condition -> value(requirement, item, condition))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Content and output may hold a secret, and an age or size changes between scans, so only the condition is shown. */
    private static String value(Requirement<?> requirement, Observation item, Condition condition) {
        Attribute attribute = condition.attribute();
        if (!(requirement.value(item, attribute) instanceof Reading.Known<String>(var value))) {
            return attribute.words() + " unknown";
        }
        boolean holds = condition.test(value).orElse(false);
        boolean isText = attribute.type() == ValueType.CONTENT || attribute.type() == ValueType.OUTPUT;
        if (isText && condition.revealsValue()) {
            return "its %s is %sas specified".formatted(attribute.words(), holds ? "" : "not ");
        }
        if (isText || attribute.type() == ValueType.DURATION || attribute.name().equals("size")) {
            return (holds ? "" : "not true that ") + condition.phrase(false);
        }
        if (attribute.type() == ValueType.BOOLEAN) {
            return (value.equals("true") ? "" : "not ") + attribute.words();
        }
        boolean isNamed = attribute.name().equals("value") || attribute.name().equals("words");
        return (isNamed ? "" : attribute.words() + " ") + attribute.type().show(value);
    }
}
