package holdfast.audit.checkfile;

import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.fact.Attribute;
import holdfast.model.fact.Observation;
import holdfast.model.fact.ValueType;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the values that a check reads, for its author. */
final class ValueTrace {

    private static final int ITEMS = 20;
    private static final String INDENT = " ".repeat(10);

    private ValueTrace() {}

    static List<String> lines(Rules rules, Observer observer) {
        List<String> lines = new ArrayList<>();
        rules.groups()
                .forEach(group -> lines.addAll(
                        lines(group, observer, rules.fixesAutomatically() && group.equals(rules.require()))));
        return lines.stream().map(line -> Clean.line(line, TextSize.SENTENCE)).toList();
    }

    private static List<String> lines(CheckRule rule, Observer observer, boolean needsFix) {
        if (rule instanceof CheckRule.Group group && !group.hasAlternatives()) {
            return group.rules().stream()
                    .flatMap(part -> lines(part, observer, needsFix).stream())
                    .toList();
        }
        RuleResult result = rule.evaluate(observer);
        List<String> lines = new ArrayList<>();
        switch (rule) {
            case Requirement<?> requirement -> {
                lines.add(heading(result, requirement.definition()));
                found(requirement, observer).forEach(line -> lines.add(INDENT + line));
            }
            case CheckRule.Group group -> {
                lines.add(heading(result, "any of:"));
                group.rules().forEach(part -> alternative(part, observer).forEach(line -> lines.add(INDENT + line)));
            }
        }
        if (needsFix
                && result.status() == RuleResult.Status.FAIL
                && result.remedy().get().isEmpty()) {
            lines.add(INDENT + "'fix: auto' cannot derive steps for this failure: list them under 'fix'"
                    + (rule.requirements().anyMatch(FixNotes::couldTakeTemplate) ? ", or add 'template'" : ""));
        }
        return lines;
    }

    private static List<String> alternative(CheckRule rule, Observer observer) {
        List<String> lines = lines(rule, observer, false);
        if (rule instanceof CheckRule.Group group
                && !group.isAny()
                && group.rules().size() > 1) {
            return Stream.concat(
                            Stream.of(heading(group.evaluate(observer), "all of:")),
                            lines.stream().map(INDENT::concat))
                    .toList();
        }
        return lines;
    }

    private static String heading(RuleResult result, String text) {
        return "%-8s%s".formatted(result.status().name().toLowerCase(Locale.ROOT), text);
    }

    private static List<String> found(Requirement<?> requirement, Observer observer) {
        return switch (requirement.selected(observer)) {
            case Reading.Unknown<List<Observation>>(var why) -> List.of(why);
            case Reading.Known<List<Observation>>(var items) ->
                items.isEmpty()
                        ? List.of("nothing found")
                        : Stream.concat(
                                        items.stream().limit(ITEMS).map(item -> line(requirement, item)),
                                        Stream.of(
                                                Plural.more(items.size(), ITEMS).strip()))
                                .filter(line -> !line.isEmpty())
                                .toList();
        };
    }

    private static String line(Requirement<?> requirement, Observation item) {
        String values = requirement.fact().schema().attributes().stream()
                .filter(attribute -> requirement.query().attributes().contains(attribute.name()))
                .map(attribute -> attribute.name() + " = "
                        + switch (requirement.value(item, attribute)) {
                            case Reading.Known<String>(var value) ->
                                attribute.type() == ValueType.CONTENT
                                        ? "not shown, because it may contain secrets (%s)"
                                                .formatted(Plural.count(
                                                        value.lines().count(), "line"))
                                        : shown(attribute, value);
                            case Reading.Unknown<String>(var why) -> "unknown (" + why + ")";
                        })
                .collect(Collectors.joining(", "));
        return item.label()
                + (values.isEmpty() ? "" : ": " + values)
                + item.origin().remark();
    }

    /** Returns a value for display. The content of a file is shown only as its digest. */
    static String shown(Attribute attribute, String value) {
        return attribute.type() == ValueType.CONTENT
                ? "content with SHA-256 " + Digests.sha256(value).substring(0, 12)
                : attribute.type().show(value);
    }
}
