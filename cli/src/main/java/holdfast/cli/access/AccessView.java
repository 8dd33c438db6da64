package holdfast.cli.access;

import holdfast.audit.query.AccessPoll;
import holdfast.audit.query.AccessRun;
import holdfast.audit.query.WhatIf;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.model.access.AccessDiff;
import holdfast.model.access.AccessMatrix;
import holdfast.model.access.ClusterAccess;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.function.Function;

/** Console output of the {@code access} subcommands. */
public final class AccessView {

    /** The minimum width of a text column. */
    private static final int MARGIN = 24;

    private final Terminal terminal;
    private final Printer out;

    public AccessView(Terminal terminal) {
        this.terminal = terminal;
        this.out = terminal.out();
    }

    /** Prints each cluster's decision, with its reasons and notes. */
    void results(AccessRun run, List<AccessRun.AccessResult> results) {
        unplaced(run);
        for (AccessRun.AccessResult result : results) {
            String word = result.decision().label();
            SafeText head = SafeText.format(
                    "%s%s%s  ",
                    decision(result.decision()),
                    " ".repeat(13 - word.length()),
                    result.cluster().name());
            out.wrapped(head, result.because());
            result.reasons().forEach(reason -> out.wrapped(indent() + "- ", reason));
            notes(result.notes());
        }
    }

    /** Prints each cluster's rows, grouped by user and token. */
    void matrix(AccessRun run, List<AccessRun.Matrix> found) {
        unplaced(run);
        for (AccessRun.Matrix cluster : found) {
            head(cluster.cluster());
            List<AccessMatrix.Row> rows = cluster.matrix().rows();
            int paths = column(rows, AccessMatrix.Row::path, 24);
            int roles = column(rows, AccessMatrix.Row::role, 18);
            String before = "";
            for (AccessMatrix.Row row : rows) {
                String who = row.subject().toString();
                if (!who.equals(before)) {
                    boolean off = row.state() != AccessMatrix.State.ACTIVE;
                    out.line(
                            "  %s%s",
                            terminal.paint(who, off ? "2" : "1"),
                            off ? "  (" + row.state().label() + ")" : "");
                    before = who;
                }
                String role = Text.pad(row.role(), roles);
                SafeText start = SafeText.format(
                        "    %s  %s",
                        Text.pad(row.path(), paths),
                        row.administrative() ? terminal.paint(role, Terminal.WARNING_COLOR) : role);
                if (start.length() + 2 + MARGIN > terminal.columns()) {
                    out.line(start.stripTrailing());
                    start = SafeText.of(" ".repeat(6 + paths));
                }
                out.wrapped(SafeText.concat(start, "  "), row.origin());
            }
            if (rows.isEmpty() && cluster.cluster().access().isKnown()) {
                out.line("  no matching permissions");
            }
            notes(cluster.notes());
        }
    }

    /** Prints each cluster's differences from its access list. */
    void diff(AccessRun run, List<AccessRun.Compared> found) {
        unplaced(run);
        for (AccessRun.Compared cluster : found) {
            head(cluster.cluster());
            if (cluster.unlisted()) {
                out.line("  the policy has no access list for this cluster");
            } else if (cluster.list().isPresent() && cluster.differences().isEmpty()) {
                out.line("  %s", terminal.paint("matches the access list", "32"));
            }
            for (AccessDiff.Difference difference : cluster.differences()) {
                String what = difference.what() == AccessDiff.ObjectType.ACL
                        ? "ACL"
                        : difference.what().label();
                out.wrapped(
                        SafeText.format("  %s  %-6s  ", kind(difference.kind()), what),
                        difference.id()
                                + (difference.line() > 0 ? " (user.cfg:%d)".formatted(difference.line()) : "")
                                + (difference.administrative() ? " - administrative" : ""));
                side("list:    ", difference.expected());
                side("cluster: ", difference.actual());
            }
            notes(cluster.notes());
        }
    }

    /** Prints who would gain and lose what in each cluster. */
    void impacts(WhatIf changed, boolean withNotes) {
        for (int i = 0; i < changed.impacts().size(); i++) {
            AccessPoll.OfCluster cluster = changed.run().polled().clusters().get(i);
            if (cluster.access().isKnown()) {
                head(cluster);
                new ImpactView(terminal).print(changed.impacts().get(i));
            } else if (withNotes) {
                head(cluster);
            }
            notes(withNotes ? AccessRun.notes(cluster) : List.of());
        }
    }

    private void side(String label, String text) {
        if (!text.isEmpty()) {
            out.wrapped(" ".repeat(21) + label, text);
        }
    }

    private SafeText kind(AccessDiff.Kind kind) {
        return switch (kind) {
            case MORE -> terminal.paint(Text.pad("extra", 9), "31");
            case LESS -> terminal.paint(Text.pad("missing", 9), Terminal.WARNING_COLOR);
            case OTHERWISE -> terminal.paint(Text.pad("changed", 9), "35");
        };
    }

    /** Prints problems to standard error, for when the result goes to a file or is machine-readable. */
    void printProblems(AccessRun run) {
        Printer err = terminal.err();
        run.polled()
                .unplaced()
                .forEach((node, why) -> err.line(
                        "holdfast: %s is unreachable and is not a member of any reachable cluster: %s", node, why));
        for (AccessPoll.OfCluster cluster : run.polled().clusters()) {
            if (cluster.access() instanceof Reading.Unknown<ClusterAccess>(var why)) {
                err.line("holdfast: %s could not be evaluated: %s", cluster.name(), why);
            }
            if (!cluster.divergentMembers().isEmpty()) {
                err.line(
                        "holdfast: the members of %s are inconsistent: user.cfg differs on %s",
                        cluster.name(), String.join(", ", cluster.divergentMembers()));
            }
        }
    }

    private void head(AccessPoll.OfCluster cluster) {
        out.line("%s %s", cluster.standalone() ? "node" : "cluster", terminal.bold(cluster.name()));
        if (cluster.access() instanceof Reading.Unknown<ClusterAccess>(var why)) {
            out.wrapped(SafeText.format("  %s  ", decision(AccessRun.Decision.CANNOT_TELL)), why);
        }
    }

    private static int column(List<AccessMatrix.Row> rows, Function<AccessMatrix.Row, String> text, int most) {
        return Math.min(
                most,
                rows.stream().mapToInt(row -> text.apply(row).length()).max().orElse(0));
    }

    /** Prints the unreachable nodes that may belong to a cluster that was not seen at all. */
    public void unplaced(AccessRun run) {
        run.polled()
                .unplaced()
                .forEach((node, why) -> out.wrapped(
                        SafeText.format("%s  ", decision(AccessRun.Decision.CANNOT_TELL)),
                        node + " is unreachable and is not a member of any reachable cluster: " + why));
    }

    private void notes(List<String> notes) {
        notes.forEach(note ->
                out.wrapped(SafeText.concat(indent(), terminal.paint("! ", Terminal.WARNING_COLOR)), note));
    }

    private static String indent() {
        return " ".repeat(13);
    }

    private SafeText decision(AccessRun.Decision decision) {
        return switch (decision) {
            case ALLOWED -> terminal.paint(decision.label(), "1;32");
            case DENIED -> terminal.paint(decision.label(), "1;31");
            case CANNOT_TELL -> terminal.paint(decision.label(), "1;33");
        };
    }
}
