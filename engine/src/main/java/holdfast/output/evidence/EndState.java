package holdfast.output.evidence;

import holdfast.audit.check.SkipReason;
import holdfast.audit.framework.Control;
import holdfast.audit.result.ControlStatus;
import holdfast.audit.result.Finding;
import java.util.Collections;
import java.util.List;

/** The state of a check or a control at the end of a period. */
public record EndState(Kind kind, String label) implements Comparable<EndState> {

    /** Worst first. Only a fixed or passed check is evidence. */
    enum Kind {
        OPEN("open", "f3", "✗"),
        UNKNOWN("unknown", "u", "?"),
        WAIVED("waived", "w", "!"),
        EXEMPTED("exempted", "w", "!"),
        /** It could apply, but was not evaluated. */
        UNCHECKED("not run", "s", "–"),
        FIXED("fixed", "fixed", "✓"),
        PASSED("passed", "p", "✓"),
        INAPPLICABLE("not applicable", "s", "–");

        private final String label;
        private final String style;
        private final String sign;

        Kind(String label, String style, String sign) {
            this.label = label;
            this.style = style;
            this.sign = sign;
        }

        EndState state() {
            return new EndState(this, label);
        }
    }

    static final EndState NO_LONGER_CHECKED = new EndState(Kind.UNCHECKED, Episode.End.UNCHECKED.label);

    static EndState ofSkip(Finding finding) {
        Kind kind = switch (finding.reason().orElse(SkipReason.NOT_APPLICABLE)) {
            case NOT_APPLICABLE, OTHER_RELEASE, NOTHING_TO_EXAMINE -> Kind.INAPPLICABLE;
            case DEVIATION -> Kind.EXEMPTED;
            default -> Kind.UNCHECKED;
        };
        return new EndState(kind, AuditResult.label(finding));
    }

    /** A control is never better than its worst check, or than its coverage. */
    static EndState of(Control control, boolean hasScore, List<EndState> checks) {
        EndState worst = Collections.min(checks);
        if (worst.kind.compareTo(Kind.UNCHECKED) < 0 || checks.stream().noneMatch(EndState::isEvidence)) {
            return worst;
        }
        if (hasScore && control.coverage() == Control.Coverage.DEVIATION) {
            return new EndState(Kind.EXEMPTED, ControlStatus.DEVIATION.displayName());
        }
        return worst.isEvidence() && (!hasScore || control.coverage() == Control.Coverage.COVERED)
                ? worst
                : new EndState(Kind.UNCHECKED, ControlStatus.PARTIAL.displayName());
    }

    boolean isEvidence() {
        return kind == Kind.PASSED || kind == Kind.FIXED;
    }

    /** Returns the CSS class. */
    public String style() {
        return kind.style;
    }

    public String sign() {
        return kind.sign;
    }

    @Override
    public int compareTo(EndState other) {
        return kind == other.kind ? label.compareTo(other.label) : kind.compareTo(other.kind);
    }
}
