package holdfast.operation.fix;

import holdfast.base.text.AdviceLayout;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.stream.Stream;

/** Thrown when a proposed plan cannot be created. */
final class PlanException extends Exception {
    private static final long serialVersionUID = 1L;
    private final transient RefusalReason reason;
    private final String path;

    /** Why a plan cannot be created, and what to do about it. */
    record RefusalReason(List<String> reasons, List<String> instead) {
        RefusalReason {
            instead = List.copyOf(instead);
        }

        RefusalReason(String why, List<String> instead) {
            this(List.of(why), instead);
        }

        String why() {
            return String.join("; ", reasons);
        }

        /** Combines the refusals of two members. */
        RefusalReason and(RefusalReason other) {
            return new RefusalReason(
                    Stream.concat(reasons.stream(), other.reasons.stream())
                            .distinct()
                            .toList(),
                    AdviceLayout.merged(instead, other.instead));
        }

        static RefusalReason of(Remedy.Refused refused) {
            return new RefusalReason(refused.reasons(), refused.instead());
        }
    }

    PlanException(String why, String... instead) {
        this(new RefusalReason(why, List.of(instead)), "");
    }

    PlanException(RefusalReason reason) {
        this(reason, "");
    }

    private PlanException(RefusalReason reason, String path) {
        super(reason.why());
        this.reason = reason;
        this.path = path;
    }

    /** Returns a copy that concerns only the fixes that change this file. */
    PlanException about(String file) {
        return new PlanException(reason, file);
    }

    /** The file that cannot be changed; empty if the cause concerns all fixes. */
    String path() {
        return path;
    }

    RefusalReason reason() {
        return reason;
    }
}
