package holdfast.audit.checkfile;

import holdfast.audit.check.FaultId;
import holdfast.audit.result.MessageParts;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.fact.Attribute;
import holdfast.model.fact.Condition;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Fact;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.ValueType;
import holdfast.model.fact.linux.FileFact;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Conditions on the items that one query finds. Every item must satisfy every condition. */
final class Requirement<S> implements CheckRule {

    /** Whether the items must exist. */
    enum Presence {
        /** {@code exists: true}. */
        REQUIRED,
        /** {@code exists: false}. */
        FORBIDDEN,
        /** The values of {@code if_missing}, which {@code not:} does not invert. */
        FAIL,
        PASS,
        SKIP
    }

    /**
     * What is required of the items.
     *
     * @param filter selects the items that the rest applies to
     * @param isCompared whether the items must be the same on all cluster members
     */
    record Terms(
            List<Condition> filter,
            List<Condition> conditions,
            Presence presence,
            boolean isNegated,
            boolean isCompared) {}

    private final Fact<S> fact;
    private final Query query;
    private final Terms terms;
    private final String summary;

    Requirement(Fact<S> fact, Query query, Terms terms) {
        this.fact = fact;
        this.query = query;
        this.terms = terms;
        summary = text(false);
    }

    private String text(boolean withPatterns) {
        String conditions = terms.conditions().isEmpty()
                ? terms.presence() == Presence.FORBIDDEN ? "absent" : "present"
                : phrases(terms.conditions(), withPatterns);
        return (terms.isNegated() ? "not " : "") + subject() + filterText(withPatterns) + ": " + conditions
                + (terms.isCompared() ? ", the same on all members" : "");
    }

    String filterText(boolean withPatterns) {
        return terms.filter().isEmpty() ? "" : " (where: " + phrases(terms.filter(), withPatterns) + ")";
    }

    private String phrases(List<Condition> conditions, boolean withPatterns) {
        return conditions.stream()
                .map(one -> {
                    boolean isMain = one.attribute().equals(fact.schema().main());
                    return withPatterns ? one.definition(isMain) : one.phrase(isMain);
                })
                .collect(Collectors.joining(", "));
    }

    Fact<S> fact() {
        return fact;
    }

    Query query() {
        return query;
    }

    Terms terms() {
        return terms;
    }

    /** Whether {@code fix: auto} can correct any deviation from it. */
    boolean canHaveFix() {
        return fact.schema().fixable() && !terms.isNegated();
    }

    /** The kind and subject, for messages. */
    String subject() {
        return fact.schema().name() + " " + Clean.line(query.subject().replace('\n', ' '), TextSize.NAME);
    }

    @Override
    public String summary() {
        return summary;
    }

    @Override
    public String definition() {
        return text(true);
    }

    @Override
    public Stream<Requirement<?>> requirements() {
        return Stream.of(this);
    }

    /** Returns the items that pass the filter. One that cannot be tested makes the selection unknown. */
    Reading<List<Observation>> selected(Observer observer) {
        Reading<List<Observation>> all = observer.observe(this);
        if (terms.filter().isEmpty() || !(all instanceof Reading.Known<List<Observation>>(var items))) {
            return all;
        }
        List<Observation> selected = new ArrayList<>();
        for (Observation item : items) {
            List<String> unknown = new ArrayList<>();
            if (violated(item, terms.filter(), unknown).isEmpty()) {
                if (!unknown.isEmpty()) {
                    return new Reading.Unknown<>(unknown.getFirst());
                }
                selected.add(item);
            }
        }
        return Reading.known(selected);
    }

    Reading<String> value(Observation item, Attribute attribute) {
        Reading<String> value = item.value(attribute.name());
        return value.map(found -> fact.canonical(query, attribute.name(), found));
    }

    @Override
    public RuleResult evaluate(Observer observer) {
        return switch (selected(observer)) {
            case Reading.Unknown<List<Observation>>(var why) ->
                RuleResult.of(RuleResult.Status.UNKNOWN, MessageParts.unreadable(subject(), why));
            case Reading.Known<List<Observation>>(var items) ->
                evaluate(items, observer).showing(pass -> PassEvidence.add(pass, this, items));
        };
    }

