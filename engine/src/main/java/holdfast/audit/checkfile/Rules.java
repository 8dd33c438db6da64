package holdfast.audit.checkfile;

import holdfast.audit.check.AdviceReader;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Sequence;
import holdfast.model.fact.Fact;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.ServiceLoads;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a check requires and how it is fixed, for one set of variables.
 *
 * @param when the rules that decide whether the check applies
 * @param recognized the rules without which a pass is unknown
 * @param exception when a failure is an accepted deviation
 * @param steps the explicit steps, which can accompany the automatic ones
 * @param unset the variables that need a value before the check can be evaluated
 */
record Rules(
        String id,
        String title,
        Optional<CheckRule.Group> when,
        CheckRule.Group require,
        Optional<CheckRule.Group> recognized,
        Optional<Exemption> exception,
        boolean fixesAutomatically,
        Optional<Remedy.Steps> steps,
        List<String> advice,
        List<String> warnings,
        Set<String> unset,
        Verdict.Pass pass) {

    private static final int SHOWN = 3;

    /** The value of {@code deviation:}. */
    record Exemption(String reason, CheckRule.Group when) {

        static Optional<Exemption> read(Mapping map, Map<String, Fact<?>> facts, Fields fields) {
            fields.allowOnly(map, List.of("reason", "when"), "'deviation'");
            Optional<String> reason = fields.required(map, "reason").flatMap(value -> fields.text(value, "reason"));
            return fields.required(map, "when")
                    .map(list -> new RuleReader(facts, fields, false).read(list, "when"))
                    .flatMap(when -> reason.map(text -> new Exemption(text, when)));
        }
    }

    /** Reads the parts of a check that can contain variables. */
    static Rules read(Mapping check, Map<String, Fact<?>> facts, Fields fields) {
        boolean comparesAll = check.get(RuleReader.SAME)
                .flatMap(value -> fields.flag(value, RuleReader.SAME))
                .orElse(false);
        Optional<CheckRule.Group> when = check.get("applies_to")
                .flatMap(value -> value instanceof Mapping map ? map.get("when") : Optional.empty())
                .map(list -> new RuleReader(facts, fields, false).read(list, "when"));
        CheckRule.Group require = fields.required(check, "require")
                .map(list -> new RuleReader(facts, fields, comparesAll).read(list, "require"))
                .orElse(new CheckRule.Group(false, List.of()));
        Optional<Value> fix = check.get("fix");
        boolean isAuto = fix.stream()
                .flatMap(value -> value instanceof Sequence list ? list.items().stream() : Stream.of(value))
                .anyMatch(StepReader::isAuto);
        if (!isAuto && fix.isPresent() && !(fix.get() instanceof Sequence)) {
            fields.problems.add(fix.get().where(), "fix must be 'auto' or a list of steps");
        }
        if (isAuto
                && fields.unset().isEmpty()
                && require.requirements().findAny().isPresent()
                && require.requirements().noneMatch(Requirement::canHaveFix)) {
            fields.problems.add(
                    fix.orElseThrow().where(),
                    "none of these requirements has an automatic fix: give a list of steps, or remove 'fix'");
        }
        return new Rules(
                check.get("id").flatMap(value -> fields.literal(value, "id")).orElse(""),
                check.get("title").orElse(null) instanceof Value.Scalar title ? title.text() : "",
                when,
                require,
                check.get("recognized").map(list -> new RuleReader(facts, fields, false).read(list, "recognized")),
                check.get("deviation")
                        .flatMap(value -> fields.map(value, "deviation"))
                        .flatMap(map -> Exemption.read(map, facts, fields)),
                isAuto,
                fix.filter(Sequence.class::isInstance).map(list -> new StepReader(fields).read(list)),
                check.get("advice")
                        .flatMap(value -> fields.texts(value, "advice"))
                        .orElse(List.of()),
                check.get("warning")
                        .flatMap(value -> fields.texts(value, "warning"))
                        .orElse(List.of()),
                Set.copyOf(fields.unset()),
                new Verdict.Pass("as required: " + Clean.line(require.summary(), TextSize.VALUE)));
    }

    /** The rules to read; none while a variable is unset. */
    Stream<CheckRule.Group> groups() {
        return unset.isEmpty()
                ? Stream.of(when, Optional.of(require), recognized, exception.map(Exemption::when))
                        .flatMap(Optional::stream)
                : Stream.empty();
    }

    Stream<Requirement<?>> requirements() {
        return groups().flatMap(CheckRule::requirements);
    }

    /** Returns the result if the check does not apply, or if it is unknown whether it does. */
    Optional<Verdict> inapplicable(Observer observer) {
        if (!unset.isEmpty()) {
            return Optional.of(Verdict.notConfigured(
                    "not configured: set %s in the policy",
                    unset.stream().sorted().map("vars."::concat).collect(Collectors.joining(", "))));
        }
        return when.map(rules -> rules.evaluate(observer)).flatMap(result -> switch (result.status()) {
            case PASS -> Optional.empty();
            case UNKNOWN -> Optional.of(unknown(result));
            case FAIL, SKIP ->
                Optional.of(Verdict.notApplicable(
                        "not applicable: %s", result.messages().getFirst()));
        });
    }

    /** Evaluates the requirements on a node that the check applies to. */
    Verdict evaluate(Observer observer) {
        RuleResult result = require.evaluate(observer);
        if (result.status() == RuleResult.Status.PASS && recognized.isPresent()) {
            RuleResult known = recognized.get().evaluate(observer);
            if (known.status() != RuleResult.Status.PASS) {
                return Verdict.unknown(
                        "not recognized: %s; to accept that: holdfast waive %s", sentence(known.messages()), id);
            }
        }
        if (result.status() != RuleResult.Status.FAIL || exception.isEmpty()) {
            return verdict(result);
        }
        RuleResult needed = exception.get().when().evaluate(observer);
        return switch (needed.status()) {
            case PASS ->
                Verdict.skip(
                        SkipReason.DEVIATION, "deviation: %s", exception.get().reason());
            case UNKNOWN -> unknown(needed);
            case FAIL, SKIP -> verdict(result);
        };
    }

    Verdict verdict(RuleResult result) {
        return switch (result.status()) {
            case PASS ->
                result.evidence()
                        .apply(
                                result.messages().isEmpty()
                                        ? pass
                                        : Verdict.pass("%s, which the check allows", sentence(result.messages())));
            case SKIP -> Verdict.nothingToExamine("%s", sentence(result.messages()));
            case UNKNOWN -> unknown(result);
            case FAIL -> failure(result);
        };
    }

    private Verdict failure(RuleResult result) {
        List<String> messages = result.messages().stream().distinct().toList();
        RuleResult.Fault first = result.faults().getFirst();
        // A command or file can affect logins in ways that its text does not show, so every fix is guarded.
        Optional<Remedy> remedy = (fixesAutomatically
                        ? result.remedy().get().map(this::withExplicitSteps)
                        : steps.map(Remedy.class::cast))
                .map(fix -> fix instanceof Remedy.Steps changes ? warned(changes.guarded()) : fix);
        Verdict.Fail fail = new Verdict.Fail(
                sentence(messages),
                first.expected().isEmpty() ? title : first.expected(),
                first.actual(),
                Stream.concat(
                                messages.stream().filter(any -> messages.size() > 1),
                                result.faults().stream().flatMap(fault -> fault.observed().stream()))
                        .distinct()
                        .toList(),
                Optional.empty(),
                read(
                        advice.isEmpty()
                                ? result.faults().stream()
                                        .flatMap(fault -> fault.advice().stream())
                                        .distinct()
                                        .toList()
                                : advice),
                remedy,
                List.of());
        return FaultId.addTo(fail, result.faults().stream().flatMap(fault -> fault.ids().stream()));
    }

    static List<Advice> read(List<String> texts) {
        return texts.stream().map(AdviceReader::ofCheckFile).toList();
    }

    private Remedy withExplicitSteps(Remedy derived) {
        return derived instanceof Remedy.Steps own && steps.isPresent()
                ? AutoFix.merged(List.of(steps.get(), own))
                : derived;
    }

    private Remedy.Steps warned(Remedy.Steps changes) {
        Remedy.Steps noted = changes;
        for (String warning : warnings) {
            noted = noted.noting("%s", Clean.line(warning, TextSize.SENTENCE));
        }
        return noted;
    }

    private static Verdict unknown(RuleResult result) {
        List<String> messages = result.messages().stream().distinct().toList();
        String because = sentence(messages);
        // The result of a rule is only text, which can have the command that reloads a service.
        return new Verdict.Unknown(because, messages.size() > 1 ? messages : List.of())
                .loading(ServiceLoads.foundIn(because));
    }

    static String sentence(List<String> messages) {
        return String.join("; ", messages.subList(0, Math.min(SHOWN, messages.size())))
                + Plural.moreClauses(messages.size(), SHOWN);
    }
}
