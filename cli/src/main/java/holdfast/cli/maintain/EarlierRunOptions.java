package holdfast.cli.maintain;

import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import holdfast.model.record.NodeRecord;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that continue or end an earlier maintenance. */
final class EarlierRunOptions {
    @Option(
            names = "--resume",
            paramLabel = "RUN",
            description = "Continue a run that stopped or was interrupted; RUN can be 'last'")
    @NotRepeated
    @Nullable
    String resume;

    @Option(
            names = "--abort",
            paramLabel = "RUN",
            description = "End a stopped or interrupted run: clear its flags, return its guests and release its lock")
    @NotRepeated
    @Nullable
    String abort;

    @Option(
            names = "--from-nodes",
            description =
                    "With --abort: use the progress in the cluster's lock instead of the run's journal; always prompts")
    @NotRepeated
    boolean fromNodes;

    void validate() {
        if (resume != null && abort != null) {
            throw new UsageError("--resume and --abort cannot be combined");
        }
        if (fromNodes && (abort == null || !NodeRecord.isRunId(abort))) {
            throw new UsageError(
                    "--from-nodes requires --abort with a complete run ID; a run cannot be resumed from the nodes");
        }
    }

    /** Returns the run whose journal is needed; empty for a new run, and for {@code --from-nodes}. */
    Optional<String> journaledRun() {
        return fromNodes ? Optional.empty() : Optional.ofNullable(resume == null ? abort : resume);
    }
}
