package holdfast.output.evidence;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table for the page and for a CSV file. A line break separates the items of a cell.
 *
 * @param name the file's name, without its extension
 */
public record Table(String name, List<String> columns, List<List<String>> rows) {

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
                .map(text -> Clean.line(text, TextSize.MESSAGE))
                .collect(Collectors.joining("\n"));
    }

    public Table withoutLastColumn() {
        int count = columns.size() - 1;
        return new Table(
                name,
                columns.subList(0, count),
                rows.stream().map(row -> row.subList(0, count)).toList());
    }

    public String file() {
        return name + ".csv";
    }

    TableFile asFile() {
        return new TableFile(name, String.join(", ", columns), rows.stream().map(row -> row));
    }
}
