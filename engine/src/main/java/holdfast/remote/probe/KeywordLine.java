package holdfast.remote.probe;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A line of an output that mixes several kinds of rows. Its first field names the kind.
 *
 * @param rest the fields after the keyword, separated by tabs
 */
public record KeywordLine(String keyword, String rest) {

    /** Returns the lines of a text, of which an empty one has an empty keyword. */
    public static List<KeywordLine> all(String text) {
        return Stream.of(text.split("\n", -1)).map(KeywordLine::of).toList();
    }

    public static KeywordLine of(String line) {
        int tab = line.indexOf('\t');
        return tab < 0 ? new KeywordLine(line, "") : new KeywordLine(line.substring(0, tab), line.substring(tab + 1));
    }

    /** Returns the fields after the keyword as a record (see {@link RowFormat}); empty if they are not valid. */
    public <T extends Record> Optional<T> parse(Class<T> type) {
        return RowFormat.tabs(type).parse(rest);
    }

    /**
     * Like {@link RowFormat#of}, for the fields after the keyword.
     *
     * @throws IllegalArgumentException if a field is missing or not valid
     */
    public <T extends Record> T as(Class<T> type) {
        return RowFormat.of(type, List.of(rest.split("\t", -1)));
    }
}
