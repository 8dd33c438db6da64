package holdfast.cli.access;

import holdfast.access.Activity;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.poll.AccessPoll;
import holdfast.report.ActivityReport;
import holdfast.text.Clean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;

/** Prints log entries as they arrive. Throws {@link UncheckedIOException} if the output is closed. */
final class ActivityView {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneId.systemDefault());

    private final Terminal screen;
    private final String format;
    private final StringBuilder buffer = new StringBuilder();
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
            buffer.append("%s (times in %s)\n".formatted(AccessView.name(cluster), TIME.getZone()));
        }
        T result = read.apply(entry -> {
            buffer.append(
                    switch (format) {
                        case "json" -> ActivityReport.json(cluster.name(), entry, count == 0);
                        case "csv" -> ActivityReport.csv(cluster.name(), entry);
                        default -> line(entry);
                    });
            count++;
            if (buffer.length() > 16_000) {
                flush();
            }
        });
        if (isConsole() && count == before) {
            buffer.append("  no matching entries (pveum leaves none; holdfast history lists holdfast's own changes)\n");
        }
        flush();
        return result;
    }

    /** The widths are fixed, because later entries are not known yet. */
    private static String line(Activity entry) {
        return String.join(
                        "  ",
                        "",
                        TIME.format(entry.at()),
                        Text.pad(Clean.line(entry.node(), 64), 6),
                        Text.pad(entry.user().isEmpty() ? "author unknown" : Clean.line(entry.user(), 200), 20),
                        Text.pad(entry.address().isEmpty() ? "-" : Clean.line(entry.address(), 64), 15),
                        (entry.kind() == Activity.Kind.TASK ? "task " : "")
                                + Clean.line(entry.what(), 600)
                                + (entry.status().isEmpty() ? "" : "  " + Clean.line(entry.status(), 20)))
                + "\n";
    }

    void end(List<String> gaps, List<String> notes) {
        if (format.equals("json")) {
            buffer.append(ActivityReport.jsonEnd(gaps, notes));
        }
        flush();
        notes.forEach(note -> screen.err().println("note: " + Clean.line(note, 1000)));
        gaps.forEach(gap -> screen.err().println("holdfast: the log is incomplete: " + Clean.line(gap, 1000)));
    }

    private void flush() {
        screen.out().print(buffer);
        buffer.setLength(0);
        if (screen.out().checkError()) {
            throw new UncheckedIOException(new IOException("the output is closed"));
        }
    }
}
