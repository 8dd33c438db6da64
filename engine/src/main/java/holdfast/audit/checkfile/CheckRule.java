package holdfast.audit.checkfile;

import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An item under {@code require:}. The reader moves {@code not:} down to the requirements. */
sealed interface CheckRule permits CheckRule.Group, Requirement {

    RuleResult evaluate(Observer observer);

    Stream<Requirement<?>> requirements();

    /** What the rule requires, for messages. */
    String summary();

    /** Like {@link #summary}, but with patterns instead of their meanings, for the author. */
    String definition();

    /**
     * Rules of which all, or at least one, must hold. A skipped rule does not count.
     *
     * @param failure the author's message for a failure of its only rule
     */
    record Group(boolean isAny, List<CheckRule> rules, Optional<String> failure) implements CheckRule {

        Group(boolean isAny, List<CheckRule> rules) {
            this(isAny, rules, Optional.empty());
        }

        private static final List<RuleResult.Status> ALL_PRECEDENCE = List.of(
                RuleResult.Status.FAIL, RuleResult.Status.UNKNOWN, RuleResult.Status.PASS, RuleResult.Status.SKIP);
        private static final List<RuleResult.Status> ANY_PRECEDENCE = List.of(
                RuleResult.Status.PASS, RuleResult.Status.UNKNOWN, RuleResult.Status.FAIL, RuleResult.Status.SKIP);

        @Override
        public RuleResult evaluate(Observer observer) {
            if (rules.size() == 1) {
                RuleResult only = rules.getFirst().evaluate(observer);
                return failure.filter(text -> only.status() == RuleResult.Status.FAIL)
                        .map(only::worded)
                        .orElse(only);
            }
            List<RuleResult> results = new ArrayList<>(rules.size());
            rules.forEach(rule -> results.add(rule.evaluate(observer)));
            RuleResult result = combine(isAny, results);
            return hasAlternatives() && result.status() == RuleResult.Status.FAIL ? asAlternatives(result) : result;
        }

        boolean hasAlternatives() {
            return isAny && rules.size() > 1;
        }

        /** Without this, the failures would read as if each of them had to be corrected. */
        private RuleResult asAlternatives(RuleResult failed) {
            String message = "no alternative is satisfied (%s)"
                    .formatted(
                            Rules.sentence(failed.messages().stream().distinct().toList()));
            String expected = Clean.line(summary(), TextSize.VALUE);
            List<RuleResult.Fault> faults = failed.faults().stream()
                    .map(fault -> new RuleResult.Fault(
                            expected, fault.actual(), fault.ids(), fault.advice(), fault.observed()))
                    .toList();
            return new RuleResult(failed.status(), List.of(message), faults, failed.remedy());
        }

        static RuleResult combine(boolean isAny, List<RuleResult> results) {
            List<RuleResult.Status> precedence = isAny ? ANY_PRECEDENCE : ALL_PRECEDENCE;
            int decisive = precedence.size() - 1;
            for (RuleResult result : results) {
                decisive = Math.min(decisive, precedence.indexOf(result.status()));
            }
            RuleResult.Status status = precedence.get(decisive);
            List<RuleResult> deciding =
                    results.stream().filter(one -> one.status() == status).toList();
            if (isAny && status == RuleResult.Status.PASS) {
                return deciding.stream()
                        .min(Comparator.comparingInt(one -> one.messages().size()))
                        .orElseThrow();
            }
            return new RuleResult(
                    status,
                    deciding.stream().flatMap(one -> one.messages().stream()).toList(),
                    deciding.stream().flatMap(one -> one.faults().stream()).toList(),
                    () -> isAny ? AutoFix.firstOf(deciding) : AutoFix.allOf(results),
                    pass -> {
                        Verdict.Pass shown = pass;
                        for (RuleResult one : deciding) {
                            shown = one.evidence().apply(shown);
                        }
                        return shown;
                    });
        }

        @Override
        public Stream<Requirement<?>> requirements() {
            return rules.stream().flatMap(CheckRule::requirements);
        }

        @Override
        public String summary() {
            return joined(CheckRule::summary);
        }

        @Override
        public String definition() {
            return joined(CheckRule::definition);
        }

        private static boolean isCompound(CheckRule rule) {
            return rule instanceof Group group
                    && (group.rules.size() > 1 || group.rules.stream().anyMatch(Group::isCompound));
        }

        private String joined(Function<CheckRule, String> text) {
            if (failure.isPresent()) {
                return text.apply(rules.getFirst());
            }
            return rules.stream()
                    .map(rule -> isCompound(rule) ? "(" + text.apply(rule) + ")" : text.apply(rule))
                    .collect(Collectors.joining(isAny ? " or " : "; "));
        }
    }
}
