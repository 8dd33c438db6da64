package holdfast.cli.scan;

import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.DriftThreshold;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects the earlier run to compare with, and how drift affects the exit code. */
public final class SinceOptions {

    @Option(
            names = "--since",
            paramLabel = "RUN",
            description = "Show changes since an earlier run: last, approved, a run ID or ID prefix, or a JSON report")
    @Repeated(value = ValueKind.RUN, timer = true)
    public @Nullable String since;

    @Option(
            names = "--fail-on-drift",
            paramLabel = "worse|any",
            arity = "0..1",
            fallbackValue = "worse",
            description =
                    "Exit with code 1 if any result is worse than in the --since run; with 'any', if anything changed. Unchanged failures are ignored",
            converter = DriftThreshold.OfOption.class,
            completionCandidates = DriftThreshold.OfOption.class)
    @Repeated(timer = true)
    @Nullable
    private DriftThreshold failOn;

    /** Validates the options before any node is contacted. */
    public void validate() {
        if (failOn == null) {
            return;
        }
        if (since == null) {
            throw new UsageError("--fail-on-drift requires --since last, --since approved or --since RUN");
        }
    }

    /** Returns the drift that counts as a failure; empty if every failed check counts. */
    Optional<DriftThreshold> threshold() {
        return Optional.ofNullable(failOn);
    }
}