    private RuleResult evaluate(List<Observation> items, Observer observer) {
        if (terms.isNegated() && !items.isEmpty()) {
            return noneOf(items, observer);
        }
        RuleResult result = items.isEmpty() ? missing(observer) : present(items, observer);
        boolean isExplicit = terms.presence() == Presence.REQUIRED || terms.presence() == Presence.FORBIDDEN;
        return terms.isNegated() && isExplicit ? inverted(result) : result;
    }

    private RuleResult missing(Observer observer) {
        if (terms.presence() == Presence.FORBIDDEN) {
            return RuleResult.PASS;
        }
        String message = terms.filter().isEmpty()
                ? fact.describeMissing(query)
                : "nothing was found for " + subject() + filterText(false);
        if (terms.presence() == Presence.PASS || terms.presence() == Presence.SKIP) {
            return RuleResult.of(
                    terms.presence() == Presence.PASS ? RuleResult.Status.PASS : RuleResult.Status.SKIP, message);
        }
        Set<String> attributes = new HashSet<>(Set.of(Deviation.EXISTS));
        Map<String, String> wanted = targets(terms.conditions(), Optional.empty(), attributes);
        wanted.put(Deviation.EXISTS, "true");
        RuleResult result = failure(
                List.of(message),
                "missing",
                List.of(FaultId.of("missing", fact.schema().name(), query.subject())),
                List.of(new Deviation(Optional.empty(), attributes, wanted, conditionsAfterFix())),
                observer);
        return terms.filter().isEmpty() || observer.observe(this).equals(Reading.known(List.of()))
                ? result
                : excluded(result);
    }

    /** The fix for a missing item would replace an item that exists but does not pass the filter. */
    private RuleResult excluded(RuleResult missing) {
        return new RuleResult(
                missing.status(),
                missing.messages(),
                missing.faults(),
                () -> missing.remedy()
                        .get()
                        .map(fix -> Remedy.refused(
                                "%s exists, but the check's 'where' excludes it".formatted(subject()),
                                "change %s manually, or move the conditions out of 'where'".formatted(subject()))));
    }

    private RuleResult present(List<Observation> items, Observer observer) {
        if (terms.presence() == Presence.FORBIDDEN) {
            return failure(
                    items.stream()
                            .map(item -> fact.describePresent(query, item))
                            .toList(),
                    items.getFirst().label(),
                    items.stream()
                            .map(item -> FaultId.of("present", fact.schema().name(), item.name()))
                            .toList(),
                    items.stream()
                            .map(item -> new Deviation(
                                    Optional.of(item), Set.of(Deviation.EXISTS), Map.of(Deviation.EXISTS, "false")))
                            .toList(),
                    observer);
        }
        List<String> unknown = new ArrayList<>();
        List<String> messages = new ArrayList<>();
        List<FaultId> ids = new ArrayList<>();
        List<Deviation> deviations = new ArrayList<>();
        String actual = "";
        for (Observation item : items) {
            List<Violation> violations = violated(item, terms.conditions(), unknown);
            for (Violation violation : violations) {
                Attribute attribute = violation.condition().attribute();
                Optional<String> quoted = Optional.of(violation.value())
                        .filter(value -> attribute.type() == ValueType.CONTENT && fact.isPublic(item))
                        .map(value -> "'%s'".formatted(Clean.line(value.strip(), TextSize.VALUE)));
                messages.add(quoted.map(text -> item.label() + " says " + text)
                        .orElseGet(() -> fact.describe(item, violation.condition(), violation.value())));
                String stable = attribute.type().isStable() ? violation.value() : "";
                ids.add(FaultId.of("deviation", fact.schema().name(), item.name(), attribute.name(), stable));
                // "false" would not say what is false.
                String shown = attribute.type() == ValueType.BOOLEAN
                        ? messages.getLast()
                        : ValueTrace.shown(attribute, violation.value());
                actual = actual.isEmpty() ? quoted.orElse(shown) : actual;
            }
            if (!violations.isEmpty()) {
                Set<String> attributes = new HashSet<>();
                Map<String, String> wanted =
                        targets(violations.stream().map(Violation::condition).toList(), Optional.of(item), attributes);
                deviations.add(new Deviation(Optional.of(item), attributes, wanted, conditionsAfterFix()));
            }
        }
        if (!deviations.isEmpty()) {
            return failure(messages, actual, ids, deviations, observer);
        }
        return unknown.isEmpty()
                ? RuleResult.PASS
                : new RuleResult(RuleResult.Status.UNKNOWN, unknown, List.of(), Optional::empty);
    }

