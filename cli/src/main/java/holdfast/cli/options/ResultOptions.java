package holdfast.cli.options;

import holdfast.base.text.Reasons;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Terminal;
import holdfast.output.report.ReportFormat;
import holdfast.output.report.ReportModel;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The output file options. */
public final class ResultOptions {

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Write the output to FILE (default: standard output)")
    @NotRepeated
    @Nullable
    private Path output;

    @Option(names = "--force", description = "Overwrite FILE if it exists")
    @NotRepeated
    private boolean force;

    /**
     * Returns the requested format, else the one matching the file extension, else the first.
     *
     * @param requested the requested format, or empty
     */
    public String format(String requested, Iterable<String> formats) {
        List<String> all = new ArrayList<>();
        formats.forEach(all::add);
        return requested.isEmpty() ? extension().filter(all::contains).orElse(all.get(0)) : requested;
    }

    /** Returns the file extension, such as {@code json}. */
    public Optional<String> extension() {
        return Optional.ofNullable(output)
                .map(Path::getFileName)
                .map(name -> name.toString().toLowerCase(Locale.ROOT))
                .filter(name -> name.lastIndexOf('.') > 0)
                .map(name -> name.substring(name.lastIndexOf('.') + 1));
    }

    /** Returns the output file, validated before any node is contacted. */
    public Optional<OutputFile> file() {
        return Optional.ofNullable(output).map(path -> new OutputFile("--output", path).check(force));
    }

    /**
     * Writes the result to the file or standard output.
     *
     * @return false if writing failed
     */
    public boolean put(Terminal screen, Optional<OutputFile> file, String text) {
        return put(screen, file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Like {@link #put(Terminal, Optional, String)}, for a report that may be too large to hold in memory. */
    public boolean put(Environment environment, Optional<OutputFile> file, ReportFormat format, ReportModel report) {
        return put(
                environment.terminal(), file.map(one -> ReportFile.output(one.option(), one.file(), format)), out -> {
                    try {
                        ReportFile.write(
                                environment,
                                format,
                                report,
                                new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8)));
                    } catch (UncheckedIOException e) {
                        throw new IOException(Reasons.of(e), e);
                    }
                });
    }

    private boolean put(Terminal screen, Optional<OutputFile> file, OutputFile.Content content) {
        if (file.isPresent()) {
            file.get().write(content, force);
            screen.err().line("wrote %s", file.get().file());
            return true;
        }
        try {
            content.to(screen.out().documentStream());
        } catch (IOException e) {
            throw new IllegalStateException("a PrintStream does not throw", e);
        }
        return !screen.out().hasFailed();
    }

    /** Renders a view for the terminal or for a file. */
    public static String render(Terminal screen, Optional<OutputFile> file, Consumer<Terminal> view) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        view.accept(file.isPresent() ? screen.redirectedTo(out) : screen.bufferedIn(out));
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
