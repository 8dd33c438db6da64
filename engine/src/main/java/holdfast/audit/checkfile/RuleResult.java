package holdfast.audit.checkfile;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The result of a rule.
 *
 * @param messages why it has this status; for a pass, only the missing items that it allowed
 * @param faults what failed
 * @param remedy the fix of {@code fix: auto}, which is computed only if the check asks for it
 * @param evidence adds what was observed to a pass
 */
record RuleResult(
        Status status,
        List<String> messages,
        List<Fault> faults,
        Supplier<Optional<Remedy>> remedy,
        UnaryOperator<Verdict.Pass> evidence) {

    static final RuleResult PASS = new RuleResult(Status.PASS, List.of(), List.of(), Optional::empty);

    enum Status {
        PASS,
        FAIL,
        UNKNOWN,
        SKIP
    }

    /**
     * A failed requirement.
     *
     * @param expected empty if the check's title is to be shown
     * @param actual the first value that was found instead
     * @param advice the manual steps
     * @param observed the messages that the author's own has replaced
     */
    record Fault(String expected, String actual, List<FaultId> ids, List<String> advice, List<String> observed) {
        Fault(String expected, String actual, List<FaultId> ids, List<String> advice) {
            this(expected, actual, ids, advice, List.of());
        }
    }

    /** Returns this failure with the author's message. What identifies its faults stays. */
    RuleResult worded(String message) {
        List<Fault> reworded = new ArrayList<>();
        for (Fault fault : faults) {
            List<String> observed =
                    Stream.concat(messages.stream(), fault.observed().stream()).toList();
            reworded.add(new Fault("", message, fault.ids(), fault.advice(), observed));
        }
        return new RuleResult(status, List.of(message), reworded, remedy, evidence);
    }

    RuleResult(Status status, List<String> messages, List<Fault> faults, Supplier<Optional<Remedy>> remedy) {
        this(status, messages, faults, remedy, UnaryOperator.identity());
    }

    RuleResult showing(UnaryOperator<Verdict.Pass> observed) {
        return new RuleResult(status, messages, faults, remedy, observed);
    }

    static RuleResult of(Status status, String message) {
        return new RuleResult(status, List.of(message), List.of(), Optional::empty);
    }
}
