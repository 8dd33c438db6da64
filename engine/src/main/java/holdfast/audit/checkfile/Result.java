package holdfast.audit.checkfile;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The result of a rule.
 *
 * @param messages why it has this status; for a pass, only the missing items that it allowed
 * @param faults what failed
 * @param remedy the fix of {@code fix: auto}, which is computed only if the check asks for it
 * @param evidence adds what was observed to a pass
 */
record Result(
        Status status,
        List<String> messages,
        List<Fault> faults,
        Supplier<Optional<Remedy>> remedy,
        UnaryOperator<Verdict.Pass> evidence) {

    static final Result PASS = new Result(Status.PASS, List.of(), List.of(), Optional::empty);

    enum Status {
        PASS,
        FAIL,
        UNKNOWN,
        SKIP
    }

    /**
     * A failed requirement.
     *
     * @param actual the first value that was found instead
     * @param advice the manual steps
     */
    record Fault(String expected, String actual, List<FaultId> ids, List<String> advice) {}

    Result(Status status, List<String> messages, List<Fault> faults, Supplier<Optional<Remedy>> remedy) {
        this(status, messages, faults, remedy, UnaryOperator.identity());
    }

    Result showing(UnaryOperator<Verdict.Pass> observed) {
        return new Result(status, messages, faults, remedy, observed);
    }

    static Result of(Status status, String message) {
        return new Result(status, List.of(message), List.of(), Optional::empty);
    }
}
