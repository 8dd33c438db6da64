package holdfast.cli.baseline;

import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.OutputFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name a baseline file, and the file for a new one. */
public final class BaselineOptions {

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "Take the approved state from FILE instead of the history (default: the baseline setting)")
    @Repeated(value = ValueKind.FILE, timer = true, hint = Repeated.Hint.FIX_AFTER_SCAN)
    private @Nullable Path file;

    @Option(
            names = "--propose-baseline",
            paramLabel = "FILE",
            description = "Write a baseline to FILE that accepts what this scan finds, or only what this run changes")
    @NotRepeated
    private @Nullable Path proposal;

    /** Reads and validates the files, before any node is contacted. */
    public ProjectBaseline open(List<String> inventory) {
        Optional<Path> target = Optional.ofNullable(proposal);
        target.ifPresent(path -> {
            new OutputFile("--propose-baseline", path).check(/* replace= */ true);
            // A file of another kind is never overwritten.
            BaselineFile.read(path);
        });
        return new ProjectBaseline(
                Optional.ofNullable(file)
                        .or(() -> BaselineFile.ofInventory(inventory))
                        .map(BaselineFile::read),
                target);
    }

    /** Returns the name of the proposal's file, without its directory. */
    public Optional<String> proposalName() {
        return Optional.ofNullable(proposal).map(path -> String.valueOf(path.getFileName()));
    }

    public boolean proposes() {
        return proposal != null;
    }
}
