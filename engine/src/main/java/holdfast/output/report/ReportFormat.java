package holdfast.output.report;

import holdfast.output.report.json.JsonReport;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The report formats and their renderers. */
public enum ReportFormat {
    /** The complete {@code holdfast.report/1} document. */
    JSON,
    /** A self-contained, human-readable page. */
    HTML,
    /** JUnit XML for Jenkins and GitLab: one suite per node or cluster, one test case per check. */
    JUNIT,
    /** SARIF 2.1.0, for code scanning. */
    SARIF,
    /** One line per finding, for spreadsheets. */
    CSV,
    /** For Excel. It is separate, because a script would read the mark as a part of the first column's name. */
    CSV_BOM,
    /** For a merge request comment or a wiki. */
    MARKDOWN,
    /** Gauges for node_exporter's textfile collector. */
    PROMETHEUS,
    /** OSCAL assessment results, for audit tools. */
    OSCAL;

    /** Returns the name used in options. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Renders the report with a trailing newline. */
    public String render(ReportModel reported) {
        StringWriter text = new StringWriter();
        write(reported, text);
        return text.toString();
    }

    /**
     * Writes the report. The formats that can be large are streamed.
     *
     * @throws UncheckedIOException if writing fails
     */
    public void write(ReportModel reported, Writer out) {
        try {
            switch (this) {
                case JSON -> JsonReport.write(reported.run(), reported.drift(), reported.plan(), out);
                case HTML -> HtmlReport.write(reported, out);
                case JUNIT -> JunitReport.write(reported, out);
                case SARIF -> SarifReport.write(reported, out);
                case CSV -> CsvReport.write(reported, out);
                case CSV_BOM -> CsvReport.write(reported, out.append('\uFEFF'));
                case MARKDOWN -> out.write(MarkdownReport.render(reported));
                case PROMETHEUS -> out.write(PrometheusReport.render(reported));
                case OSCAL -> OscalReport.write(reported, out);
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the format with this label. */
    public static Optional<ReportFormat> of(String label) {
        return Arrays.stream(values())
                .filter(format -> format.label().equals(label.toLowerCase(Locale.ROOT)))
                .findFirst();
    }

    public static List<String> labels() {
        return Arrays.stream(values()).map(ReportFormat::label).toList();
    }
}
