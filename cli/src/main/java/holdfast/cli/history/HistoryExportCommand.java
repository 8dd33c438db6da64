package holdfast.cli.history;

import holdfast.audit.result.Series;
import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.StoreOptions;
import holdfast.output.report.json.JsonParts;
import holdfast.output.store.RunFilter;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Exports the stored runs for other programs. */
@Command(
        name = "export",
        sortOptions = false,
        description = "Export the stored runs as JSON Lines, one run per line, oldest first.",
        footer = {
            "",
            "Examples:",
            "  holdfast history export | jq -r '[.startedAt, .summary.fail] | @csv'",
            "  holdfast history export --full --series SERIES -o reports.jsonl"
        })
final class HistoryExportCommand implements Callable<Integer> {

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Output file (default: standard output)")
    @NotRepeated
    @Nullable
    private Path output;

    @Option(names = "--force", description = "Overwrite FILE if it exists")
    @NotRepeated
    private boolean force;

    @Option(
            names = "--full",
            description = "Export complete reports, as written by --report json, instead of summaries")
    @NotRepeated
    private boolean full;

    @Option(names = "--series", paramLabel = "SERIES", description = "Export only runs in this series")
    @NotRepeated
    @Nullable
    private String series;

    @Option(names = "--command", paramLabel = "COMMAND", description = "Export only runs of this command")
    @NotRepeated
    @Nullable
    private String command;

    @Mixin
    private StoreOptions options;

    private final Terminal terminal;

    HistoryExportCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Optional<OutputFile> file =
                Optional.ofNullable(output).map(path -> new OutputFile("--output", path).check(force));
        try {
            Optional<Store> existing = options.existing();
            if (existing.isEmpty()) {
                terminal.err()
                        .line(
                                "note: no runs are stored in %s",
                                options.address().text());
                return ExitCode.OK;
            }
            try (Store store = existing.get()) {
                List<StoredRun> runs = store.list(new RunFilter(
                        Optional.ofNullable(series).map(Series::parse),
                        Optional.ofNullable(command),
                        Optional.empty(),
                        Integer.MAX_VALUE));
                if (file.isPresent()) {
                    file.get().write(out -> write(store, runs, out), force);
                } else {
                    write(store, runs, terminal.out().documentStream());
                    terminal.out().flush();
                }
            }
        } catch (Unreadable e) {
            throw new UsageError(e.problem.why());
        } catch (StoreException e) {
            throw new UsageError(e.why());
        } catch (IOException | UncheckedIOException e) {
            throw new UsageError("cannot write the export: " + e.getMessage());
        }
        return ExitCode.OK;
    }

    /** Carries a failure to read a run out of the write callback. */
    private static final class Unreadable extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final StoreException problem;

        Unreadable(StoreException problem) {
            super(problem);
            this.problem = problem;
        }
    }

    private void write(Store store, List<StoredRun> runs, OutputStream out) throws IOException {
        for (StoredRun run : runs) {
            if (terminal.out().hasFailed()) {
                return;
            }
            if (!full) {
                out.write(HistoryJson.line(run).getBytes(StandardCharsets.UTF_8));
            } else if (run.counts().isPresent()) {
                try {
                    JsonParts.line(store.read(run.id()), out);
                } catch (StoreException e) {
                    throw new Unreadable(e);
                }
            }
        }
    }
}