    /** Returns the conditions that an item must satisfy after {@code fix: auto}. */
    private List<Condition> conditionsAfterFix() {
        return query.option(FileFact.TEMPLATE).map(this::conditionsAfterWriting).orElse(terms.conditions());
    }

    /** A required file must still pass the filter. For an optional one that fails it, no condition applies. */
    List<Condition> conditionsAfterWriting(String content) {
        if (terms.presence() == Presence.PASS || terms.presence() == Presence.SKIP) {
            return FileFact.mismatch(content, terms.filter()).isPresent() ? List.of() : terms.conditions();
        }
        return Stream.concat(terms.filter().stream(), terms.conditions().stream())
                .toList();
    }

    private record Violation(Condition condition, String value) {}

    /** Returns the violated conditions, and adds the reasons why others could not be tested to {@code unknown}. */
    private List<Violation> violated(Observation item, List<Condition> conditions, List<String> unknown) {
        List<Violation> violations = new ArrayList<>(0);
        for (Condition condition : conditions) {
            String words = condition.attribute().name();
            switch (value(item, condition.attribute())) {
                case Reading.Unknown<String>(var why) ->
                    unknown.add(
                            condition.attribute().type() == ValueType.BOOLEAN
                                    ? "the attribute '%s' of %s is unknown: %s".formatted(words, item.label(), why)
                                    : "the %s of %s is unknown: %s".formatted(words, item.label(), why));
                case Reading.Known<String>(var value) -> {
                    Optional<Boolean> holds = condition.test(value);
                    if (holds.isEmpty()) {
                        unknown.add("the %s of %s is not a number: %s"
                                .formatted(words, item.label(), Clean.line(value, TextSize.NAME)));
                    } else if (!holds.get()) {
                        violations.add(new Violation(condition, value));
                    }
                }
            }
        }
        return violations;
    }

    /** Returns a target value for the attributes of the violated conditions, and adds their names to the set. */
    private Map<String, String> targets(List<Condition> violated, Optional<Observation> item, Set<String> attributes) {
        Map<String, String> wanted = new HashMap<>();
        for (Condition one : violated) {
            Attribute attribute = one.attribute();
            if (attributes.add(attribute.name())) {
                Condition.target(
                                terms.conditions().stream()
                                        .filter(other -> other.attribute().equals(attribute))
                                        .toList(),
                                item.map(found -> value(found, attribute) instanceof Reading.Known<String>(var value)
                                        ? value
                                        : null))
                        .filter(value -> !fact.isIdentifier(attribute)
                                || terms.conditions().stream()
                                        .anyMatch(other -> other.attribute().equals(attribute) && other.names(value)))
                        .ifPresent(value -> wanted.put(attribute.name(), value));
            }
        }
        return wanted;
    }

    private RuleResult failure(
            List<String> messages, String actual, List<FaultId> ids, List<Deviation> deviations, Observer observer) {
        Optional<S> state = terms.isNegated() ? Optional.empty() : observer.state(this);
        return new RuleResult(
                RuleResult.Status.FAIL,
                messages,
                List.of(new RuleResult.Fault(summary, actual, ids, fact.advice(query, deviations))),
                () -> state.flatMap(known -> fact.fix(known, query, deviations)));
    }

    /** Under {@code not:}, no item may satisfy the conditions. One item that does not must not hide the others. */
    private RuleResult noneOf(List<Observation> items, Observer observer) {
        RuleResult outcome = RuleResult.PASS;
        for (Observation item : items) {
            RuleResult result = inverted(present(List.of(item), observer));
            if (result.status() == RuleResult.Status.FAIL) {
                return result;
            }
            outcome = outcome.status() == RuleResult.Status.PASS ? result : outcome;
        }
        return outcome;
    }

    private RuleResult inverted(RuleResult result) {
        return switch (result.status()) {
            case FAIL -> RuleResult.PASS;
            case UNKNOWN, SKIP -> result;
            case PASS -> {
                String found = summary.substring("not ".length());
                FaultId id = FaultId.of("forbidden", fact.schema().name(), query.subject());
                yield new RuleResult(
                        RuleResult.Status.FAIL,
                        List.of("the node has a state that is not allowed: " + found),
                        List.of(new RuleResult.Fault(summary, found, List.of(id), List.of())),
                        Optional::empty);
            }
        };
    }
}
