package holdfast.operation.fix.plan;

import holdfast.model.policy.PolicyEntries;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Thrown when a proposed plan cannot be created. */
public final class PlanException extends Exception {
    private static final long serialVersionUID = 1L;
    private final transient RefusalReason reason;
    private final String path;

    /** Why a plan cannot be created, and what to do about it. */
    public record RefusalReason(List<String> reasons, List<Advice> instead) {
        public RefusalReason {
            instead = List.copyOf(instead);
        }

        public RefusalReason(String why, List<? extends CharSequence> instead) {
            this(List.of(why), Advice.listOf(instead));
        }

        public String why() {
            return String.join("; ", reasons);
        }

        /** Combines the refusals of two members. */
        public RefusalReason and(RefusalReason other) {
            return new RefusalReason(
                    Stream.concat(reasons.stream(), other.reasons.stream())
                            .distinct()
                            .toList(),
                    merged(instead, other.instead));
        }

        /** Combines two lists of steps, each in its order. Blocks with the same instruction become one. */
        private static List<Advice> merged(List<Advice> some, List<Advice> more) {
            List<Advice> all = new ArrayList<>(some);
            int next = all.size();
            for (Advice step : more.reversed()) {
                int at = all.stream().map(RefusalReason::identity).toList().indexOf(identity(step));
                if (at < 0) {
                    all.add(next, step);
                } else {
                    all.set(at, joined(all.get(at), step));
                    next = Math.min(next, at);
                }
            }
            return all;
        }

        private static String identity(Advice step) {
            return step.isBlock() ? step.instruction() : step.toString();
        }

        private static Advice joined(Advice one, Advice other) {
            if (one.action() instanceof PolicyEntries(var entries)) {
                return one.with(new PolicyEntries(Stream.concat(entries.stream(), PolicyEntries.of(other).stream())
                        .toList()));
            }
            Stream<String> lines = Stream.concat(
                    one.action().text().lines(), other.action().text().lines());
            return one.isBlock()
                    ? one.with(
                            new Advice.OnNode(String.join("\n", lines.distinct().toList())))
                    : one;
        }

        public static RefusalReason of(Remedy.Refused refused) {
            return new RefusalReason(refused.reasons(), refused.instead());
        }
    }

    public PlanException(String why, CharSequence... instead) {
        this(new RefusalReason(why, List.of(instead)), "");
    }

    public PlanException(RefusalReason reason) {
        this(reason, "");
    }

    private PlanException(RefusalReason reason, String path) {
        super(reason.why());
        this.reason = reason;
        this.path = path;
    }

    /** Returns a copy that concerns only the fixes that change this file. */
    public PlanException about(String file) {
        return new PlanException(reason, file);
    }

    /** The file that cannot be changed; empty if the cause concerns all fixes. */
    public String path() {
        return path;
    }

    public RefusalReason reason() {
        return reason;
    }
}
