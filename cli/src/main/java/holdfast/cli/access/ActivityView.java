package holdfast.cli.access;

import holdfast.audit.query.AccessPoll;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.model.access.Activity;
import holdfast.output.report.ActivityReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;

/** Prints log entries as they arrive. Throws {@link UncheckedIOException} if the output is closed. */
final class ActivityView {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneId.systemDefault());

    private static final int ALIGNED_ROWS = 2000;

    private final Terminal screen;
    private final String format;
    private final StringBuilder buffer = new StringBuilder();
    private final List<List<String>> rows = new ArrayList<>();
    private final int[] widths = {0, 6, 20, 15};
    private long count;

    /**
     * Creates a view.
     *
     * @param format {@code json}, {@code csv}, or anything else for the console
     */
    ActivityView(Terminal screen, String format) {
        this.screen = screen;
        this.format = format;
    }

    private boolean isConsole() {
        return !format.equals("json") && !format.equals("csv");
    }

    void start() {
        if (!isConsole()) {
            buffer.append(format.equals("json") ? ActivityReport.JSON_START : ActivityReport.CSV_START);
        }
    }

    /** Prints the entries that {@code read} supplies, and returns its result. */
    <T> T cluster(AccessPoll.OfCluster cluster, Function<Consumer<Activity>, T> read) {
        long before = count;
        if (isConsole()) {
            screen.out().line("%s (times in %s)", cluster.name(), TIME.getZone());
        }
        T result = read.apply(entry -> {
            switch (format) {
                case "json" -> buffer.append(ActivityReport.json(cluster.name(), entry, count == 0));
                case "csv" -> buffer.append(ActivityReport.csv(cluster.name(), entry));
                default -> rows.add(cells(entry));
            }
            count++;
            if (buffer.length() > 16_000 || rows.size() >= ALIGNED_ROWS) {
                flush();
            }
        });
        if (isConsole() && count == before) {
            screen.out()
                    .line("  no matching entries (pveum leaves none; holdfast history lists holdfast's own changes)");
        }
        flush();
        return result;
    }

    /** Later entries are not known yet, so a column has the width of its widest value so far. */
    private void table() {
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], Text.width(row.get(i)));
            }
        }
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append("  ").append(Text.pad(row.get(i), widths[i]));
            }
            lines.add(line + "  " + row.getLast());
        }
        screen.out().lines(lines);
        rows.clear();
    }

    private static List<String> cells(Activity entry) {
        return List.of(
                TIME.format(entry.at()),
                Clean.line(entry.node(), TextSize.NAME),
                entry.user().isEmpty() ? "author unknown" : Clean.line(entry.user(), TextSize.VALUE),
                entry.address().isEmpty() ? "-" : Clean.line(entry.address(), TextSize.NAME),
                (entry.kind() == Activity.Kind.TASK ? "task " : "")
                        + Clean.line(entry.what(), TextSize.MESSAGE)
                        + (entry.status().isEmpty() ? "" : "  " + Clean.line(entry.status(), TextSize.NAME)));
    }

    void end(List<String> gaps, List<String> notes) {
        if (format.equals("json")) {
            buffer.append(ActivityReport.jsonEnd(gaps, notes));
        }
        flush();
        notes.forEach(note -> screen.err().line("note: %s", note));
        gaps.forEach(gap -> screen.err().line("holdfast: the log is incomplete: %s", gap));
    }

    private void flush() {
        table();
        screen.out().document(buffer.toString());
        buffer.setLength(0);
        if (screen.out().hasFailed()) {
            throw new UncheckedIOException(new IOException("the output is closed"));
        }
    }
}
