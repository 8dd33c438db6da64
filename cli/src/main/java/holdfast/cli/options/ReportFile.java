package holdfast.cli.options;

import com.google.errorprone.annotations.CheckReturnValue;
import holdfast.base.problem.Problems;
import holdfast.base.text.AtomicFile;
import holdfast.base.text.Reasons;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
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

    /** A report is confidential, but node_exporter reads a Prometheus file as another user. */
    static OutputFile output(String option, Path file, ReportFormat format) {
        return new OutputFile(option, file, /* isShared= */ format == ReportFormat.PROMETHEUS);
    }

    /**
     * Writes each report file that can be written, and prints an error for the others.
     *
     * @param reported supplies the data for each format
     * @return whether all were written
     */
    @CheckReturnValue
    public static boolean write(List<ReportFile> files, Function<ReportFormat, ReportModel> reported, Notices notices) {
        boolean isComplete = true;
        for (ReportFile report : files) {
            try {
                AtomicFile.replace(report.file(), temporary -> {
                    try (Writer out = Files.newBufferedWriter(temporary)) {
                        write(notices.environment(), report.format(), reported.apply(report.format()), out);
                    }
                    Files.setPosixFilePermissions(
                            temporary,
                            output("--report", report.file(), report.format()).mode());
                });
            } catch (IOException | UncheckedIOException e) {
                notices.error("failed to write report %s: %s; check its directory and the free space there"
                        .formatted(report.file(), Reasons.of(e)));
                isComplete = false;
            }
        }
        return isComplete;
    }

    /** Writes a report to standard output. */
    public static void print(Environment environment, ReportFormat format, ReportModel reported) {
        write(
                environment,
                format,
                reported,
                new OutputStreamWriter(environment.terminal().out().documentStream(), StandardCharsets.UTF_8));
    }

    /** Every report is written here, so that none has the paths of a project's checkout. */
    static void write(Environment environment, ReportFormat format, ReportModel reported, Writer out) {
        format.write(ReportPaths.shortened(environment, format, reported), out);
    }
}
