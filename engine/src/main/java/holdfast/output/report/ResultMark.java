package holdfast.output.report;

import holdfast.audit.check.Severity;
import holdfast.audit.result.ControlStatus;
import holdfast.audit.result.Finding;

/** How a result looks on an HTML page, in the order of the heat map's legend. */
public enum ResultMark {
    PASS("p", "✓", "pass"),
    CRITICAL("f4", "✗", "fail, critical"),
    HIGH("f3", "✗", "fail, high"),
    MEDIUM("f2", "✗", "fail, medium"),
    LOW("f1", "✗", "fail, low"),
    UNKNOWN("u", "?", "unknown"),
    WAIVED("w", "w", "waived"),
    SKIP("s", "–", "skipped, or no evidence");

    private final String style;
    private final String symbol;
    private final String legend;

    ResultMark(String style, String symbol, String legend) {
        this.style = style;
        this.symbol = symbol;
        this.legend = legend;
    }

    /** A pass that is no evidence looks like a skip. */
    static ResultMark of(Finding finding) {
        return finding.reason().isPresent() ? SKIP : of(finding.status(), finding.severity());
    }

    public static ResultMark of(Finding.Status status, Severity severity) {
        return switch (status) {
            case PASS -> PASS;
            case UNKNOWN -> UNKNOWN;
            case SKIP -> SKIP;
            case WAIVED -> WAIVED;
            case FAIL -> ofFailure(severity);
        };
    }

    public static ResultMark ofFailure(Severity severity) {
        return switch (severity) {
            case LOW -> LOW;
            case MEDIUM -> MEDIUM;
            case HIGH -> HIGH;
            case CRITICAL -> CRITICAL;
        };
    }

    public static ResultMark ofControl(ControlStatus status) {
        return switch (status) {
            case PASS -> PASS;
            case FAIL -> HIGH;
            case UNKNOWN -> UNKNOWN;
            case WAIVED, DEVIATION -> WAIVED;
            case NOT_CHECKED, PARTIAL, MANUAL, NOT_CONFIGURED, NOTHING_TO_EXAMINE, NOT_APPLICABLE -> SKIP;
        };
    }

    /** Returns the CSS class. */
    public String style() {
        return style;
    }

    public String symbol() {
        return symbol;
    }

    public String legend() {
        return legend;
    }
}
