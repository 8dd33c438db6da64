package holdfast.cli.checks;

import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.ControlEvidence;
import holdfast.base.text.Plural;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints how the checks cover each control of some frameworks, and then their totals. */
record CoverageView(Terminal terminal) {

    private static final int NUMBER = 14;
    private static final int STATUS = 16;

    void show(List<Framework> frameworks) {
        frameworks.forEach(this::controls);
        frameworks.forEach(this::totals);
        frameworks.stream()
                .map(Framework::notice)
                .filter(notice -> !notice.isEmpty())
                .distinct()
                .forEach(notice -> print("", notice));
    }

    private void controls(Framework framework) {
        terminal.out().line(terminal.bold("%s: %s".formatted(framework.name(), framework.title())));
        framework.sections().forEach((number, title) -> {
            terminal.out().blankLine();
            terminal.out().line(terminal.bold((number + " " + title).strip()));
            framework.controls().stream()
                    .filter(control -> framework.section(control).equals(Optional.of(number)))
                    .forEach(control -> control(control, framework.hasScore()));
        });
        terminal.out().blankLine();
    }

    private void control(Control control, boolean hasScore) {
        String status =
                hasScore ? name(control.coverage()) : control.checks().isEmpty() ? "no evidence" : "evidence for";
        String indent = " ".repeat(NUMBER + STATUS);
        print(Text.pad("  " + control.number() + " ", NUMBER) + Text.pad(status, STATUS), control.title());
        if (!control.relevance().isEmpty()) {
            control.checks()
                    .forEach(check ->
                            print(indent, check + ": " + control.relevance().getOrDefault(check, "")));
        } else if (!control.checks().isEmpty()) {
            print(indent + "checks: ", String.join(", ", control.checks()));
        }
        if (!control.reason().isEmpty()) {
            print(indent + (hasScore ? "reason: " : "limit: "), control.reason());
        }
    }

    private void totals(Framework framework) {
        if (!framework.hasScore()) {
            print(
                    "",
                    "%s: %s are evidence for %s; %s"
                            .formatted(
                                    framework.name(),
                                    Plural.count(framework.checks().size(), "check"),
                                    Plural.count(framework.controls(true).size(), "control"),
                                    ControlEvidence.uncovered(framework)));
            return;
        }
        terminal.out()
                .line(terminal.bold("%s: %d of %d automatable controls (%d%%) are covered or deviations"
                        .formatted(
                                framework.name(),
                                framework.coveredOrDeviation(),
                                framework.automatable(),
                                framework.coveragePercent())));
        print(
                "  %d controls: ".formatted(framework.controls().size()),
                Stream.of(Control.Coverage.values())
                        .map(coverage -> framework.count(coverage) + " " + name(coverage))
                        .collect(Collectors.joining(", ")));
    }

    private static String name(Control.Coverage coverage) {
        return coverage.label().replace('-', ' ');
    }

    private void print(String head, String text) {
        terminal.out().wrapped(head, SafeText.uncut(text));
    }
}
