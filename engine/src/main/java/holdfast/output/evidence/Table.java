package holdfast.output.evidence;

import holdfast.base.text.Clean;
import holdfast.output.report.Csv;
import holdfast.output.report.Html;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table for the page and for a CSV file. A line break separates the items of a cell.
 *
 * @param name the file's name, without its extension
 */
record Table(String name, List<String> columns, List<List<String>> rows) {

    private static final int PRINTED_ROWS = 25;
    private static final Pattern UNBROKEN = Pattern.compile("\\d{4}-\\d\\d-\\d\\d|\\d{8}T\\d{6}Z-\\w+");

    /** Creates a table from its column names, separated by commas. */
    static Table of(String name, String columns, Stream<List<?>> rows) {
        return new Table(
                name,
                List.of(columns.split(", ", -1)),
                rows.map(row -> row.stream().map(String::valueOf).toList()).toList());
    }

    /** Joins untrusted texts as the items of a cell. */
    static String items(Stream<String> texts) {
        return texts.filter(text -> !text.isEmpty())
                .map(text -> Clean.line(text, 600))
                .collect(Collectors.joining("\n"));
    }

    String file() {
        return name + ".csv";
    }

    /** The byte order mark makes Excel read the file as UTF-8. */
    String csv() {
        StringBuilder text = new StringBuilder("\uFEFF").append(Csv.text(columns));
        rows.forEach(row -> text.append(
                Csv.text(row.stream().map(cell -> cell.replace("\n", " | ")).toList())));
        return text.toString();
    }

    void write(Html page) {
        write(page, 0);
    }

    private void write(Html page, int firstPrinted) {
        if (rows.isEmpty()) {
            page.raw("<p>None.</p>\n");
            return;
        }
        start(page, name, columns);
        for (int row = 0; row < rows.size(); row++) {
            page.raw(row < firstPrinted ? "<tr class=\"unprinted\">" : "<tr>");
            for (int column = 0; column < columns.size(); column++) {
                cell(page, columns.get(column), rows.get(row).get(column));
            }
            page.raw("</tr>\n");
        }
        end(page);
    }

    /** Writes all rows, of which only the last ones are printed. */
    void writeAbridged(Html page) {
        if (rows.size() > PRINTED_ROWS) {
            page.raw(Html.format(
                    "<p class=\"printed\">These are the last %d of %,d rows.</p>\n", PRINTED_ROWS, rows.size()));
        }
        write(page, rows.size() - PRINTED_ROWS);
    }

    static void start(Html page, String name, List<String> columns) {
        page.raw("<div class=\"cards\">").table(name);
        page.raw("<thead><tr>");
        columns.forEach(column -> page.raw("<th scope=\"col\">").text(column).raw("</th>"));
        page.raw("</tr></thead>\n<tbody>");
    }

    static void end(Html page) {
        page.raw("</tbody></table></div></div>\n");
    }

    /** The first item is the main one, and the others are details. */
    static void cell(Html page, String column, String cell) {
        List<String> items = cell.lines().toList();
        page.raw("<td data-label=\"").text(column);
        page.raw(!items.isEmpty() && UNBROKEN.matcher(items.getFirst()).matches() ? "\" class=\"day\">" : "\">");
        for (int i = 0; i < items.size(); i++) {
            page.raw(i == 0 ? "" : UNBROKEN.matcher(items.get(i)).matches() ? "<small class=\"day\">" : "<small>")
                    .text(items.get(i))
                    .raw(i == 0 ? "" : "</small>");
        }
        page.raw("</td>");
    }
}
