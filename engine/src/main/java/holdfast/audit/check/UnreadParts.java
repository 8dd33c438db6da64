package holdfast.audit.check;

import java.util.List;
import java.util.Optional;

/**
 * The parts of a failed check that could not be evaluated. They are details of the failure, so they change neither its
 * fingerprint nor what a waiver must cover. A gate that passes over the faults must still treat them as unknown.
 */
public final class UnreadParts {

    /** The key of each detail. */
    public static final String KEY = "unread-part";

    private UnreadParts() {}

    /** Adds why each part is unknown. */
    public static Verdict.Fail recordIn(Verdict.Fail fail, List<String> reasons) {
        Verdict.Fail result = fail;
        for (String reason : reasons) {
            result = new FaultId(KEY, reason).recordIn(result);
        }
        return result;
    }

    /** Returns the reasons among the details of a failure as one message; empty if every part was evaluated. */
    public static Optional<String> in(List<String> details) {
        return details.stream()
                .map(FaultEntry::ofSubject)
                .filter(detail -> detail.key().equals(KEY))
                .flatMap(detail -> detail.value().stream())
                .reduce((first, second) -> first + "; " + second);
    }
}
