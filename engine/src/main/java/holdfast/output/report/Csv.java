package holdfast.output.report;

import holdfast.base.text.Clean;
import java.util.List;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.QuoteMode;

/**
 * Writes comma-separated values (RFC 4180). A cell that starts like a spreadsheet formula is prefixed with an
 * apostrophe (OWASP, CSV Injection).
 */
public final class Csv {

    /** The characters that start a spreadsheet formula, in ASCII and full-width forms. */
    private static final String FORMULA = "=+-@\uff1d\uff0b\uff0d\uff20";

    private static final int MAX_CELL_LENGTH = 4000;

    private static final CSVFormat FORMAT =
            CSVFormat.RFC4180.builder().setQuoteMode(QuoteMode.ALL).get();

    private final StringBuilder text = new StringBuilder();

    /** Adds a line, quoting and sanitizing every cell. */
    Csv line(List<String> cells) {
        text.append(text(cells));
        return this;
    }

    /** Returns one line with its line break. */
    public static String text(List<String> cells) {
        return FORMAT.format(cells.stream().map(Csv::inert).toArray()) + FORMAT.getRecordSeparator();
    }

    private static String inert(String value) {
        String clean = Clean.line(value, MAX_CELL_LENGTH);
        String bare = clean.strip();
        boolean formula = !bare.isEmpty() && FORMULA.indexOf(bare.charAt(0)) >= 0;
        return formula ? "'" + clean : clean;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
