package holdfast.cli.access;

import holdfast.access.AccessDiff;
import holdfast.access.AccessMatrix;
import holdfast.access.ClusterAccess;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.poll.AccessPoll;
import holdfast.poll.AccessRun;
import holdfast.probe.Reading;
import holdfast.text.Clean;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Function;

/** What the verbs of {@code access} found, for a person. */
public final class AccessView {

    /** Less room than this is none for a sentence. */
    private static final int MARGIN = 24;

    private final Terminal terminal;
    private final PrintStream out;

    public AccessView(Terminal terminal) {
        this.terminal = terminal;
        this.out = terminal.out();
    }

    /** One answer for each cluster: the decision, what it follows from, what is worth knowing. */
    void answers(AccessRun run, List<AccessRun.Answered> answers) {
        unplaced(run);
        for (AccessRun.Answered answer : answers) {
            String word = answer.decision().label();
            String head = "%s%s%s  "
                    .formatted(decision(answer.decision()), " ".repeat(13 - word.length()), name(answer.cluster()));
            wrapped(head, clean(answer.because()));
            answer.reasons().forEach(reason -> wrapped(indent() + "- ", clean(reason)));
            notes(answer.notes());
        }
    }

    /** The rows of each cluster, by user and token. */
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
                    out.println("  " + terminal.paint(clean(who), off ? "2" : "1")
                            + (off ? "  (" + row.state().label() + ")" : ""));
                    before = who;
                }
                String role = Text.pad(clean(row.role()), roles);
                String start = "    " + Text.pad(clean(row.path()), paths) + "  "
                        + (row.administrative() ? terminal.paint(role, Terminal.DOUBT) : role);
                if (Text.width(start) + 2 + MARGIN > terminal.columns()) {
                    out.println(start.stripTrailing());
                    start = " ".repeat(6 + paths);
                }
                wrapped(start + "  ", clean(row.how()));
            }
            if (rows.isEmpty() && cluster.cluster().access() instanceof Reading.Known<ClusterAccess>) {
                out.println("  nobody");
            }
            notes(cluster.notes());
        }
    }

    /** The differences of each cluster, under the list that it was compared with. */
    void diff(AccessRun run, List<AccessRun.Compared> found) {
        unplaced(run);
        for (AccessRun.Compared cluster : found) {
            head(cluster.cluster());
            if (cluster.unlisted()) {
                out.println("  the policy has no list for it");
            } else if (cluster.list().isPresent() && cluster.differences().isEmpty()) {
                out.println("  " + terminal.paint("as the list says", "32"));
            }
            for (AccessDiff.Difference difference : cluster.differences()) {
                String what = difference.what() == AccessDiff.What.ACL
                        ? "ACL"
                        : difference.what().label();
                wrapped(
                        "  " + kind(difference.kind()) + "  " + Text.pad(what, 6) + "  ",
                        clean(difference.id())
                                + (difference.line() > 0 ? " (user.cfg:%d)".formatted(difference.line()) : "")
                                + (difference.administrative() ? " - administrative" : ""));
                side("list:    ", difference.expected());
                side("cluster: ", difference.actual());
            }
            notes(cluster.notes());
        }
    }

    private void side(String whose, String text) {
        if (!text.isEmpty()) {
            wrapped(" ".repeat(21) + whose, clean(text));
        }
    }

    private String kind(AccessDiff.Kind kind) {
        return switch (kind) {
            case MORE -> terminal.paint(Text.pad("extra", 9), "31");
            case LESS -> terminal.paint(Text.pad("missing", 9), Terminal.DOUBT);
            case OTHERWISE -> terminal.paint(Text.pad("changed", 9), "35");
        };
    }

    /** What a result in a file or for a machine does not tell the person who waits for it. */
    void troubles(AccessRun run) {
        PrintStream err = terminal.err();
        run.polled()
                .unplaced()
                .forEach((node, why) -> err.println("holdfast: %s does not answer, and no cluster that did knows it: %s"
                        .formatted(clean(node), clean(why))));
        for (AccessPoll.OfCluster cluster : run.polled().clusters()) {
            if (cluster.access() instanceof Reading.Unknown<ClusterAccess>(var why)) {
                err.println("holdfast: %s could not be judged: %s".formatted(name(cluster), clean(why)));
            }
            if (!cluster.divergentMembers().isEmpty()) {
                err.println("holdfast: the members of %s disagree: %s have another user.cfg"
                        .formatted(name(cluster), clean(String.join(", ", cluster.divergentMembers()))));
            }
        }
    }

    private void head(AccessPoll.OfCluster cluster) {
        out.println((cluster.standalone() ? "node " : "cluster ") + terminal.paint(name(cluster), "1"));
        if (cluster.access() instanceof Reading.Unknown<ClusterAccess>(var why)) {
            wrapped("  " + decision(AccessRun.Decision.CANNOT_TELL) + "  ", clean(why));
        }
    }

    private static int column(List<AccessMatrix.Row> rows, Function<AccessMatrix.Row, String> text, int most) {
        return Math.min(
                most,
                rows.stream()
                        .mapToInt(row -> clean(text.apply(row)).length())
                        .max()
                        .orElse(0));
    }

    /** The nodes of which nobody knows whether there is a whole cluster behind them. */
    public void unplaced(AccessRun run) {
        run.polled()
                .unplaced()
                .forEach((node, why) -> wrapped(
                        decision(AccessRun.Decision.CANNOT_TELL) + "  ",
                        clean(node) + " does not answer, and no cluster that did knows it: " + clean(why)));
    }

    private void notes(List<String> notes) {
        notes.forEach(note -> wrapped(indent() + terminal.paint("! ", Terminal.DOUBT), clean(note)));
    }

    private static String indent() {
        return " ".repeat(13);
    }

    public static String name(AccessPoll.OfCluster cluster) {
        return clean(cluster.name());
    }

    private String decision(AccessRun.Decision decision) {
        return switch (decision) {
            case ALLOWED -> terminal.paint(decision.label(), "1;32");
            case DENIED -> terminal.paint(decision.label(), "1;31");
            case CANNOT_TELL -> terminal.paint(decision.label(), "1;33");
        };
    }

    /** At most as wide as the terminal; words that are wider stay whole. */
    public void wrapped(String head, String text) {
        Text.wrap(head, text, terminal.columns()).forEach(out::println);
    }

    public static String clean(String text) {
        return Clean.line(text, 600);
    }
}
