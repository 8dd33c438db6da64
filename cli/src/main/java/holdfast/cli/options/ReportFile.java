package holdfast.cli.options;

import holdfast.base.problem.Problems;
import holdfast.base.text.AtomicFile;
import holdfast.base.text.Reasons;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.output.report.ReportFormat;
import holdfast.output.report.ReportModel;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** A report's format and destination, as {@code --report} names them. */
public record ReportFile(ReportFormat format, Path file) {
    /** Parses {@code FORMAT=FILE} without accessing the file. */
    public static ReportFile parse(String option) {
        int equals = option.indexOf('=');
        if (equals <= 0 || equals == option.length() - 1) {
            throw new UsageError("--report expects FORMAT=FILE, such as json=scan.json, not '%s'".formatted(option));
        }
        String label = option.substring(0, equals);
        ReportFormat format = formatOf(label.toLowerCase(Locale.ROOT))
                .orElseThrow(() -> new UsageError("--report supports %s, not '%s'%s"
                        .formatted(
                                String.join(", ", ReportFormat.labels()),
                                label,
                                Problems.hint(label, ReportFormat.labels()))));
        return new ReportFile(format, Path.of(option.substring(equals + 1)));
    }

    /** Validates the directory before the scan, so that a wrong path does not lose the result. */
    static ReportFile writable(String option) {
        ReportFile named = parse(option);
        Path file = named.file();
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null
                || !Files.isDirectory(directory)
                || !Files.isWritable(directory)
                || Files.isDirectory(file)) {
            throw new UsageError("--report: cannot write to %s".formatted(file));
        }
        return named;
    }

    /** Returns the format for a file extension, if it is unambiguous. */
    public static Optional<ReportFormat> formatOf(String extension) {
        return switch (extension) {
            case "htm" -> ReportFormat.of("html");
            case "md" -> ReportFormat.of("markdown");
            case "prom" -> ReportFormat.of("prometheus");
            default -> ReportFormat.of(extension);
        };
    }

    /**
     * Writes the report files.
     *
     * @param reported supplies the data for each format
     */
    public static void write(List<ReportFile> files, Function<ReportFormat, ReportModel> reported) {
        for (ReportFile report : files) {
            try {
                AtomicFile.replace(report.file(), temporary -> {
                    try (Writer out = Files.newBufferedWriter(temporary)) {
                        report.format().write(reported.apply(report.format()), out);
                    }
                    Files.setPosixFilePermissions(
                            temporary,
                            Files.exists(report.file())
                                    ? Files.getPosixFilePermissions(report.file())
                                    : PosixFilePermissions.fromString("rw-r--r--"));
                });
            } catch (IOException | UncheckedIOException e) {
                throw new UsageError("failed to write report %s: %s".formatted(report.file(), Reasons.of(e)));
            }
        }
    }

    /** Writes a report to standard output. */
    public static void print(Terminal screen, ReportFormat format, ReportModel reported) {
        format.write(reported, new OutputStreamWriter(screen.out(), StandardCharsets.UTF_8));
    }
}
