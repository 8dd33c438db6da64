package holdfast.cli.scan;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import java.util.Locale;

/** Terminal symbols and colors for statuses and severities. */
record StatusSymbols(Terminal terminal) {
    static final String UNKNOWN = "?";

    SafeText of(Finding.Status status) {
        return switch (status) {
            case PASS -> terminal.paint(terminal.unicode() ? "✓" : "+", "32");
            case FAIL -> terminal.paint(terminal.unicode() ? "✗" : "x", "31;1");
            case UNKNOWN -> terminal.paint(UNKNOWN, Terminal.WARNING_COLOR);
            case SKIP -> terminal.paint(terminal.unicode() ? "–" : "-", "2");
            case WAIVED -> terminal.paint("w", "36");
        };
    }

    /** Returns the severity padded to its column width. */
    SafeText column(Severity severity) {
        return paint(severity, Text.pad(severity.label().toUpperCase(Locale.ROOT), 10));
    }

    SafeText of(Severity severity) {
        return paint(severity, severity.label());
    }

    private SafeText paint(Severity severity, String label) {
        return switch (severity) {
            case CRITICAL -> terminal.paint(label, "31;1");
            case HIGH -> terminal.paint(label, "31");
            case MEDIUM -> terminal.paint(label, Terminal.WARNING_COLOR);
            case LOW -> SafeText.of(label);
        };
    }
}
