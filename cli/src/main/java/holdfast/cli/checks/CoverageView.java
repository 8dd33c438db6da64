package holdfast.cli.checks;

import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints how the checks cover each control of some frameworks, and then their totals. */
record CoverageView(Terminal terminal) {

    private static final int NUMBER = 13;
    private static final int STATUS = 16;

    void show(List<Framework> frameworks) {
        frameworks.forEach(this::controls);
        frameworks.forEach(this::totals);
        frameworks.stream().map(Framework::notice).distinct().forEach(notice -> print("", notice));
    }

    private void controls(Framework framework) {
        terminal.out().println(terminal.bold("%s: %s".formatted(framework.name(), framework.title())));
        framework.sections().forEach((number, title) -> {
            terminal.out().println();
            terminal.out().println(terminal.bold(number + " " + title));
            framework.controls().stream()
                    .filter(control -> framework.section(control).equals(Optional.of(number)))
                    .forEach(this::control);
        });
        terminal.out().println();
    }

    private void control(Control control) {
        print(Text.pad("  " + control.number(), NUMBER) + Text.pad(name(control.coverage()), STATUS), control.title());
        if (!control.checks().isEmpty()) {
            print(" ".repeat(NUMBER + STATUS) + "checks: ", String.join(", ", control.checks()));
        }
        if (!control.reason().isEmpty()) {
            print(" ".repeat(NUMBER + STATUS) + "reason: ", control.reason());
        }
    }

    private void totals(Framework framework) {
        terminal.out()
                .println(terminal.bold("%s: %d of %d automatable controls (%d%%) are covered or deviations"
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
        Text.wrap(head, text, terminal.columns()).forEach(terminal.out()::println);
    }
}
