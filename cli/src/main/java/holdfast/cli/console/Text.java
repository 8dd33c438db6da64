package holdfast.cli.console;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Pads and wraps text that may contain color codes. */
public final class Text {

    /** The minimum wrap width, regardless of indentation. */
    private static final int MIN_WIDTH = 30;

    private Text() {}

    /** Pads text on the right to the given width. Longer text is returned unchanged. */
    public static String pad(String text, int width) {
        return text + " ".repeat(Math.max(0, width - width(text)));
    }

    /** Returns the display width, ignoring escape sequences. */
    public static int width(String text) {
        return withoutColors(text).length();
    }

    static String withoutColors(String text) {
        return text.indexOf('\033') < 0 ? text : text.replaceAll("\033\\[[0-9;]*m", "");
    }

    /** Wraps text to the given width. Longer words are not split, so that they can be copied. */
    public static List<String> wrap(String text, int width) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String word : text.split(" ", -1)) {
            if (!line.isEmpty() && width(line.toString()) + 1 + width(word) > width) {
                lines.add(line.toString());
                line.setLength(0);
            }
            if (!line.isEmpty()) {
                line.append(' ');
            }
            line.append(word);
        }
        lines.add(line.toString());
        return lines;
    }

    /** Aligns the cells in columns. Columns that do not fit continue on an indented line. */
    public static List<String> table(List<List<String>> rows, int columns) {
        int[] widths = new int[rows.getFirst().size()];
        rows.forEach(row -> Arrays.setAll(widths, i -> Math.max(widths[i], width(row.get(i)))));
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            String line = pad(row.getFirst(), widths[0]);
            for (int i = 1; i < widths.length; i++) {
                if (width(line) + 2 + widths[i] > columns) {
                    lines.add(line.stripTrailing());
                    line = " ".repeat(widths[0]);
                }
                line += "  " + pad(row.get(i), widths[i]);
            }
            lines.add(line.stripTrailing());
        }
        return lines;
    }

    /** Wraps text after a prefix, with a hanging indent. */
    public static List<String> wrap(String head, String text, int columns) {
        int start = width(head);
        List<String> lines = wrap(text, Math.max(MIN_WIDTH, columns - start));
        for (int i = 0; i < lines.size(); i++) {
            lines.set(i, (i == 0 ? head : " ".repeat(start)) + lines.get(i));
        }
        return lines;
    }
}
