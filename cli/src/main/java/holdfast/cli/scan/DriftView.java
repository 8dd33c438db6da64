package holdfast.cli.scan;

import holdfast.audit.drift.Difference;
import holdfast.audit.drift.DifferenceCauses;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.Run;
import holdfast.base.text.Plural;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Prints the differences between two runs by kind, most severe first. */
public final class DriftView {

    private static final int INDENT = 6;
    private static final int SHOWN = 20;
    private static final int NAMES = 8;

    private final Terminal terminal;
    private final Printer out;
    private final boolean verbose;

    /**
     * Creates the view.
     *
     * @param verbose whether to show all differences without truncating
     */
    public DriftView(Terminal terminal, boolean verbose) {
        this.terminal = terminal;
        this.out = terminal.out();
        this.verbose = verbose;
    }

    /** A difference that is identical on several nodes and is printed once. */
    private record DifferenceGroup(Difference difference, List<String> where, Set<String> consequences) {}

    public void show(Drift drift, Run later) {
        show(drift, later, EnumSet.allOf(Difference.Kind.class));
    }

    /** Only counts the newly accepted failures, because the scan has printed their waivers. */
    void showBesideWaivers(Drift drift, Run later) {
        show(
                drift,
                later,
                EnumSet.complementOf(
                        verbose ? EnumSet.noneOf(Difference.Kind.class) : EnumSet.of(Difference.Kind.ACCEPTED)));
    }

    private void show(Drift drift, Run later, Set<Difference.Kind> listed) {
        String since = "%s%s (%s)"
                .formatted(
                        drift.since().what().isEmpty() ? "run " : drift.since().what() + " ",
                        drift.since().run(),
                        drift.since().at().truncatedTo(ChronoUnit.SECONDS));
        out.line("  since %s: %s", since, drift.any() ? summary(drift) : "no changes");
        drift.remarks().forEach(remark -> out.wrapped(" ".repeat(INDENT), "note: " + remark));
        DifferenceCauses causes = new DifferenceCauses(drift, later);
        for (Difference.Kind kind : listed) {
            List<DifferenceGroup> grouped = verbose
                    ? grouped(drift.differences(), kind, cause -> Stream.empty())
                    : grouped(causes.independent(), kind, causes::consequencesOf);
            grouped.stream().limit(verbose ? Integer.MAX_VALUE : SHOWN).forEach(this::line);
            if (!verbose && grouped.size() > SHOWN) {
                out.line("    and %d more %s; use -v to show all", grouped.size() - SHOWN, kind.displayName());
            }
        }
    }

    private static String summary(Drift drift) {
        StringBuilder text = new StringBuilder();
        for (Difference.Kind kind : Difference.Kind.values()) {
            int count = drift.count(kind);
            if (count > 0) {
                text.append(text.isEmpty() ? "" : ", ")
                        .append(count)
                        .append(' ')
                        .append(kind.displayName());
            }
        }
        return text.toString();
    }

    private static List<DifferenceGroup> grouped(
            List<Difference> differences, Difference.Kind kind, Function<Difference, Stream<Difference>> consequences) {
        Map<String, DifferenceGroup> grouped = new LinkedHashMap<>();
        differences.stream().filter(difference -> difference.kind() == kind).forEach(difference -> {
            DifferenceGroup group = grouped.computeIfAbsent(
                    difference.check().orElse("") + "\0" + difference.severity() + "\0" + difference.message(),
                    _ -> new DifferenceGroup(difference, new ArrayList<>(), new LinkedHashSet<>()));
            group.where().add(difference.where());
            consequences
                    .apply(difference)
                    .forEach(next -> group.consequences()
                            .add("%s (%s)"
                                    .formatted(
                                            next.check().orElse(""), next.kind().displayName())));
        });
        return List.copyOf(grouped.values());
    }

    private void line(DifferenceGroup grouped) {
        Difference difference = grouped.difference();
        String names = String.join(
                ", ", grouped.where().subList(0, Math.min(NAMES, grouped.where().size())));
        String more = Plural.more(grouped.where().size(), NAMES);
        out.line(
                "    %s %s  %s%s%s",
                sign(difference.kind()),
                names + more,
                difference.label(),
                difference.check().map(check -> "  " + check).orElse(""),
                difference.severity().map(severity -> "  " + severity.label()).orElse(""));
        out.wrapped(" ".repeat(INDENT + 2), difference.message());
        if (!grouped.consequences().isEmpty()) {
            out.wrapped(" ".repeat(INDENT + 2) + "also causes: ", String.join(", ", grouped.consequences()));
        }
    }

    private SafeText sign(Difference.Kind kind) {
        return switch (kind) {
            case FAILING, LOST, GONE -> terminal.paint("-", "31;1");
            case CHANGED, UNTOLD, UNCHECKED -> terminal.paint("~", Terminal.WARNING_COLOR);
            case NEW, FIXED, ALLOWED, ACCEPTED, BACK, TOLD -> terminal.paint("+", "32");
        };
    }
}
